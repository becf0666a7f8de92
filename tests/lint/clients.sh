#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# clients.sh: check that nothing in the product connects to corosync or Pacemaker without checking who
# holds the socket; see qdiskd/io/system/ipc_owner.h. Check also that the tools' scripts apply time
# limits. Prints TAP.
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
toy=$(mktemp -d) || exit 99
trap 'rm -rf "$toy"' EXIT

product=(qdiskd mkqdisk cman-shim heuristics include)

# The tools that connect to corosync or Pacemaker.
tools='corosync-(cmapctl|cfgtool|quorumtool|cpgtool|blackbox)|cibadmin|crmadmin|crm_[a-z]+|stonith_admin|attrd_updater'

# c_statements: print "FILE:STATEMENT" for each statement in C, without comments and white space.
c_statements() {
	# shellcheck disable=SC2016	# a Perl program
	find "${product[@]}" -name '*.[ch]' -exec perl -0777 -ne '
		s{("(?:\\.|[^"\\\n])*")|/\*.*?\*/}{$1}gs;
		s/\s+//g;
		print "$ARGV:$_\n" for split /[;{]/' {} +
}

# Print each statement that opens a connection without checking the socket that it uses.
unchecked_connections() {
	c_statements | sed -E 's/CS_CONNECT\("([a-z]+)",[A-Za-z_]+,(corosync_)?\1_(model_)?initialize(_map)?//
		s/ipc_owner_check\(IPC_PACEMAKER,IPC_FENCER,[A-Za-z]+\)!=0\|\|fencer->cmds->connect//
		s/(ipc_owner_check\(IPC_PACEMAKER,"cib_r[wo]",NULL\)!=0\|\|){2}cib->cmds->signon//
		s/ipc_owner_check\(IPC_PACEMAKER,"pacemakerd",NULL\)==0&&pcmk_connect_ipc//
		s/pcmk_(new|free)_ipc_api//
		s/ipc_owner_check\(IPC_PACEMAKER,IPC_FENCER,NULL\)==0&&crm_ipc_connect//
		s/(externbool|if\()crm_ipc_connect(\(crm_ipc_t|&&fencer&&)//
		s/crm_ipc_(t|new|send|client_response|close|destroy)//g
		s/"[^"]*"|cpg_iteration_initialize//g' |
		grep -E '_initialize(_map)?\>|qb_ipcc_connect|cmds->(connect|signon)|_connect_retry|\<pcmk_[a-z_]+\(|crm_ipc_'
}

# Print each line in C that names a tool, except as the first argument of qdisk-run-client in tools.c,
# or in a row of the table of time limits.
unchecked_tools_in_c() {
	grep -rn --include='*.[ch]' --exclude=run_client.c '"\|PACEMAKER_FENCE_TOOL' "${product[@]}" |
		sed -E '/^qdiskd.io.pacemaker.tools[.][ch]:/s/([.]args = \{|define PACEMAKER_FENCE_TOOL) "[a-z_]+"//; s/"crm_config"//' |
		sed -E '/^qdiskd.io.system.time_limit[.]c:/s/\{ "[a-z_-]+", NULL, [0-9]+, //' |
		grep -E "\"(/[a-z/]*)?($tools)\"|[.]agent = PACEMAKER_FENCE_TOOL"
}

# Print each line of a script or unit that runs a tool directly. Comments and messages may name one.
# cib_edit, crm_diff and crm_simulate with --xml-file work on files.
unchecked_tools_in_scripts() {
	# shellcheck disable=SC2016	# an awk program
	grep -rlE '^#!/bin/|^# shellcheck shell=|^\[Service\]|^%(post|preun)|^  hosts:' "${product[@]}" | xargs awk -v tools="$tools" '
		{ line = $0; sub(/(^|[ \t])#.*/, "", line) }
		line ~ /^[ \t]*(for program in|[a-z-]+\) say "|"|advice=")/ && line !~ /[$][(]/ { next }
		{
			gsub(/(say|die) "[^"$]*"/, "", line)
			gsub("(qdisk-run-client|qdisk-limit --show|cib_edit \"[$][a-z0-9]+\") (" tools ")", "", line)
			gsub(/crm_(diff|config|event|push|simulate --xml-file)|[Uu]se crm_report|: attrd_updater failed/, "", line)
		}
		line ~ "(^|[^a-z_])(" tools ")([^a-z_]|$)" { print FILENAME ":" FNR ":" $0 }'
}

findings() {
	unchecked_connections
	unchecked_tools_in_c
	unchecked_tools_in_scripts
}

has_none() { ! findings | sed 's/^/# /' | grep .; }
check every_client_checks_the_owner_of_its_socket has_none

# unlimited_programs FILE...: print each line that runs a program which may wait for ever, or that has a
# time limit of its own instead of that in qdiskd/io/system/time_limit.c.
unlimited_programs() {
	local start='(^\s*|[$<][(]|[|&!] |\<(if|elif|until|while) |^\s*[a-z-]+[)] |[{] )'
	grep -HnE "$start(crm|crm_diff|pcs|ssh|systemctl|journalctl|mkqdisk|corosync -t|unshare|stat|sync|timeout) " "$@" |
		grep -vE '^[^ ]*\s*(#|"|timeout [|])'
}
check scripts_run_programs_with_their_time_limits test -z "$(unlimited_programs qdiskd/tools/*/qdisk-* qdiskd/io/pacemaker/qdisk-cib | tee /dev/stderr)"
check program_without_a_time_limit_is_found test -n "$(echo 'if ! pcs cluster sync; then' | unlimited_programs -)"

# is_found FILE LINE: plant the line in a copy of the file, and succeed if it is reported.
is_found() (
	cp --parents "$1" "$toy" && cd "$toy" && mkdir -p "${product[@]}" && echo "$2" >> "$1" &&
		findings 2> /dev/null | grep -q "^$1" && rm "$1"
)
check direct_connection_is_found is_found qdiskd/io/corosync/cfg.c 'rc = cmap_initialize(&h);'
check check_of_another_socket_is_found is_found qdiskd/io/corosync/cfg.c \
	'rc = CS_CONNECT("quorum", NULL, votequorum_initialize(&h, NULL));'
check function_pointer_is_found is_found cman-shim/libcman/conn.c 'open = cpg_initialize;'
check connection_to_the_fencer_is_found is_found qdiskd/io/pacemaker/fencer_client.c 'f->cmds->connect(f, "x", NULL);'
check connection_to_the_cib_is_found is_found qdiskd/io/pacemaker/cib_watcher.c 'cib->cmds->signon(cib, "x", cib_query);'
check tool_in_c_is_found is_found qdiskd/io/pacemaker/tools.c '{ .agent = "crm_mon", .args = { "-1" } }'
# shellcheck disable=SC2016	# a line of a script
check tool_in_a_script_is_found is_found heuristics/qdisk-owner 'x="$(timeout 3 crm_node --list)"'
check tool_in_a_unit_is_found is_found qdiskd/packages/systemd/qdiskd.service 'ExecStop=-corosync-cfgtool -H'
tap_done
