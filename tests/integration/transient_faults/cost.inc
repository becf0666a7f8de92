# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2034,SC2154	# variables from and for the files sourced beside this one
# Measures the impact of a transient fault, and compares it with the impact that is allowed. Needs
# cluster.sh.
#
# MAY maps each label in the "may cost" column of the result table to the effects that it allows:
#   master      the master role moves
#   vote        a node withdraws the quorum disk vote
#   own-quorum  the node with the fault loses quorum
#   own-life    the node with the fault is evicted or goes down
# No other node may ever lose quorum, be evicted or go down.
declare -A MAY=(
	["nothing"]=""
	["no service stops"]="master vote"
	["its vote"]="vote own-quorum"
	["master, vote"]="master vote own-quorum"
	["master, service"]="master vote own-quorum own-life"
)

# The nodes of the cluster, except those that the test has shut down.
UP=

# --- agreement

# together NODE...: succeed if exactly these nodes form a quorate cluster with one master.
together() {
	if [ "$#$RIG_N" = 22 ] && [ -n "$CONF_votes_unset" ]; then two_agree; else agree "$@"; fi
}

# Print the nodes of $UP that are powered on and run corosync.
the_living() {
	local n
	for n in $UP; do node_off "$n" || service_ended corosync "$n" || echo "$n"; done
}

the_living_agree() {
	local living
	living=$(the_living)
	# shellcheck disable=SC2086	# a list of words
	[ -z "$living" ] || together $living
}

# Wait until the surviving nodes have agreed for two seconds, so that no eviction, fencing or score
# change is still pending. Fails if that takes longer than a cluster startup may take.
settle() {
	local now=${EPOCHREALTIME/./} since='' limit
	limit=$((now + (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S) * 1000000))
	while [ "$now" -lt "$limit" ]; do
		if the_living_agree; then
			: "${since:=$now}"
			[ $((now - since)) -lt 2000000 ] || return 0
		else
			since=
		fi
		nap 0.1
		now=${EPOCHREALTIME/./}
	done
	return 1
}

# --- Measuring the impact

cost_none() { COST_DEAD='' COST_EVICTED='' COST_FENCED='' COST_AWAY='' COST_MASTERS='' COST_VOTES=''; }

# Start measuring.
cost_begin() {
	local n
	COST_SINCE=$(rig_now)
	COST_LINE=()
	for n in $UP; do COST_LINE[n]=$(wc -l < "$RIG_ST/n$n/qdiskd.out"); done
}

# Stop measuring, and store the results:
#   COST_DEAD, COST_EVICTED    the nodes that went down, and those that were evicted
#   COST_FENCED, COST_MASTERS  the number of fencing operations, and of master takeovers
#   COST_VOTES                 the number of vote withdrawals
#   COST_AWAY                  NODE:MS for each surviving node that was without quorum
#   COST_LATE_MS               the longest scheduling delay on the test machine
cost_take() {
	local n until
	until=$(rig_now)
	COST_DEAD='' COST_AWAY='' COST_VOTES=0
	for n in $UP; do
		if [ -n "$(node_deaths "$n" "$COST_SINCE")" ]; then
			COST_DEAD="$COST_DEAD $n"
		else
			COST_AWAY="$COST_AWAY $n:$(quorum_away_ms "$n" "$COST_SINCE" "$until")"
		fi
		COST_VOTES=$((COST_VOTES + $(votes_lost "$n")))
	done
	COST_AWAY=$(tr ' ' '\n' <<< "$COST_AWAY" | grep -v ':0$' | xargs)
	COST_EVICTED=$(logs_since | sed -n 's/.*Writing eviction notice for node \([0-9]*\).*/\1/p' | sort -u | xargs)
	COST_MASTERS=$(logs_since | grep -c "Assuming master role")
	COST_FENCED=$(awk -v since="$COST_SINCE" '$1 >= since && ($2 == "off" || $2 == "reboot") && $4 == "ok" { c++ }
		END { print c + 0 }' "$RIG_ST/fence.log")
	COST_LATE_MS=$(awk -v since="$COST_SINCE" '$1 >= since && $2 > m { m = $2 } END { print m + 0 }' "$RIG_ST/pulse")
}

logs_since() {
	local n
	for n in $UP; do tail -n "+$((COST_LINE[n] + 1))" "$RIG_ST/n$n/qdiskd.out"; done
}

# votes_lost NODE: count how often the node withdrew a vote that it had cast. With two nodes and no
# heuristics only the master casts the vote, so withdrawals for that reason are not counted.
votes_lost() {
	awk -v from="${COST_LINE[$1]}" '
		/ vote (cast|unchanged|held): / { cast = 1 }
		/ vote withdrawn: / { if (cast && NR > from && !/only the master votes/) c++; cast = 0 }
		END { print c + 0 }' "$RIG_ST/n$1/qdiskd.out"
}

# quorum_away_ms NODE SINCE UNTIL: print for how many milliseconds the node was not quorate.
quorum_away_ms() {
	awk -v since="$2" -v until="$3" '
		function pass(t) { if (!quorate && t > since) away += t - (last > since ? last : since); last = t }
		$1 > until { exit }
		$3 == "quorum" { pass($1); quorate = $4 }
		$3 == "end" || $3 == "dead" { pass($1); quorate = 0 }
		END { pass(until); printf "%d\n", away / 1e6 }' "$RIG_ST/n$1/samples"
}

# --- Evaluation

# cost_beyond MAY OWN: print one line for each effect that the label MAY does not allow. OWN is the
# node with the fault. No output means that the impact was acceptable.
cost_beyond() {
	local may=" ${MAY[$1]} " own=$2 n
	for n in $COST_DEAD; do may_own life "$n" || echo "n$n died"; done
	for n in $COST_EVICTED; do may_own life "$n" || echo "n$n was evicted"; done
	for n in $COST_AWAY; do may_own quorum "${n%:*}" || echo "n${n%:*} had no quorum for ${n#*:} ms"; done
	[ "$COST_MASTERS" = 0 ] || [[ $may = *" master "* ]] || echo "mastership has moved"
	[ "$COST_VOTES" = 0 ] || [[ $may = *" vote "* ]] || echo "a vote was withdrawn"
	[ -n "$SETTLED" ] || echo "no agreement afterwards"
}
may_own() { [ "$2" = "$own" ] && [[ $may = *" own-$1 "* ]]; }

# --- the table

TABLE='%-58s %-16s %-7s %-7s %-6s %-16s %-6s %-5s %s\n'
table_head() {
	# shellcheck disable=SC2059	# the format of all lines
	printf "$TABLE" disturbance "may cost" died evicted fenced "no quorum, ms" master votes verdict
}

# table_row NAME MAY VERDICT
table_row() {
	# shellcheck disable=SC2059	# the format of all lines
	printf "$TABLE" "$1" "$2" "$(names "$COST_DEAD")" "$(names "$COST_EVICTED")" "$COST_FENCED" \
		"$(names "$COST_AWAY")" "$COST_MASTERS" "$COST_VOTES" "$3"
}
names() { if [ -n "$1" ]; then xargs -n 1 printf 'n%s\n' <<< "$1" | xargs | tr ' ' ,; else echo -; fi; }
