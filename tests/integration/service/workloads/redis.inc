# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Redis with an asynchronous replica. Each server stores a write on its disk before it answers.
# shellcheck disable=SC2034	# variables of database.inc
WORKLOAD_NEEDS=redis-server WORKLOAD_DATA=own

workload_create() {
	local n
	for n in $(all_nodes); do
		node_exec "$n" install -d -o redis -g redis "$RIG_DATA/data"
		printf '%s\n' "dir $RIG_DATA/data" 'protected-mode no' 'appendonly yes' 'appendfsync always' \
			'repl-diskless-sync-delay 0' 'logfile /var/log/redis/db.log' | file_install "$n" /etc/redis/rig.conf
	done
	promotable_add ocf:heartbeat:redis config=/etc/redis/rig.conf
}

workload_write() { client redis-cli -e -h "$1" SADD writes "$2"; }
workload_keys() { client redis-cli -e -h "$1" SMEMBERS writes; }
