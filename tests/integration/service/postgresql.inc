# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# postgresql.inc: the table and the client of the two workloads with PostgreSQL.

PG_PROGRAMS=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)

as_postgres() { node_exec "$1" runuser -u postgres -- "$PG_PROGRAMS/$2" "${@:3}"; }	# NODE PROGRAM ARGUMENT...

# table_create NODE: wait until the database answers at its address, and prepare it for the client.
table_create() {
	patiently 180 client "$PG_PROGRAMS/pg_isready" -h "$WEB_ADDRESS"
	as_postgres "$1" psql -Xq -c "CREATE ROLE client LOGIN PASSWORD 'secret'" \
		-c "CREATE TABLE writes (key text)" -c "GRANT ALL ON writes TO client"
}

sql() { PGPASSWORD=secret client "$PG_PROGRAMS/psql" -XAtq "host=$1 user=client dbname=postgres sslmode=disable" -c "$2"; }
workload_write() { sql "$1" "INSERT INTO writes VALUES ('$2')"; }
workload_keys() { sql "$1" "SELECT key FROM writes"; }
