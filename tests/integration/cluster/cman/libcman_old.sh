#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Check that programs written only from CMAN's documentation (old_*.c) work with libcman on
# corosync 3. They are built as in CMAN's time: through pkg-config, as C89 and as C++.

# shellcheck source=tests/integration/cluster/cman/libcman.inc
. "$(dirname "$0")/libcman.inc"
sources=$(cd "$(dirname "$0")/../../../.." && pwd)
libcman_enter "$@"

programs="old_notifier.c old_device.c old_talker.c"
says() { grep -qx -- "$2" "$RIG_ST/$1.output"; }

# packaged: make a libcman.pc for the files in the build folder, as an installation would.
packaged() {
	sed "s|@prefix@|/usr|; s|@libdir@|$RIG_BUILD|; s|@includedir@|$sources/include|; s|@VERSION@|0|" \
		"$sources/cman-shim/libcman/libcman.pc.in" > "$RIG_BUILD/libcman.pc"
	ln -sf libcman.so.3 "$RIG_BUILD/libcman.so"
}
# build SUFFIX COMPILER OPTION...
build() {
	local suffix=$1 program
	shift
	for program in $programs; do
		# shellcheck disable=SC2046	# lists of words
		"$@" -Wall -Wextra -pedantic -Werror -o "$RIG_BUILD/${program%.c}$suffix" \
			$(PKG_CONFIG_LIBDIR=$RIG_BUILD pkg-config --cflags libcman) \
			"$sources/tests/integration/cluster/cman/$program" \
			$(PKG_CONFIG_LIBDIR=$RIG_BUILD pkg-config --libs libcman) || return
	done
}

# old NAME NODE PROGRAM ARGUMENT...: run the program on the node, with its output in NAME.output.
old() {
	local name=$1 node=$2
	shift 2
	# shellcheck disable=SC2086	# a list of words
	node_exec "$node" env LD_LIBRARY_PATH="$RIG_BUILD" ${LIBCMAN_UNDER:-} "$RIG_BUILD/$1" "${@:2}" \
		> "$RIG_ST/$name.output" 2>&1
}
# whole: make sure that corosync is running on both nodes.
whole() {
	local n
	for n in 1 2; do service_pid corosync $n > /dev/null || corosync_start $n; done
	await 45 total_votes_are 1 2
}

notifier_reports_membership_and_configuration_changes() {
	corosync_start 1
	old follows 1 old_notifier &
	await 30 says follows "quorate 0 members 1"
	corosync_start 2
	await 30 says follows "quorate 0 members 1 2"
	node_exec 1 corosync-cmapctl -s totem.config_version u64 5
	await 30 says follows "configuration 5"
	service_signal corosync 1 KILL
	await 15 says follows "the cluster is down: EHOSTDOWN"
	wait $!
}
notifier_is_asked_before_a_shutdown() {
	whole
	old busy 1 old_notifier -n &
	await 30 says busy "quorate . members 1 2"
	refute node_exec 1 timeout 20 "$RIG_BUILD/cman_tool" leave
	says busy "shutdown refused"
}
device_casts_vote_only_while_available() {
	local in
	whole
	mkfifo "$RIG_ST/device.in"
	exec {in}<> "$RIG_ST/device.in"
	old device 1 old_device /dev/old 2 < "$RIG_ST/device.in" &
	await 30 total_votes_are 1 4
	says device "device /dev/old not available votes 2"
	echo -n - >&"$in"
	await 15 total_votes_are 1 2
	echo -n + >&"$in"
	await 15 total_votes_are 1 4
	await 15 says device "device /dev/old available votes 2"
	echo -n . >&"$in"
	wait $!
	[ "$(tail -n 1 "$RIG_ST/device.output")" = "no device" ]
	refute says device "unregistered while it was available"
	await 15 total_votes_are 1 2
}
talkers_receive_all_greetings_in_same_order() {
	local first
	whole
	old one 1 old_talker 177 &
	first=$!
	old two 2 old_talker 177
	wait $first
	says one "from 1 port 177: greetings of n1"
	says one "from 2 port 177: greetings of n2"
	cmp "$RIG_ST/one.output" "$RIG_ST/two.output"
}

rig_start 2 transport=udpu token=1000 v=3000 y=1000 fence=none
packaged
# shellcheck disable=SC2086	# CC may begin with ccache
check old_programs_build_as_c89 build '' ${CC:-cc} -std=gnu89
if command -v "${CXX:-c++}" > /dev/null; then
	check old_programs_build_as_c++ build .c++ "${CXX:-c++}" -x c++
else
	skip old_programs_build_as_c++ "there is no C++ compiler"
fi
for name in notifier_reports_membership_and_configuration_changes notifier_is_asked_before_a_shutdown device_casts_vote_only_while_available \
	talkers_receive_all_greetings_in_same_order; do
	scenario $name
done
libcman_done
