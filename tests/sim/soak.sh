#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# soak.sh [CAMPAIGN...]: run the simulator's campaigns, by default all. The seeds are fixed, so a commit
# always gets the same verdict. soak.txt says what a campaign may find. The output is TAP.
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

campaign_passes() {
	# shellcheck disable=SC2086	# a list of options
	"${BUILD:-build}/tests/sim" ${options[$1]:?is not a campaign} --keep-going --jobs "$(nproc)" |
		awk -v campaign="$1" -f tests/sim/soak.awk tests/sim/soak.txt -
}

# shellcheck disable=SC2046	# a list of names
[ $# != 0 ] || set -- $(printf '%s\n' "${!options[@]}" | sort)
for name; do check "campaign_$name" campaign_passes "$name"; done
tap_done
