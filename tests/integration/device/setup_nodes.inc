# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2154	# common.inc sets $tmp and $dev
# Nodes on which "qdisk-tool setup" can run: namespaces with their own files and a fake systemctl.
# Source this file after calling start.
#
# Pacemaker's real tools operate on a CIB file. A node lacks Pacemaker if $no_pacemaker is set.
unshare --net --mount --uts true 2> /dev/null || skip_all "needs namespaces of its own"

# The fake systemctl records its arguments, and starts nothing if $tmp/broken exists. The fake qdisk-tool
# reports the nodes listed in $tmp/up as writing heartbeats.
mkdir "$tmp/bin"
cat > "$tmp/bin/systemctl" <<-END
	#!/bin/sh
	echo "\$(uname -n): \$*" >> "$tmp/services"
	[ ! -e "$tmp/broken" ] || [ "\$1" = stop ] || exit 1
	case \$* in *"--now pacemaker") ;; *) exit 0 ;; esac
	[ -e "\$CIB_file" ] || { cp "$tmp/empty.xml" "\$CIB_file" && ln -f "\$CIB_file" /var/lib/pacemaker/cib/cib.xml; }
END
cat > "$tmp/bin/qdisk-tool" <<-END
	#!/bin/sh
	[ "\$1" != test-fence ] || { echo "tested \$2"; exit; }
	# If $tmp/reason exists, the node is not quorate, and the file contains the reason code.
	case \$* in
	"status --get visible") tr , ' ' < "$tmp/up" ;;
	"status --get vote.reason") cat "$tmp/reason" ;;
	status*) [ ! -e "$tmp/reason" ] ;;
	esac
END
# No fencer runs, so the fake stonith_admin answers "--list NODE" from the CIB.
cat > "$tmp/bin/stonith_admin" <<-'END'
	#!/bin/sh
	qdisk-setup-helper xpath "$CIB_file" "//primitive[.//nvpair[@name='pcmk_host_list']/@value='$2']/@id"
END
chmod 755 "$tmp/bin"/*

# The fence agents. They reject the password "wrong", and quote it. With the password "slow", they
# answer too late for a probe. Except for fence_ipmilan, they need unfencing, as fence_scsi does.
mkdir "$tmp/sbin"
cat > "$tmp/sbin/fence_x" <<-'END'
	#!/bin/sh
	case $0 in *ipmilan) unfence=0 ;; *) unfence=1 ;; esac
	if [ $# = 0 ]; then
		parameters=$(cat)
		case $parameters in *password=slow*) sleep 4.1 ;; esac
		! printf '%s\n' "$parameters" | grep -x password=wrong >&2
		exit
	fi
	echo "<resource-agent name='x'><parameters><parameter name='plug'/></parameters><actions>
		<action name='on' automatic='$unfence'/><action name='reboot'/><action name='status'/></actions></resource-agent>"
END
chmod 755 "$tmp/sbin/fence_x"
for agent in ipmilan scsi mpath; do cp "$tmp/sbin/fence_x" "$tmp/sbin/fence_$agent"; done
cp "$BUILD/fence_qdisk" "$tmp/sbin"

# The CIB of a new cluster in which three nodes have joined.
cibadmin --empty > "$tmp/empty.xml"
for n in 1 2 3; do
	CIB_file=$tmp/empty.xml cibadmin --create --scope nodes --xml-text "<node id='$n' uname='n$n'/>"
	CIB_file=$tmp/empty.xml cibadmin --create --scope status --xml-text "<node_state id='$n' uname='n$n' join='member'/>"
done

# node N COMMAND...: run the command on node N, which has its own host name, address and files.
node() {
	local d=$tmp/n$1
	mkdir -p "$d"/{etc,lib,sbin}{,-work}
	# shellcheck disable=SC2016 # expanded inside
	timeout -k 5 600 unshare --net --mount --uts bash -ec 'd=$0 n=$1; shift
		hostname "${name:-n$n}"
		ip link set lo up
		ip addr add "10.99.0.$n/24" dev lo
		mount -t overlay etc -o "lowerdir=/etc,upperdir=$d/etc,workdir=$d/etc-work${read_only:+,ro}" /etc
		mount -t overlay lib -o "lowerdir=/var/lib,upperdir=$d/lib,workdir=$d/lib-work" /var/lib
		mount -t overlay sbin -o "lowerdir=$d/../sbin:/usr/sbin,upperdir=$d/sbin,workdir=$d/sbin-work" /usr/sbin
		[ -z "${no_pacemaker:-}" ] || rm -f /usr/sbin/pacemakerd
		export CIB_file=/var/lib/pacemaker/cib/running.xml	# a link; in cib.xml the tools drop the status
		mount -t tmpfs log /var/log
		mkdir /var/log/cluster /var/log/corosync
		PATH='"$tmp/bin:$BUILD"':$PATH exec "$@"' "$d" "$1" "${@:2}"
}

fixture_reset() { # start over with fresh nodes and a blank disk
	rm -rf "$tmp"/n? "$tmp/services" "$tmp/broken" "$tmp/first" "$tmp/reason"
	echo 1 > "$tmp/up"
	dd if=/dev/zero of="$dev" bs=72K count=1 oflag=direct status=none
}
