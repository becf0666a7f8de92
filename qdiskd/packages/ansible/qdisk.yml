# SPDX-License-Identifier: BSD-3-Clause
# Gives the hosts of the group "cluster" a quorum disk. If qdisk_code is set, the playbook creates
# the cluster as well. qdisk-setup(7), "USING ANSIBLE", describes the variables.
---
- name: Set up the quorum disk
  hosts: cluster
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    qdisk_is_first: "{{ inventory_hostname == groups['cluster'][0] }}"
  tasks:
    - name: Check the inventory
      ansible.builtin.assert:
        that:
          - qdisk_device is defined
          - qdisk_code is undefined or
            (qdisk_cluster_name is defined and qdisk_address is defined and qdisk_fence.agent is defined)
          - ansible_play_batch | length == groups['cluster'] | length
          - qdisk_code is undefined or ansible_forks >= groups['cluster'] | length
        fail_msg: >-
          Set the variables that qdisk-setup(7) lists under USING ANSIBLE, and run the playbook on
          all nodes at once: without --limit, and with --forks of at least the number of nodes.
        quiet: true

    - name: Install the packages
      ansible.builtin.package:
        name: "{{ qdisk_packages | default(['qdisk', 'qdisk-pcs']) }}"

    - name: Add the quorum disk to the running cluster
      when: qdisk_code is undefined and qdisk_is_first | bool
      ansible.builtin.command:
        argv: [qdisk-tool, add-disk, "{{ qdisk_device }}", --yes]
      register: qdisk_add
      changed_when: qdisk_add.stdout is not search('(?m)^Nothing to do')

    # The secrets are passed in files, because any local user can read a command line. The files
    # exist only during this block, so they do not count as changes.
    - name: Create the cluster
      when: qdisk_code is defined and not ansible_check_mode
      block:
        - name: Write the join code and the description of the cluster
          ansible.builtin.copy:
            dest: /run/qdisk-ansible.{{ item.name }}
            content: "{{ item.content }}"
            mode: "0600"
          loop:
            - name: code
              content: "{{ qdisk_code }}\n"
            - name: answers
              content: |
                name {{ qdisk_cluster_name }}
                {% for node in groups['cluster'] %}
                node {{ node }} {{ hostvars[node].qdisk_address }}
                fence {{ node }} {{ hostvars[node].qdisk_fence.agent }}
                {% for key, value in hostvars[node].qdisk_fence.items() if key != 'agent' %}
                fence-option {{ node }} {{ key }}={{ value }}
                {% endfor %}
                {% endfor %}
          changed_when: false
          no_log: true

        - name: Run setup on the first node and join on the others
          ansible.builtin.command:
            cmd: >-
              qdisk-tool {{ 'setup --yes --answers /run/qdisk-ansible.answers' if qdisk_is_first | bool else 'join' }}
              {{ qdisk_device | quote }} --code-file /run/qdisk-ansible.code
          register: qdisk_setup
          changed_when: qdisk_setup.stdout is not search('(?m)^Nothing to do')
      always:
        - name: Remove the files with the secrets
          ansible.builtin.file:
            path: /run/qdisk-ansible.{{ item }}
            state: absent
          loop: [code, answers]
          changed_when: false

    - name: Wait until qdiskd runs and the node is quorate
      ansible.builtin.command: qdisk-tool status
      register: qdisk_status
      until: qdisk_status.rc == 0
      retries: 30
      delay: 2
      changed_when: false
      when: not ansible_check_mode
