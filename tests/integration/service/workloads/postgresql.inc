# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# PostgreSQL on ext4 on a shared LUN, as in qdisk-setup(7).
# shellcheck disable=SC2034	# variables of database.inc
WORKLOAD_NEEDS=pg_ctlcluster WORKLOAD_DATA=shared

# shellcheck source=tests/integration/service/postgresql.inc
. "$SERVICE_DIR/postgresql.inc"

# The page has Debian 12's version of PostgreSQL. The nodes have no systemd, and so no server to stop.
example_adapt() { sed "s|/usr/lib/postgresql/15/bin|$PG_PROGRAMS|; s/^systemctl disable --now postgresql$/! pgrep -x postgres/"; }

workload_create() {
	local n
	for n in $(all_nodes); do workload_join "$n"; done
	example_follow "PostgreSQL on a shared disk" "$1" postgresql.xml
	table_create "$1"
}

workload_join() { node_exec "$1" sh -c 'mkdir -p /dev/mapper && ln -sf ../qdata /dev/mapper/data'; }
