# SPDX-License-Identifier: BSD-3-Clause
# Adds a quorum disk to the running cluster on the hosts of the group "cluster". qdisk-setup(7),
# "Adding the disk with Ansible", describes the variables.
---
- name: Set up the quorum disk
  hosts: cluster
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory
      ansible.builtin.assert:
        that:
          - qdisk_device is defined
          - ansible_play_batch | length == groups['cluster'] | length
        fail_msg: Set qdisk_device, and run the playbook on all nodes at once, without --limit.
        quiet: true

    - name: Install the packages
      ansible.builtin.package:
        name: "{{ qdisk_packages | default(['qdisk', 'qdisk-pcs']) }}"

    - name: Add the quorum disk to the running cluster
      run_once: true
      ansible.builtin.command:
        argv: [qdisk-tool, add-disk, "{{ qdisk_device }}", --yes]
      register: qdisk_add
      changed_when: qdisk_add.stdout is not search('(?m)^Nothing to do')

    - name: Wait until qdiskd runs and the node is quorate
      ansible.builtin.command: qdisk-tool status
      register: qdisk_status
      until: qdisk_status.rc == 0
      retries: 30
      delay: 2
      changed_when: false
      when: not ansible_check_mode
