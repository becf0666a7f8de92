#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the check of a socket's owner where libqb uses socket files instead of abstract names. The script
# has its own /tmp, /run and /etc, and a real corosync. Needs root.
if [ "${1:-}" != inside ] && unshare --mount true 2> /dev/null; then
	exec unshare --mount --net --ipc --pid --fork --kill-child --mount-proc \
		"$(dirname "$0")/../../lib/rig/no-sysrq.sh" "$0" inside
fi
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
privileges_needed

# The overlay keeps a source tree in /tmp visible.
directories_make_private() {
	local dir
	mount -t tmpfs none /run && mount -t tmpfs none /dev/shm || return 1
	for dir in tmp etc; do
		mkdir /run/$dir{,-work} &&
			mount -t overlay $dir -o lowerdir=/$dir,upperdir=/run/$dir,workdir=/run/$dir-work /$dir || return 1
	done
	chmod 1777 /tmp
}
directories_make_private || { echo 'Bail out! no private directories'; exit 1; }
start_anywhere
mkdir -p /etc/libqb && touch /etc/libqb/force-filesystem-sockets
ip link set lo up
cat > "$tmp/corosync.conf" <<-END
	totem {
		version: 2
		cluster_name: files
	}
	nodelist {
		node {
			name: n1
			nodeid: 1
			ring0_addr: 127.0.0.1
		}
	}
	quorum {
		provider: corosync_votequorum
	}
	system {
		state_dir: /run
		sched_rr: no
		move_to_root_cgroup: no
	}
END

client() { run "$BUILD/qdisk-run-client" corosync-cmapctl -g totem.cluster_name; }
client_connects() { client && want_rc 0 && grep -q files "$tmp/stdout"; }
client_is_refused() { client && want_rc 121 && want_stderr_has 'untrusted user nobody'; }

no_file() { client && want_rc 121 && want_stderr_empty; }
corosync_runs() {
	corosync -f -c "$tmp/corosync.conf" > "$tmp/corosync.log" 2>&1 &
	corosync=$!
	wait_for 120 quietly client_connects && wait_for 120 quietly "$BUILD/cman_tool" status ||
		because "$(cat "$tmp/corosync.log")" || return 1
	socket=$(find /run /tmp -maxdepth 1 -name cmap)
}
trial_leaves_the_files_alone() {
	# shellcheck disable=SC2016	# expanded inside
	PATH=$BUILD:$PATH bash -c '. qdisk-setup-common; corosync_trial "$0"' "$tmp/corosync.conf" && client_connects
}
# The user could replace the link after the check.
link_of_a_user() {
	mv "$socket" "$socket.real" && ln -s "$socket.real" "$socket" && chown -h 65534 "$socket" && client_is_refused
}
file_of_a_dead_corosync() {
	mv "$socket.real" "$socket" && kill -KILL "$corosync" || return 1
	wait "$corosync"
	no_file
}
socket_of_a_user() {
	rm "$socket" && chmod o+w "${socket%/*}" || return 1
	setpriv --reuid 65534 --regid 65534 --clear-groups "$BUILD/tests/cluster/local_user" serve "$socket" > "$tmp/held" &
	wait_for 120 grep -q ready "$tmp/held" && client_is_refused && ! grep handshake "$tmp/held"
}

plan 6
check missing_file_is_a_stopped_server no_file
check tools_and_libcman_reach_the_real_corosync corosync_runs
check trial_start_does_not_replace_the_sockets_of_the_real_corosync trial_leaves_the_files_alone
check link_of_a_user_to_a_real_socket_is_not_trusted link_of_a_user
check file_of_a_dead_corosync_is_a_stopped_server file_of_a_dead_corosync
check socket_of_a_user_gets_no_handshake socket_of_a_user
