# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Turns machines 1 and 2 into a cluster that behaves like Proxmox VE with a NAS. Source it after
# machine.inc. corosync, ssh and systemd are real. These are stand-ins:
#
#  - pmxcfs; see tests/lib/rig/pmxcfs_stand_in. Its files are in $M/shared/pve.
#  - The services for guests and HA. They have the order of the real ones, and need quorum to stop.
#    Each writes the outcome of its stop to $M/shared/stops.
#  - The NAS. Its share nas:/quorum is $M/shared/nas; see nas_stand_in.c. While the process
#    $nas_server is stopped, every access hangs, as on a hard mount.

# The file has the layout that pvecm writes.
proxmox_conf() {
	local n
	printf 'logging {\n  debug: off\n  to_syslog: yes\n}\n\nnodelist {\n'
	for n in 1 2; do
		printf '  node {\n    name: n%s\n    nodeid: %s\n    quorum_votes: 1\n    ring0_addr: 192.0.2.%s\n  }\n' $n $n $n
	done
	printf '}\n\nquorum {\n  provider: corosync_votequorum\n}\n\ntotem {\n  cluster_name: pve\n  config_version: 2\n'
	printf '  interface {\n    linknumber: 0\n  }\n  ip_version: ipv4-6\n  link_mode: passive\n  secauth: on\n  version: 2\n}\n'
}

# Create the files that the machines share. Call this before they boot.
proxmox_begin() {
	mkdir -p "$M"/shared/{pve,nas} "$M/nas:/quorum" || return 1
	bindfs -f -o attr_timeout=0,entry_timeout=0 "$M/nas:/quorum" "$M/shared/nas" > /dev/null &
	nas_server=$!
	trap 'kill -KILL $nas_server; machines_end' EXIT
	await mountpoint -q "$M/shared/nas" || return 1
	proxmox_conf > "$M/shared/pve/corosync.conf"
	printf '  "n%s": { "id": %s, "online": 1, "ip": "192.0.2.%s"}\n' 1 1 1 2 2 2 > "$M/shared/pve/.members"
	head -c 256 /dev/urandom > "$M/shared/authkey"
	cp tests/lib/rig/pmxcfs_stand_in "$M/shared"
	${CC:-cc} -D_GNU_SOURCE -shared -fPIC -o "$M/shared/nas.so" tests/system/machines/nas_stand_in.c
}

# guest_unit N NAME AFTER: install a service whose stop takes a while and must write to /etc/pve.
guest_unit() {
	machine "$1" tee "/etc/systemd/system/$2.service" > /dev/null <<-END
		[Unit]
		After=pve-cluster.service corosync.service $3
		[Service]
		Type=oneshot
		RemainAfterExit=yes
		ExecStop=/bin/sh -c 'sleep 5; touch /etc/pve/stopped; echo "%H $2 \$\$?" >> /shared/stops'
		[Install]
		WantedBy=multi-user.target
	END
}

units_install() {
	machine "$1" tee /etc/systemd/system/pve-cluster.service > /dev/null <<-END
		[Unit]
		DefaultDependencies=no
		Wants=corosync.service
		After=network.target
		Before=corosync.service shutdown.target
		Conflicts=shutdown.target
		[Service]
		ExecStart=/shared/pmxcfs_stand_in /shared/pve
		ExecStartPost=/bin/sh -c 'until cmp -s /etc/pve/corosync.conf /etc/corosync/corosync.conf; do sleep 0.1; done'
		[Install]
		WantedBy=multi-user.target
	END
	guest_unit "$1" pve-ha-crm ''
	guest_unit "$1" pve-ha-lrm 'pve-ha-crm.service remote-fs.target ssh.service'
	guest_unit "$1" pve-guests 'pve-ha-lrm.service'
}

# proxmox_on N: boot a fresh machine and make it a node. The others know its host key only from
# /etc/pve. A container has no automounter, so the start of qdiskd mounts the share instead.
proxmox_on() {
	local units=$M/n$1/upper/etc/systemd/system
	mkdir -p "$units/qdiskd.service.d"
	printf '[Unit]\nWants=mnt-quorum.mount\n' > "$units/qdiskd.service.d/share.conf"
	ln -s /dev/null "$units/pacemaker.service"
	ln -s /dev/null "$units/pcsd.service"
	machine_on "$1" && units_install "$1" || return 1
	# shellcheck disable=SC2016	# the machine's shell expands it
	machine "$1" sh -ec '
		systemctl disable --now corosync
		rm -rf /etc/corosync/corosync.conf /var/lib/pacemaker/cib/* /etc/ssh/ssh_host_*
		install -m 400 /shared/authkey /etc/corosync/authkey
		install /shared/nas.so /usr/lib/nas.so
		echo /usr/lib/nas.so > /etc/ld.so.preload
		printf "#!/bin/sh\nexec mount --bind /shared/nas \"\$2\"\n" > /sbin/mount.nfs
		chmod 755 /sbin/mount.nfs
		mkdir -p /root/.ssh /shared/pve/priv "/shared/pve/nodes/$0"
		ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key
		ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519
		echo "$0 $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > "/shared/pve/nodes/$0/ssh_known_hosts"
		cat /root/.ssh/id_ed25519.pub >> /shared/pve/priv/authorized_keys
		ln -s /etc/pve/priv/authorized_keys /root/.ssh/authorized_keys
		systemctl daemon-reload
		systemctl enable --now pve-cluster pve-ha-crm pve-ha-lrm pve-guests
		systemctl restart ssh' "n$1"
}
