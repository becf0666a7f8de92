#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# soak.sh [--fresh SECONDS] [CAMPAIGN...]: run the simulator's campaigns, by default all. The output is TAP.
#
# Normally the seeds are fixed, so a commit always gets the same verdict, and soak.txt says what a campaign
# may find. With --fresh, the campaigns share SECONDS equally and draw new seeds. They then only report a
# violation of availability, and fail for any other.
#
# Environment: BUILD  the build directory (default build/)
set -u
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh

declare -A options=(
	[real]='--seeds 1-100000 --kind real'
	[slow]='--seeds 1-10000 --kind real --slow-agents'
	[default]='--seeds 1-10000'
	[adversary]='--seeds 1-10000 --adversary'
	[tasks]='--seeds 1-10000 --kind tasks'
	[outage]='--seeds 1-10000 --kind outage'
	[pair]='--seeds 10001-20000 --kind outage --nodes 2'
	[interference]='--seeds 1-10000 --kind interference'
	[cache]='--seeds 1-10000 --kind cache'
	[boot]='--seeds 1-10000 --kind boot'
)

simulate() { "${BUILD:-build}/tests/sim" "$@" --keep-going --jobs "$(nproc)"; }

fixed_seeds_pass() {
	# shellcheck disable=SC2086	# a list of options
	simulate ${options[$1]:?is not a campaign} |
		awk -v campaign="$1" -f tests/sim/soak.awk tests/sim/soak.txt -
}

# fresh_seeds_pass CAMPAIGN SECONDS: the campaign's first two words, which give its seeds, are replaced.
fresh_seeds_pass() {
	local words
	read -ra words <<<"${options[$1]:?is not a campaign}"
	words=(--seeds fresh --seconds "$2" "${words[@]:2}")
	diag "campaign $1: ${words[*]}"
	simulate "${words[@]}" | awk -f tests/sim/soak_fresh.awk qdiskd/doc/proof.txt -
}

seconds=
if [ "${1:-}" = --fresh ]; then
	[[ ${2:-} =~ ^[1-9][0-9]*$ ]] || { echo "usage: $0 [--fresh SECONDS] [CAMPAIGN...]" >&2; exit 2; }
	seconds=$2
	shift 2
fi
# shellcheck disable=SC2046	# a list of names
[ $# != 0 ] || set -- $(printf '%s\n' "${!options[@]}" | sort)
for name; do
	if [ "$seconds" ]; then
		# The share is rounded up, because 0 would mean no limit.
		check "fresh_campaign_$name" fresh_seeds_pass "$name" $(((seconds + $# - 1) / $#))
	else
		check "campaign_$name" fixed_seeds_pass "$name"
	fi
done
tap_done
