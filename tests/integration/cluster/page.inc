# shellcheck shell=bash
# page.inc: run the example commands of a manual page on the nodes of a rig. Source this file after
# cluster.sh.
#
# The prompt in the page selects the node: "# " is the node that the test specifies, "n2# " is n2,
# and "all# " is each running node in turn.
PAGES=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)/man

# page_commands PAGE SECTION: print the commands of one section with their prompts.
page_commands() {
	awk -v section="$2" '/^\.S[sh] / { at = substr($0, 5) == section } at && /^[a-z0-9]*# / { gsub(/\\e/, "\\"); print }' "$PAGES/$1"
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
		await 10 service_ended qdiskd "$1" || qdiskd_kill "$1"
		qdiskd_start "$1"
		;;
	'systemctl disable --now pacemaker qdiskd corosync') pacemaker_stop "$1" && qdiskd_stop "$1" && corosync_stop "$1" ;;
	'systemctl enable --now corosync qdiskd pacemaker') corosync_start "$1" && qdiskd_start "$1" && pacemaker_start "$1" ;;
	'scp -rp n1:/etc/'*) node_exec 1 tar -c "${2:12:-5}" 2> /dev/null | node_exec "$1" tar -x -C / ;;
	'systemctl status qdiskd' | 'journalctl -u qdiskd'*) tail -n 5 "$RIG_ST/n$1/qdiskd.out" ;;
	# This command is rejected until the missing node has been without a heartbeat for long
	# enough.
	'qdisk-tool fence-ack --all') await $((RIG_MASTER_S + RIG_VOTE_EXPIRY_S)) page_run_with_answer "$1" "$2" "$PAGE_OFF" ;;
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
	lun_limited 150 node_exec "$1" sh -c 'PATH=$0:$PATH; echo "$2" | eval "$1"' "$RIG_BUILD" "${2//192.0.2./$RIG_NET.}" "$3"
}

# page_follow NODE PAGE SECTION: run all commands of the section. Each must succeed.
page_follow() {
	local prompt command n count=0
	while read -r prompt command <&3; do
		count=$((count + 1))
		for n in $(page_nodes "$prompt" "$1"); do
			diag "n$n# $command"
			page_run_command "$n" "$command" > "$RIG_ST/typed" 2>&1 ||
				{ tail -n 9 "$RIG_ST/typed" | sed 's/^/#     /'; return 1; }
		done
	done 3< <(page_commands "$2" "$3")
	[ $count -gt 0 ] || { diag "$2 has no commands in '$3'"; return 1; }
}
