# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# database.inc: replace the web server of clusters.inc with the database of workloads/$workload.inc; see
# workloads/README. After the fault, the lost nodes return, and the active one loses power.
#
# The result is the line
#
#	writes ACKNOWLEDGED LOST LOST_LATER
#
#	ACKNOWLEDGED  the writes of the client outside the cluster, until the end of the first fault
#	LOST          how many of them the database then lacks; '-' if it does not answer
#	LOST_LATER    how many more writes it lacks after the second failover; '-' if it does not survive that
# shellcheck disable=SC2034,SC2154	# shared with observe.sh

SERVICE_DIR=$RIG_DIR/../../integration/service
WORKLOADS=$SERVICE_DIR/workloads
RIG_DATA=/var/lib/db

# By how much a workload's replica lags when the fault begins, if it can. That outlasts the failover.
LAG_S=25

workload_join() { :; }
workload_lag() { :; }
workload_actions_settle() { :; }
# shellcheck source=tests/integration/cluster/page.inc
. "$SERVICE_DIR/../cluster/page.inc"
# shellcheck source=tests/integration/service/writer.inc
. "$SERVICE_DIR/writer.inc"
# shellcheck source=/dev/null
. "$WORKLOADS/$workload.inc"

command -v "$WORKLOAD_NEEDS" > /dev/null ||
	{ echo "Bail out! $WORKLOAD_NEEDS is not installed; run tests/lib/tools/packages.sh --service"; exit 99; }

is_replicated() { [ "$WORKLOAD_DATA" = own ]; }
SERVICE_SETTINGS=("data=$((256 << 20))")
! is_replicated || SERVICE_SETTINGS+=(own_data=1)

# ---- For the workloads ----

# file_install NODE PATH [--append]: write standard input to a file of the node.
file_install() { node_exec "$1" mkdir -p "${2%/*}" && node_exec "$1" tee "${@:2}" > /dev/null; }

# example_follow SECTION NODE FILE...: run the commands of this section of qdisk-setup(7), which need these
# files from the examples. The node takes the place of n1. The workload's example_adapt filters both.
example_follow() {
	local n file
	for n in $(all_nodes); do
		for file in "${@:3}"; do
			page_adapt "$(< "$PAGES/../qdiskd/packages/examples/$file")" | file_install "$n" "/usr/share/qdisk/examples/$file"
		done
	done
	page_follow "$2" qdisk-setup.7 "$1"
}
page_nodes() { if [ "$1" = all# ]; then all_nodes; else echo "$2"; fi; }
page_adapt() { example_adapt <<< "${1//192.0.2./$RIG_NET.}"; }

# promotable_add AGENT [name=value...]: add the promotable clone db, and an address that follows its primary.
# The arguments are those of "primitive".
promotable_add() {
	local more="<op id='db-promote' name='promote' interval='0' timeout='120s'/>"
	more+="<op id='db-notify' name='notify' interval='0' timeout='120s'/>"
	more+="<op id='db-primary' name='monitor' interval='5s' timeout='60s' role='Promoted'/>"
	resources_add "$(primitive db-server "$@" monitor=6 timeout=60 meta_migration-threshold=1 |
		sed "s|</operations>|$more&|" | clone db promotable=true notify=true)
		$(primitive db-address ocf:heartbeat:IPaddr2 ip="$WEB_ADDRESS" monitor=10)" \
		"<rsc_colocation id='db-with' rsc='db-address' with-rsc='db' with-rsc-role='Promoted' score='INFINITY'/>
		<rsc_order id='db-after' first='db' first-action='promote' then='db-address' then-action='start'/>"
}

# ---- The cluster ----

service_resources() { :; }
service_health_rule() { :; }
standby_set() { node_exec "$2" crm_attribute --node "n$1" --name standby --update "$3"; }	# NODE ASKED on|off
data_mount() { ! is_replicated || node_exec "$1" mount --mkdir /dev/qdata "$RIG_DATA"; }

# The first primary is chosen by keeping the other nodes in standby.
service_create() {	# SERVICE_NODE
	local n
	for n in $(all_nodes); do
		seq "$RIG_N" | sed "s/.*/$RIG_NET.& n&/" | node_exec "$n" tee -a /etc/hosts > /dev/null
		! is_replicated || node_exec "$n" mkfs.ext4 -q -E nodiscard,lazy_journal_init /dev/qdata
		data_mount "$n"
	done
	# shellcheck disable=SC2046	# a list of nodes
	await 180 pacemaker_online $(all_nodes)
	# Pacemaker would otherwise hold actions back because of the other clusters on this machine.
	property_set load-threshold 10000%
	for n in $(others "$1"); do standby_set "$n" "$1" on; done
	workload_create "$1"
	! has_cluster_conf || resources_add '' "$(health_rule db-address)"
	patiently 180 workload_write "$WEB_ADDRESS" first
	for n in $(others "$1"); do workload_join "$n" && standby_set "$n" "$1" off; done
}

# patiently SECONDS COMMAND...: like await, for a command that is costly and prints why it fails.
patiently() { await "$1" succeeds_or_naps "${@:2}" || { sed 's/^/# /' "$RIG_ST/attempt"; return "$DEADLINE_PASSED"; }; }
succeeds_or_naps() { client_limit_s=3 "$@" > "$RIG_ST/attempt" 2>&1 || { nap 0.9; return 1; }; }

client_start() {
	: > "$RIG_ST/acks"
	writer_runs &
}

has_key() { [ -z "$(missing_keys "$RIG_NET.$1" <(echo "$2") || echo unknown)" ]; }	# NODE KEY
has_candidate() {	# PRIMARY
	node_exec "$1" cibadmin --query --xpath \
		"//node_state[@uname!='n$1']//nvpair[starts-with(@name, 'master-db-server') and @value > 0]"
}

# replicas_await PRIMARY: wait until all replicas follow it, and Pacemaker could promote one.
replicas_await() {
	local n key
	is_replicated || { pacemaker_is_idle; return; }
	key=$(acknowledged_keys | tail -n 1)
	for n in $(others "$1"); do patiently 120 has_key "$n" "$key" || return; done
	patiently 120 has_candidate "$1" && pacemaker_is_idle
}

# ---- The first fault ----

watch_begin() {	# SERVICE_NODE
	local n
	replicas_await "$1"
	for n in $(others "$1"); do workload_lag "$n" "$LAG_S"; done
	await 60 has_written_since $(($(rig_now) + 2000000000)) "$1"
	is_replicated || return 0
	for n in $(all_nodes); do
		local_writer_runs "$n" &
		watchers+=($!)
	done
}

# has_written_since SINCE NODES: succeed if these nodes have acknowledged five writes since that time.
has_written_since() {
	awk -v since="$1" -v nodes="$2" '$1 > since && index(nodes, $3) && $4 ~ /^k/ { n++ } END { exit n < 5 }' "$RIG_ST/acks"
}

service_has_ended() { grep -qE "^$1 db-[a-z]+_(stop|demote)$" "$RIG_ST/actions"; }	# NODE

# losses_count: print how many acknowledged writes the database has lost since the last call, or "-".
losses_count() {
	touch "$RIG_ST/lost"
	acknowledged_keys | sed -f <(sed 's|.*|/^&$/d|' "$RIG_ST/lost") > "$RIG_ST/acknowledged"
	missing_keys "$WEB_ADDRESS" "$RIG_ST/acknowledged" > "$RIG_ST/missing" || { echo -; return; }
	tee -a "$RIG_ST/lost" < "$RIG_ST/missing" | wc -l
}

writes_examine() {
	if two_nodes_took_writes || { mounts_are_watched && ! mounts_never_overlap; }; then mark "the service runs twice"; fi
	writes_lost=$(losses_count)
	workload_actions_settle "$RIG_ST/actions"
	writes_acknowledged=$(wc -l < "$RIG_ST/acknowledged")
}

# ---- The second failover ----

# node_repair NODE ASKED: end the node's fault, and leave it running without any service.
node_repair() {
	has_died "$1" || { node_power_cut "$1" && await 120 node_on "$1"; } || return
	cable_up "$1"
	node_exec "$2" ip route flush type blackhole
	patiently 120 cluster_at_rest "$2" && node_boot "$1" && node_exec "$1" blockdev --flushbufs /dev/qdata
}

# node_return KIND NODE ASKED: bring a repaired node back, as its administrator would.
node_return() {
	standby_set "$2" "$3" on && data_mount "$2" || return
	[[ $1 != *conf && $1 != *classic ]] || node_exec "$2" ip route add default via "$ROUTER" dev eth0
	if has_cluster_conf; then node_join "$2"; else corosync_start "$2"; fi || return
	[ "$kind" != add ] || qdiskd_start "$2"
	pacemaker_start "$2"
	# shellcheck disable=SC2046	# a list of nodes
	patiently 180 pacemaker_online $(all_nodes) || return
	# An agent's probe may write to the data directory.
	pacemaker_is_idle && workload_join "$2" && standby_set "$2" "$3" off
}

cluster_recovers() {	# KIND
	local n
	for n in $(all_nodes); do
		[[ $faulty == *$n* && $n != "$serving" ]] || has_died "$n" || continue
		node_repair "$n" "$serving" && lun_release && node_return "$1" "$n" "$serving" || return
	done
	await 60 has_written_since "$(rig_now)" "$serving" && replicas_await "$serving" || return
	! has_disk || patiently 120 status_is "$serving" .safe true
}

fails_over_again() {	# KIND
	[[ -n $serving && $writes_lost != - ]] && cluster_recovers "$1" || return
	node_power_cut "$serving"
	await "$LIMIT_S" has_written_since "$(rig_now)" "$(others "$serving")"
}

second_failover() {	# KIND
	local lost_later=-
	! fails_over_again "$1" || lost_later=$(losses_count)
	echo "writes $writes_acknowledged $writes_lost $lost_later"
}
