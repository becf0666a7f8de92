# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# PostgreSQL with synchronous streaming replication.
# shellcheck disable=SC2034	# variables of database.inc
WORKLOAD_NEEDS=pg_ctlcluster WORKLOAD_DATA=own

# shellcheck source=tests/integration/service/postgresql.inc
. "$SERVICE_DIR/postgresql.inc"

workload_create() {
	local n
	for n in $(all_nodes); do
		node_exec "$n" chown postgres: "$RIG_DATA"
		# Debian 12's agent cannot start, because its Pacemaker misreads "crm_attribute -p -v -INFINITY".
		# shellcheck disable=SC2016	# expanded inside the node
		program_wrap "$n" crm_attribute '[ "$1 $2" != "-p -v" ] || { shift; set -- --promotion "$@"; }'
	done
	as_postgres "$1" initdb --auth=trust "$RIG_DATA/data" > "$RIG_ST/n$1/install.out"
	printf "host %s all $RIG_NET.0/24 trust\n" all replication | file_install "$1" "$RIG_DATA/data/pg_hba.conf" --append
	printf '%s\n' "listen_addresses = '*'" 'wal_sender_timeout = 5s' 'wal_receiver_timeout = 5s' 'wal_keep_size = 64MB' |
		file_install "$1" "$RIG_DATA/data/postgresql.conf" --append
	promotable_add ocf:heartbeat:pgsql pgctl="$PG_PROGRAMS/pg_ctl" psql="$PG_PROGRAMS/psql" pgdata="$RIG_DATA/data" \
		tmpdir="$RIG_DATA/tmp" socketdir=/var/run/postgresql logfile=/var/log/postgresql/db.log rep_mode=sync \
		node_list="$(seq -s ' ' -f n%g "$RIG_N")" master_ip="$WEB_ADDRESS" xlog_check_count=1
	table_create "$1"
}

# In the notification post-demote, the agent changes a node attribute, which aborts the transition. It is then
# a matter of milliseconds whether the notifications of the stop are still sent, with or without the disk.
workload_actions_settle() { ! grep -q _post_notify_demote "$1" || sed -i '/_notify_stop$/d' "$1"; }

# The agent refuses to start a former primary on its old data.
workload_join() {
	node_exec "$1" rm -rf "$RIG_DATA"/{data,tmp} &&
		as_postgres "$1" pg_basebackup --checkpoint=fast -h "$WEB_ADDRESS" -D "$RIG_DATA/data"
}
