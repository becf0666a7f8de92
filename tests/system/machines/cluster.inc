# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Creates a cluster on the machines of machine.inc as a user would: an ordinary cluster with the real
# pcs, its fence devices, and then "qdisk-tool add-disk". Source this file after machine.inc.
# nodes_install also needs power.inc.

# The parameters of fence_ipmilan that are the same for all BMCs.
BMC_LOGIN='username=fence password=secret lanplus=1'

# on N COMMANDS: run shell commands on a machine until one fails, and show their output.
on() {
	diag "n$1# ${2//$'\n'/;}"
	machine "$1" timeout 600 sh -ec "$2" < /dev/null 2>&1 | tee "$M/output" | sed '/^$/d; s/^/#     /'
}

# output_has REGEX: succeed if the last call of "on" has printed a matching line.
output_has() { grep -qE -- "$1" "$M/output"; }

# quorum_losses N...: print how often each of these nodes has been without quorum since its boot.
quorum_losses() {
	local n
	for n; do machine "$n" journalctl -b -u corosync | grep -c 'non-primary component'; done
}

# etc_copy DIRECTORY N: do what "scp -rp n1:/etc/DIRECTORY /etc" would do on machine N.
etc_copy() { machine 1 tar -C /etc -c "$1" | machine "$2" tar -C /etc -x; }

# prompts_follow: run the commands on standard input, which have the prompt "all#" for the pair or
# one such as "n2#".
prompts_follow() {
	local prompt command n
	while read -r prompt command; do
		prompt=${prompt/all/1 2}
		for n in ${prompt//[n#]/}; do
			case $command in
			'scp -rp n1:/etc/'*) etc_copy "${command:16:-5}" "$n" ;;
			*) on "$n" "echo yes | ${command/mapper\//}" ;;
			esac || return 1
		done
	done
}

# pcsd_prepare N: let pcs reach this machine, and let the machine resolve the names of all nodes.
pcsd_prepare() {
	machine "$1" sh -ec '{ echo 127.0.0.1 localhost; seq 4 | sed "s/.*/192.0.2.& n&/"; } > /etc/hosts
		echo hacluster:secret | chpasswd
		systemctl start pcsd'
}

# pcsd_stop_limit N: pcsd's web server sometimes hangs when it is stopped. Keep it from delaying a
# reboot of this machine by 90 seconds, which the tests would blame on our units.
pcsd_stop_limit() {
	local dir=$M/n$1/upper/etc/systemd/system/pcsd-ruby.service.d
	mkdir -p "$dir" && printf '[Service]\nTimeoutStopSec=10\n' > "$dir/stop.conf"
}

# nodes_install N...: boot new machines, and give them the packages in $debs, a fence agent and pcsd.
nodes_install() {
	local n
	for n; do
		power_agent "$n" secret
		pcsd_stop_limit "$n" || return 1
		cp "$debs"/{qdisk,qdisk-pcs,corosync-qdevice,libnss3-tools}_*.deb "$M/n$n/upper/root/" &&
			machine_on "$n" && on "$n" 'dpkg -i /root/*.deb > /dev/null' && pcsd_prepare "$n" || return 1
	done
}

# nodes_authenticate N...: let pcs on n1 manage these machines.
nodes_authenticate() { on 1 "pcs host auth ${*/#/n} -u hacluster -p secret"; }

# nodes_clear N...: delete Debian's sample cluster, or what is left of an earlier membership.
nodes_clear() {
	local n
	for n; do on "$n" 'pcs cluster destroy' || return 1; done
}

# fence_device_create N: follow qdisk-setup(7), "Power fencing".
fence_device_create() {
	on 1 "pcs stonith create fence-n$1 fence_ipmilan ip=192.0.2.1$1 $BMC_LOGIN pcmk_host_list=n$1 meta failure-timeout=5min
		pcs constraint location fence-n$1 avoids n$1"
}

# cluster_create N...: create the cluster "alpha" on these machines, with /dev/quorum as its quorum
# disk. They must include n1.
cluster_create() {
	local n
	nodes_clear "$@" && nodes_authenticate "$@" &&
		on 1 "pcs cluster setup alpha ${*/#/n} --start --enable --wait=300 > /dev/null
			pcs resource defaults update resource-stickiness=100" || return 1
	for n; do fence_device_create "$n" || return 1; done
	on 1 'qdisk-tool add-disk /dev/quorum --yes'
}

# node_add N: follow qdisk-admin(7), "Adding a node".
node_add() {
	nodes_clear "$1" && nodes_authenticate "$1" && on 1 "pcs cluster node add n$1 --start --enable --wait=300" &&
		fence_device_create "$1" && on 1 'qdisk-tool set timeout= sync_timeout= --yes'
}

# ssh_allow N...: let root log in from each of these machines to the others. They must include n1.
ssh_allow() {
	local n
	machine 1 sh -ec 'cd /root; ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519
		cp .ssh/id_ed25519.pub .ssh/authorized_keys
		echo "StrictHostKeyChecking no" > .ssh/config; tar -c .ssh' > "$M/ssh" || return 1
	for n; do machine "$n" sh -ec 'tar -C /root -x; systemctl start ssh' < "$M/ssh" || return 1; done
}

# crmsh_take_over N...: make crmsh the manager of these nodes instead of pcs.
crmsh_take_over() {
	local n
	for n; do machine "$n" sh -ec 'systemctl stop pcsd; rm -f /var/lib/pcsd/known-hosts' || return 1; done
	ssh_allow "$@"
}
