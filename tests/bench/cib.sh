#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2119	# the defaults are wanted
# cib.sh: measure the CPU time and the memory that a large CIB costs. `make bench BENCH=cib` runs it.
#
#	cib.sh [REPORT]		print a section of the report; replace that section in the file REPORT
#
# Environment: RIG_BUILD  the directory of the programs under test (default build/)
RIG_LIMIT=${RIG_LIMIT:-1800}
export RIG_LIMIT LC_ALL=C
heading='## A large CIB'

# The measurement runs in the rig's namespaces, and the report is replaced outside.
if [ $# = 1 ]; then
	section=$("$0") || exit 1
	text=$(section=$section awk -v heading="$heading" '
		/^## / { skip = $0 == heading; if (skip) print ENVIRON["section"] "\n" }
		!skip' "$1") || exit 1
	printf '%s\n' "$text" > "$1"
	printf '%s\n' "$section"
	exit
fi

# shellcheck source=tests/integration/cluster/configuration/pair.inc
. "$(dirname "$0")/../integration/cluster/configuration/pair.inc"
cluster_enter "$@"
stored=/var/lib/pacemaker/cib/cib.xml

die() {
	echo "cib.sh: $*" >&2
	exit 1
}

# copies FIRST LAST: print the standard input for each of these numbers, which replaces @N@.
copies() {
	awk -v first="$1" -v last="$2" '{ text = text $0 "\n" }
		END { for (i = first; i <= last; i++) { copy = text; gsub(/@N@/, i, copy); printf "%s", copy } }'
}
guest() {
	primitive vm@N@ ocf:heartbeat:VirtualDomain config=/etc/libvirt/qemu/vm@N@.xml hypervisor=qemu:///system \
		migration_transport=ssh meta_allow-migrate=true meta_target-role=Started monitor=30
	echo "<rsc_location id='vm@N@-home' rsc='vm@N@' node='n1' score='50'/>"
}
device() {	# AGENT TARGET
	primitive power@N@ "stonith:$1" ip=192.0.2.1 "pcmk_host_list=$2" pcmk_delay_max=15s monitor=60
	echo "<fencing-level id='level@N@' target='$2' index='1' devices='power@N@'/>"
}

# resources GUESTS DEVICES: the first two devices fence the nodes, and the others guests.
resources() {
	guest | copies 1 "$1"
	device fence_ipmilan n@N@ | copies 1 2
	device fence_apc vm@N@ | copies 3 "$2"
}

# measure RUNS COMMAND...: print the mean CPU time and the peak memory as a cell of the table.
measure() {
	# shellcheck disable=SC2016	# expanded inside
	node_exec 1 env PATH="$RIG_DIR/cib_file:$RIG_BUILD:$PATH" CIB_file="$RIG_ST/cib.xml" \
		/usr/bin/time -f '%U %S %M' -o "$RIG_ST/time" sh -ec 'for i in $(seq "$0"); do "$@"; done' "$@" \
		< /dev/null > "$RIG_ST/output" 2>&1 || die "${*:2} has failed: $(tail -n 5 "$RIG_ST/output")"
	awk -v runs="$1" '{ printf " %.0f ms, %.0f MiB |", ($1 + $2) * 1000 / runs, $3 / 1024 }' "$RIG_ST/time"
}

# row GUESTS DEVICES
row() {
	resources "$1" "$2" | cib_write
	# Give the file the layout in which Pacemaker stores it.
	CIB_file=$RIG_ST/cib.xml cibadmin --query | node_exec 1 sh -c "cat > $stored"
	printf '| %s | %s | %s |' "$(node_exec 1 stat -c %s $stored | awk '{ printf "%.1f", $1 / 2 ^ 20 }')" "$1" "$2"
	measure 10 qdisk-setup-helper cib-has $stored configuration
	measure 1 cibadmin --query
	measure 1 qdisk-tool add-disk /dev/qlun --show
	[ "$(grep -c 'remove the fence delay' "$RIG_ST/output")" = "$2" ] || die "add-disk does not remove $2 delays"
	echo
}

{
	pair_rig_start && manager_is crm && pair_starts
} >&2 || die "the cluster does not start"
cat << END
$heading

Each cell has the CPU time of a command and its children, user and system together, and the resident memory
of its largest process. GNU time measures both, over ten runs of the reader and one run of the others.
\`make bench BENCH=cib\` repeats the measurement.
Each guest has a location constraint, and each fence device a delay and a fencing level.

The reader is the code that qdiskd's helper and every tool use, run through qdisk-setup-helper.
Corosync runs on two nodes. Pacemaker's tools work on a file, and \`cibadmin --query\` is there for comparison.

| CIB, MiB | Guests | Devices | Reader | cibadmin --query | add-disk --show |
|---|---|---|---|---|---|
END
row 96 5
row 300 16
row 960 48
row 9600 480
row 0 4096
echo
echo "Measured on $(date +%F) with $(pacemakerd --version | head -n 1) and libxml2 $(pkg-config --modversion libxml-2.0)"
echo "($(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1), $(nproc) CPUs, load average $(cut -d ' ' -f 2 /proc/loadavg))."
