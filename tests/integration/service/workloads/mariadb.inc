# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# MariaDB as in qdisk-setup(7), with a replica that has received every commit but lags in applying them. The
# agent waits for the rest in the notification post-demote; a promotion without that loses them.
# shellcheck disable=SC2034	# variables of database.inc
WORKLOAD_NEEDS=mariadbd WORKLOAD_DATA=own RIG_DATA=/var/lib/mysql

# server_install NODE: leave a small, new database running, as the package does.
server_install() {
	printf '%s\n' '[mysqld]' tmpdir=/var/tmp innodb_{log_file_size=8M,buffer_pool_size=16M,use_native_aio=0} |
		file_install "$1" /etc/mysql/mariadb.conf.d/99-rig.cnf
	node_exec "$1" sh -ec 'rmdir /var/lib/mysql/lost+found; install -d -o mysql /run/mysqld; mariadb-install-db --user=mysql' > "$RIG_ST/n$1/install.out"
	service_start mariadbd "$1" mariadbd --user=mysql
	patiently 60 node_exec "$1" mariadb -e "CREATE TABLE test.writes (k TEXT);
		GRANT INSERT, SELECT ON test.* TO client@'%' IDENTIFIED BY 'secret'"
}

example_adapt() { sed 's/^systemctl disable --now mariadb$/mariadb-admin shutdown/'; }

workload_create() {
	local n
	for n in $(all_nodes); do server_install "$n"; done
	example_follow "MariaDB with a replica" "$1" mariadb.cnf mariadb.xml
}

sql() { client mariadb --no-defaults --skip-ssl -h "$1" -u client -psecret -N -e "$2" test; }
workload_write() { sql "$1" "INSERT INTO writes VALUES ('$2')"; }
workload_keys() { sql "$1" "SELECT k FROM writes"; }

workload_lag() { node_exec "$1" mariadb -e "STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = $2; START SLAVE"; }
