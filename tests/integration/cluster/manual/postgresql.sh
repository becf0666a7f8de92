#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# postgresql.sh: follow "PostgreSQL on a shared disk" in qdisk-setup(7), on a pair with the settings
# that add-disk chooses. A client outside the cluster inserts rows while the cable of the active node
# is pulled. Every row whose commit the client has seen must be there after the failover.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/integration/cluster/page.inc
. "$(dirname "$0")/../page.inc"
pacemaker_needed mkfs.ext4 pg_ctlcluster
[ -x /usr/lib/ocf/resource.d/heartbeat/pgsql ] || skip_all "resource-agents is not installed"
cluster_enter "$@"
RIG_DATA=/var/lib/db # the mount point in the page
programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)

# The page has Debian 12's version of PostgreSQL. The nodes have no systemd, and so no server to stop.
page_adapt() {
	sed "s/192\.0\.2\./$RIG_NET./g; s|/usr/lib/postgresql/15/bin|$programs|
		s/^systemctl disable --now postgresql$/! pgrep -x postgres/" <<< "$1"
}

# ---- The client ----

# sql STATEMENT: run it at the service's address, and print the result.
sql() {
	in_switch env PGPASSWORD=secret PGCONNECT_TIMEOUT=2 timeout 5 \
		"$programs/psql" -XAtq -h "$RIG_NET.100" -U client -d postgres -c "$1" 2> "$RIG_ST/psql.err"
}

# Insert one row after another until the file "enough" exists, and record each acknowledged commit.
client_inserts() {
	local id=0
	until [ -e "$RIG_ST/enough" ]; do
		id=$((id + 1))
		if sql "INSERT INTO orders VALUES ($id)"; then echo $id >> "$RIG_ST/committed"; fi
		nap 0.1
	done
}
commits() { wc -l < "$RIG_ST/committed"; }
commits_reach() { [ "$(commits)" -ge "$1" ]; }

# ---- The scenarios ----

database_answers() { in_switch "$programs/pg_isready" -q -t 2 -h "$RIG_NET.100"; }

example_starts_a_database() {
	cluster_join 1 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	pacemaker_start 1 2
	await 120 pacemaker_online 1 2
	page_follow 1 qdisk-setup.7 "PostgreSQL on a shared disk"
	await 120 database_answers
	node_exec "$(resource_nodes db-server | tr -d n)" runuser -u postgres -- "$programs/psql" -Xq \
		-c "CREATE ROLE client LOGIN PASSWORD 'secret'" \
		-c "CREATE TABLE orders (id integer PRIMARY KEY)" -c "GRANT ALL ON orders TO client" 2>&1 | sed 's/^/# /'
	[ "$(sql 'SELECT count(*) FROM orders')" = 0 ]
}

committed_rows_survive_a_pulled_cable() {
	local old new client before
	old=$(resource_nodes db-server | tr -d n)
	new=$(others "$old")
	: > "$RIG_ST/committed"
	client_inserts &
	client=$!
	await 60 commits_reach 20
	cable_down "$old"
	await 120 mounted_on "$new"
	before=$(commits)
	await 120 commits_reach $((before + 5))
	: > "$RIG_ST/enough"
	wait $client

	[ "$(fence_count "$old" "$since")" = 1 ]
	[ "$(fence_count "$new" "$since")" = 0 ]
	resource_runs db-server "$new"
	mounts_never_overlap "$since"
	node_exec "$new" grep -q 'automatic recovery in progress' /var/log/postgresql/db.log
	sql 'SELECT id FROM orders' > "$RIG_ST/stored"
	diag "$(commits) commits, $(wc -l < "$RIG_ST/stored") rows"
	refute grep -vxFf "$RIG_ST/stored" "$RIG_ST/committed"
}

scenario_reset() { : > "$RIG_ST/enough"; tap_done; exit 1; } # the second scenario continues the first

pair_boot() {
	local n
	cluster_start 2 votes=1 fence=none token=3000 default_times=1 data=256M label=alpha
	qdiskd_without_cluster_conf
	corosync_conf_only "label: alpha;outage_mode: 1"
	in_switch ip addr add "$RIG_NET.253/24" dev br0
	page_adapt "$(< "$PAGES/../qdiskd/packages/examples/postgresql.xml")" > "$RIG_ST/postgresql.xml"
	for n in 1 2; do
		node_exec $n sh -c 'mkdir -p /dev/mapper && ln -s ../qdata /dev/mapper/data'
		node_exec $n install -D -m 644 -t /usr/share/qdisk/examples "$RIG_ST/postgresql.xml"
	done
	fence_device monitor=60 | pacemaker_configure no-quorum-policy=freeze
}

scenarios=(example_starts_a_database committed_rows_survive_a_pulled_cable)
if long_or_skip "${scenarios[@]}"; then
	pair_boot
	for name in "${scenarios[@]}"; do scenario "$name"; done
fi
tap_done
