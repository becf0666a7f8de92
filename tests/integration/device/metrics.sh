#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Checks that Prometheus accepts the output of "qdisk-tool metrics", and that the supplied alert
# rules and dashboard find their series in it. Prints TAP.
#
# A real Prometheus scrapes four targets in a private network namespace: "well" is healthy, "ill"
# has nearly every problem, "doomed" has a running timeout, a false success and no quorum, and "down"
# has no daemon.
#
# Environment: BUILD  directory of the built programs (default build/)
set -u
shopt -s lastpipe
export LC_ALL=C QDISK_REBOOT=deny
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../../lib/rig/tap.sh"
top=$here/../../..
build=$(readlink -f "${BUILD:-$top/build}")
given=$top/qdiskd/packages/metrics
port=9100
for program in prometheus promtool jq socat; do
	command -v $program > /dev/null || skip_all "$program is not installed"
done
[ -n "${METRICS_APART:-}" ] || {
	unshare --net true 2> /dev/null || skip_all "needs a network of its own"
	METRICS_APART=1 exec unshare --net --pid --fork --mount-proc --kill-child \
		"$here/../../lib/rig/no-sysrq.sh" "$0" # all processes end with the PID namespace
}
ip link set lo up
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT

# wait_for SECONDS COMMAND...
wait_for() {
	local end=$((SECONDS + $1))
	shift
	until "$@" > /dev/null 2>&1; do
		[ $SECONDS -lt $end ] || return 1
		sleep 0.2
	done
}

tool() { timeout 10 "$build/qdisk-tool" metrics --socket "$dir/$1/sock" "${@:2}" 2> "$dir/output"; }

# A minimal exporter: it answers each HTTP request with the current metrics.
cat > "$dir/answer" << 'END'
#!/bin/sh
while read -r line && [ "${#line}" -gt 1 ]; do :; done
printf 'HTTP/1.0 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\n\r\n'
"$1" metrics --socket "$2/sock" 2> /dev/null
[ "${2##*/}" != down ] || echo 'node_textfile_mtime_seconds{file="/a/qdisk.prom"} 1'
END
chmod 755 "$dir/answer"
for state in well ill doomed down; do
	mkdir "$dir/$state"
	[ $state = down ] || "$build/tests/device/status_daemon" "$dir/$state/sock" $state &
	socat "TCP-LISTEN:$port,fork,reuseaddr,bind=127.0.0.1" "EXEC:$dir/answer $build/qdisk-tool $dir/$state" &
	echo "  - targets: ['127.0.0.1:$port']
    labels: {instance: $state}"
	port=$((port + 1))
done > "$dir/targets.yml"

format_is_good() {
	wait_for 10 tool "$1"
	tool "$1" > "$dir/metrics" || [ "$1" = down ]
	promtool check metrics < "$dir/metrics" 2>&1 | sed 's/^/# /' | tee "$dir/wrong"
	[ -s "$dir/metrics" ] && [ ! -s "$dir/wrong" ]
}
series() { grep -v '^#' "$1" | sed 's/ [^ ]*$//'; }
series_stay_the_same() {
	tool ill > "$dir/one"
	tool ill > "$dir/two"
	! cmp -s "$dir/one" "$dir/two" && diff <(series "$dir/one") <(series "$dir/two")
}
file_is_whole_and_readable() {
	tool well --textfile "$dir/qdisk.prom" && grep -q '^ha_cluster_qdisk_up 1$' "$dir/qdisk.prom" &&
		[ "$(stat -c %a "$dir/qdisk.prom")" = 644 ] &&
		tool down --textfile "$dir/qdisk.prom" && [ ! -s "$dir/output" ] &&
		grep -q '^ha_cluster_qdisk_up 0$' "$dir/qdisk.prom" &&
		[ "$(echo "$dir"/qdisk.prom*)" = "$dir/qdisk.prom" ]
}
full_disk_leaves_the_old_file() {
	mkdir "$dir/full" && mount -t tmpfs -o size=4k none "$dir/full" && echo old > "$dir/full/qdisk.prom"
	! tool well --textfile "$dir/full/qdisk.prom" && grep -q "No space left" "$dir/output" &&
		[ "$(cat "$dir/full/qdisk.prom")" = old ] && [ "$(ls "$dir/full")" = qdisk.prom ]
	local rc=$?
	umount "$dir/full"
	return $rc
}
wrong_folder_is_told() { ! tool well --textfile /nonexistent/a && grep -q "/nonexistent/a: No such file" "$dir/output"; }

for state in well ill doomed down; do check metrics_of_${state}_are_as_promtool_wants_them format_is_good $state; done
check series_are_the_same_at_each_scrape series_stay_the_same
check textfile_is_complete_and_world_readable file_is_whole_and_readable
check old_textfile_is_kept_when_file_system_is_full full_disk_leaves_the_old_file
check textfile_in_missing_directory_is_reported wrong_folder_is_told
rules_are_good() { promtool check rules "$given/qdisk.rules.yml" > "$dir/rules" 2>&1 || { sed 's/^/# /' "$dir/rules"; return 1; }; }
check alert_rules_pass_promtool_check rules_are_good

# ---- Tests with a running Prometheus ----

{
	echo 'global: {scrape_interval: 1s, evaluation_interval: 1s}'
	echo 'scrape_configs:'
	echo '- job_name: qdisk'
	echo '  static_configs:'
	cat "$dir/targets.yml"
} > "$dir/prometheus.yml"
prometheus --config.file="$dir/prometheus.yml" --storage.tsdb.path="$dir/data" \
	--web.listen-address=127.0.0.1:9090 > "$dir/prometheus.log" 2>&1 &

query() { promtool query instant -o json http://127.0.0.1:9090 "$1"; }
found() { query "$1" | jq -e 'length > 0' > /dev/null; }
scraped() { query 'min(count_over_time(ha_cluster_qdisk_up[1m])) >= 4' | jq -e 'length > 0'; }
check prometheus_scrapes_the_metrics wait_for 60 scraped

# finds EXPRESSION: the query must return at least one series.
finds() { wait_for 10 found "$1" || { diag "nothing: $1"; return 1; }; }
quiet() { [ "$(query "$1" | jq '[.[] | select(.metric.instance == "well")] | length')" = 0 ]; }
quiet_if_well() { wait_for 10 quiet "$1" || { diag "$1"; return 1; }; }	# on a busy machine a scrape may have failed

# Write one line "NAME EXPRESSION" per alert, joining the lines of a folded expression.
awk '
	/- alert:/ { name = $3 }
	/^ *expr: >$/ { folded = 1; text = ""; next }
	/^ *expr:/ { sub(/^ *expr: /, ""); print name, $0; next }
	folded && /^ *(for|labels):/ { print name, text; folded = 0 }
	folded { sub(/^ */, " "); text = text $0 }' "$given/qdisk.rules.yml" > "$dir/alerts"
check alerts_are_found test "$(wc -l < "$dir/alerts")" = "$(grep -c 'alert:' "$given/qdisk.rules.yml")"
while read -r name expression; do
	check "alert_${name}_fires_where_it_should" finds "$expression"
	check "alert_${name}_is_silent_where_all_is_well" quiet_if_well "$expression"
done < "$dir/alerts"
jq -r '.panels[] | .title as $t | .targets[].expr | "\($t | gsub("[^A-Za-z]+"; "_")) \(.)"' "$given/qdisk-board.json" > "$dir/panels"
check panels_are_found test -s "$dir/panels"
while read -r name expression; do
	check "panel_${name}_has_data" finds "$expression"
done < "$dir/panels"
tap_done
