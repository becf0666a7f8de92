# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# workloads.inc: choose the cases of the workloads, judge the lines "writes" (database.inc) and "actions"
# (actions.inc) of their runs, and write the report. Sourced by service.sh.
# shellcheck disable=SC2154	# variables of service.sh

# ---- The cases ----

is_workload() { [[ $1 == web || -f $here/workloads/$1.inc ]]; }

# workload_cases [FAULT...]
workload_cases() {
	local faults="$*"
	grep -E "^($([ $# = 0 ] && echo '[a-z_]+' || echo "${faults// /|}")):" "$here/workloads/cases.txt"
}

# all_pairs_are_covered: succeed if the cases with these faults combine any two choices.
all_pairs_are_covered() {
	workload_cases power corosync cable pause lost_storage power_and_disk | awk -F : '
		{
			split($6 " " $1 " " ($2 == $3 ? "primary" : "replica") " " $4 " " $7, choice, " ")
			for (i in choice) {
				column[choice[i]] = i
				for (j in choice) together[choice[i], choice[j]]
			}
		}
		END {
			for (a in column) for (b in column)
				if (column[a] < column[b] && !((a, b) in together)) { print "# no case has " a " and " b; lacks = 1 }
			exit lacks
		}'
}

# ---- The verdict ----

# line_of NAME KIND CASE: print the rest of the run's line that begins with this word.
line_of() { sed -n "s/^$1 //p" "$results/$3.$2.log" 2> /dev/null; }

# actions_differences KIND CASE: print the actions of only one run, if both have lost the same nodes.
actions_differences() {
	local ours without
	read -ra ours <<< "$(line_of actions "$1" "$2")"
	read -ra without <<< "$(line_of actions "$(control_of "$1")" "$2")"
	[[ ${ours[0]:--} != - && ${ours[0]} == "${without[0]:-}" ]] || return 0
	printf '%s\n' "${without[@]}" | grep -vxFf <(printf '%s\n' "${ours[@]}") | sed 's/^/only without a quorum disk: /'
	printf '%s\n' "${ours[@]}" | grep -vxFf <(printf '%s\n' "${without[@]}") | sed 's/^/only with the quorum disk: /'
}
actions_are_equal() { [ -z "$(actions_differences "$1" "$2")" ]; }

# writes_shortcomings KIND CASE: print "writes" if more writes are lost than without a quorum disk, and
# "second-failover" if the database does not survive that as well. A lost service is a shortcoming of its own.
writes_shortcomings() {
	local ours without
	read -ra ours <<< "$(line_of writes "$1" "$2")"
	read -ra without <<< "$(line_of writes "$(control_of "$1")" "$2")"
	[[ ${#ours[@]} != 0 && $(result "$1" "$2") == 0* ]] || return 0
	[[ ${ours[1]} != - && ${ours[1]} -le ${without[1]/-/0} ]] || echo writes
	[[ ${ours[2]} != - && ${ours[2]} -le ${without[2]/-/0} ]] || echo second-failover
}

# ---- The report ----

# report_cells KIND CASE: print the lost writes, the downtime, and the outcome of the second failover.
report_cells() {
	local acknowledged lost later counts
	read -r acknowledged lost later <<< "$(line_of writes "$1" "$2")"
	read -ra counts <<< "$(result "$1" "$2")"
	case ${counts[0]:-} in
	'') echo "? ? ?" && return ;;
	1) counts[5]=lasting ;;
	esac
	case $later in
	'') echo "- ${counts[5]} -" ;;
	-) echo "$lost/$acknowledged ${counts[5]} fails" ;;
	*) echo "$lost/$acknowledged ${counts[5]} $later" ;;
	esac
}

report_row() {	# KIND CASE
	local fault target home count workload role=replica verdict='no result'
	IFS=: read -r fault target home count _ workload _ <<< "$2"
	[ "$target" != "$home" ] || role=primary
	both_have_results "$1" "$2" > /dev/null && verdict=$(shortcomings "$1" "$2" | xargs)
	# shellcheck disable=SC2046	# lists of cells
	report_line "$workload" "${fault/cluster_traffic_with_minor_service/split}" $role "$count" "$1" \
		$(report_cells "$1" "$2") $(report_cells "$(control_of "$1")" "$2") "${verdict:--}"
}
report_line() { printf '%-10s %-14s %-7s %5s %-4s  %7s %7s %5s  %7s %7s %5s  %s\n' "$@"; }

# report_write CASE...: write report.txt for the cases that name a workload, and print it.
report_write() {
	local case kind
	[[ $* =~ :(fast|slow|late): ]] || return 0
	{
		echo "$(pacemakerd --version | head -n 1), $(nproc) processors, ${SERVICE_JOBS:-4} clusters at once."
		echo "lost: acknowledged writes that are lost, of how many. down: seconds without an answer. then: writes"
		echo "that a second failover loses."
		printf '\n%46s%-23s%s\n' '' 'with the quorum disk' 'without it'
		report_line workload fault hits nodes kind lost down 'then' lost down 'then' 'worse in'
		for case; do
			[[ $case != *:*:*:*:*:* ]] || for kind in $(kinds_of "$case"); do report_row "$kind" "$case"; done
		done
	} > "$results/report.txt"
	sed 's/^/# /' "$results/report.txt"
}
