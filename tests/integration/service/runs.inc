# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# runs.inc: run each case on a cluster without a quorum disk, and on each kind of cluster with one.
# The caller defines "result KIND CASE", which prints nothing unless that run has finished.
# shellcheck disable=SC2034	# variables of the callers

kinds=${SERVICE_KINDS:-add conf}

# kinds_of CASE: print the kinds of cluster with a quorum disk on which the case runs.
kinds_of() { if [[ $1 =~ :(add|conf|classic)$ ]]; then echo "${BASH_REMATCH[1]}"; else echo "$kinds"; fi; }

# control_of KIND: print the kind of cluster that has the same timeouts, but no quorum disk.
control_of() { if [ "$1" = add ]; then echo none; else echo "none-$1"; fi; }

pick() { picked=${*:RANDOM % $# + 1:1}; }

# On exit, remove the temporary results, unless the script has failed or asks for a rerun.
results_dispose() {
	local status=$? kept
	if [ $status != 0 ]; then
		kept=$(mktemp -d "${RIG_FAILED:-/tmp}/qdisk-failed.service.XXXXXX") || return
		chmod 755 "$kept"
		cp "$results"/* "$kept"
		diag "the logs are in $kept"
	fi
	rm -rf "$results"
}

# Skip the script if it cannot run here, and otherwise create the directory $results.
runs_prepare() {
	local tool
	privileges_needed
	for tool in pacemakerd fence_ipmilan ipmi_sim ipmitool busybox nft; do
		command -v $tool > /dev/null || skip_all "$tool is not installed"
	done
	results=${SERVICE_RESULTS:-$(mktemp -d)}
	[ -n "${SERVICE_RESULTS:-}" ] || trap results_dispose EXIT
	mkdir -p "$results"
}

# controls_directory: print where the runs without a quorum disk are cached. Our programs have no part in
# them, so only a change of the tests or of the installed packages makes them stale.
controls_directory() {
	local tests
	tests=$(dirname "${BASH_SOURCE[0]}")/../..
	echo "$SERVICE_CONTROLS/$({
		find "$tests"/{integration/service,lib/rig,../qdiskd/packages/examples} -type f ! -name '*.txt' | sort | xargs cat
		cat "$tests"/{demo/nodes.inc,integration/cluster/{cluster.sh,page.inc},../man/qdisk-setup.7}
		dpkg-query -W 2> /dev/null || rpm -qa
	} | sha256sum | cut -c 1-16)"
}

# controls_copy FROM TO [TEST...]: copy the finished runs without a quorum disk that pass these tests of find.
controls_copy() {
	mkdir -p "$1" "$2"
	find "$1" -name '*.none*.log' "${@:3}" -exec grep -q '^result ' {} \; -exec cp -t "$2" {} +
}

# run_missing SCRIPT CASE...
run_missing() {
	local case kind run cache=
	[ -z "${SERVICE_CONTROLS:-}" ] || { cache=$(controls_directory) && controls_copy "$cache" "$results"; }
	touch "$results/begun" # an earlier run's controls may be stale
	# shellcheck disable=SC2016	# expanded by the inner shell
	for case in "${@:2}"; do
		for kind in $(kinds_of "$case"); do
			for run in "$(control_of "$kind")" "$kind"; do
				[ -n "$(result "$run" "$case")" ] || echo "$run $case"
			done
		done
	done | xargs -r -P "${SERVICE_JOBS:-4}" -L 1 \
		sh -c '"$0" "$2" "$3" > "$1/$3.$2.log" 2>&1; :' "$1" "$results"
	[ -z "$cache" ] || controls_copy "$results" "$cache" -newer "$results/begun"
}

# both_have_results KIND CASE: if not, print the end of the log that has none.
both_have_results() {
	local kind
	for kind in "$1" "$(control_of "$1")"; do
		[ -z "$(result "$kind" "$2")" ] || continue
		tail -n 60 "$results/$2.$kind.log" | sed 's/^/# /'
		diag "the run on the cluster '$kind' has no result"
		return 1
	done
}
