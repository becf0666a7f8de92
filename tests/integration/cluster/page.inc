# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# page.inc: run the example commands of a manual page on the nodes of a rig. Source this file after
# cluster.sh.
#
# The prompt in the page selects the node: "# " is the node that the test specifies, "n2# " is n2,
# and "all# " is each running node in turn.
# A command that ends with a backslash continues on the next line.
#
# A page shows a change to a file as the command "vi FILE", directly followed by an excerpt in the
# style of a diff. Each line of the excerpt starts with "+", "-" or a space:
#
#	all# vi /etc/corosync/corosync.conf
#	  quorum {
#	-     two_node: ...
#	      device {
#	+         timeout: 8000
#	      }
#	  }
#	# corosync-cfgtool -R
#
#	+ KEY: VALUE	sets the key in this section, replacing any previous value
#	- KEY: VALUE	removes the line if it is present; the value "..." matches any value
#	  KEY: VALUE	must be present; it selects among sections of the same name, such as "node"
#	  NAME {	enters the section, and creates it if it is missing
#	+ NAME {	adds a section; mark all of its lines
#	- NAME {	removes the whole section that has the settings shown; mark all of its lines
#	  ...		stands for lines that are not shown
#
# An excerpt that does not start with a section, as for cluster.conf, is applied as text. An
# unmarked line finds the next line that contains its text. "-" does the same and removes that text,
# and a "+" directly after it is the replacement. Any other "+" adds a line after the one found, or
# at the end of the file.
#
# Indentation is ignored. An edit fails if it does not change the file.
#
# A test on other nodes than the rig's redefines page_run_command, page_exec and page_adapt.
PAGES=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)/man
PAGE_EDITOR=${PAGES%/man}/tests/integration/cluster/page_edit.awk

# page_commands PAGE SECTION: print the commands of one section with their prompts, one per line.
# The lines of an excerpt are appended to their command, each preceded by a carriage return.
page_commands() {
	awk -v section="$2" '
		/^\.S[sh] / { at = substr($0, 5) == section }
		{ gsub(/\\&/, ""); gsub(/\\-/, "-"); gsub(/\\e/, "\\") }
		sub(/ *\\$/, " ", command) { sub(/^ */, ""); command = command $0; next }
		command ~ /^[a-z0-9]*# vi / && /^[-+ ]/ { command = command "\r" $0; next }
		command { print command; command = "" }
		at && /^[a-z0-9]*# / { command = $0 }' "$PAGES/$1"
}

# page_exec NODE COMMAND...: run a program on the node.
page_exec() { node_exec "$@"; }
# page_adapt TEXT: print the text with the page's example values replaced by those of the test.
page_adapt() { printf '%s\n' "${1//192.0.2./$RIG_NET.}"; }

# page_edit NODE COMMAND: apply a "vi" command, as printed by page_commands, to the node's file.
page_edit() {
	local path=${2%%$'\r'*} old new
	path=${path#vi }
	old=$(page_exec "$1" cat "$path") &&
		new=$(awk -f "$PAGE_EDITOR" <(page_adapt "${2#*$'\r'}" | tr '\r' '\n') - <<< "$old") &&
		page_exec "$1" tee "$path" <<< "$new" > /dev/null
}

# page_nodes PROMPT NODE: print the nodes on which to run a command with this prompt.
page_nodes() {
	local n
	case $1 in
	'#') echo "$2" ;;
	'all#') for n in $(all_nodes); do if node_on "$n"; then echo "$n"; fi; done ;;
	*) n=${1#n} && echo "${n%#}" ;;
	esac
}

# page_run_command NODE COMMAND: run the command on the node and answer its confirmation prompt.
# PAGE_OFF contains the names of the nodes to confirm as off. Rig nodes have neither systemd nor
# ssh, so commands that need them are emulated.
page_run_command() {
	case $2 in
	'systemctl restart qdiskd')
		service_signal qdiskd "$1" TERM
		await 30 service_ended qdiskd "$1" || qdiskd_kill "$1"
		qdiskd_start "$1"
		;;
	'systemctl disable --now pacemaker qdiskd corosync') pacemaker_stop "$1" && qdiskd_stop "$1" && corosync_stop "$1" ;;
	'systemctl stop pacemaker corosync') ! node_exec "$1" pgrep -x corosync ;; # no sample runs
	'systemctl enable --now corosync qdiskd pacemaker') corosync_start "$1" && qdiskd_start "$1" && pacemaker_start "$1" ;;
	'scp -rp n1:/etc/'*) node_exec 1 tar -c "${2:12:-5}" 2> /dev/null | node_exec "$1" tar -x -C / ;;
	'systemctl status qdiskd' | 'journalctl -u qdiskd'*) tail -n 5 "$RIG_ST/n$1/qdiskd.out" ;;
	# This command is rejected until the missing node has been without a heartbeat for long
	# enough.
	'qdisk-tool fence-ack --all') await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) page_run_with_answer "$1" "$2" "$PAGE_OFF" ;;
	'qdisk-tool set '*) page_run_with_answer "$1" "$2 --yes" yes ;; # it prompts only on a terminal
	'qdisk-tool test-disk '*) page_run_with_answer "$1" "$2 --seconds 5" yes ;; # instead of the default of 60
	# mkqdisk accepts the answer for a disk that is not blank only from a terminal.
	'mkqdisk -c '*) page_run_with_answer "$1" "script -qec '$2' /dev/null" yes ;;
	*) page_run_with_answer "$1" "$2" yes ;;
	esac
}
# page_run_with_answer NODE COMMAND ANSWER: run the command with ANSWER on stdin. Addresses in the
# documentation network 192.0.2.0/24 are replaced with those of the rig.
page_run_with_answer() {
	# shellcheck disable=SC2016	# expands in the node
	lun_limited 150 node_exec "$1" sh -c 'PATH=$0:$PATH; echo "$2" | eval "$1"' "$RIG_BUILD" "$(page_adapt "$2")" "$3"
}

# page_follow NODE PAGE SECTION: run all commands of the section. Each must succeed.
page_follow() {
	local prompt command run n count=0
	while read -r prompt command <&3; do
		count=$((count + 1))
		if [[ $command = 'vi '* ]]; then run=page_edit; else run=page_run_command; fi
		for n in $(page_nodes "$prompt" "$1"); do
			diag "n$n# ${command%%$'\r'*}"
			$run "$n" "$command" > "$RIG_ST/typed" 2>&1 ||
				{ tail -n 9 "$RIG_ST/typed" | sed 's/^/#     /'; return 1; }
		done
	done 3< <(page_commands "$2" "$3")
	[ $count -gt 0 ] || { diag "$2 has no commands in '$3'"; return 1; }
}
