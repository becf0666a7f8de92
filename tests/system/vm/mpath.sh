#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016	# called by name; expanded by the shell of a machine
# mpath.sh: tests a Pacemaker cluster whose only fencing is the real fence_mpath, configured as
# qdisk-setup(7) describes. Each node reaches the data disk over two paths. See lab.inc and scsi.inc.
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/system/vm/lab.inc
. tests/system/vm/lab.inc
# shellcheck source=tests/system/vm/scsi.inc
. tests/system/vm/scsi.inc
DATA=/dev/mapper/mpatha

cluster_is_created_with_fence_mpath() {
	targets_start
	on_nodes 'printf "defaults {\nfind_multipaths yes\nuser_friendly_names yes\nreservation_key 0x%s\n}\n" \
			"$(uname -n | tr -d n)" > /etc/multipath.conf
		iscsi_login quorum 1; iscsi_login data 1; iscsi_login data 2
		systemctl start multipathd
		until [ "$(dmsetup status mpatha | grep -oE "[0-9]+:[0-9]+ A" | wc -l)" = 2 ]; do sleep 1; done'
	cluster_create "$(lun_path quorum)" "fence_mpath devices=$DATA key=1" "fence_mpath devices=$DATA key=2"
	shared_interface_is_found "$(lun_path quorum)"
	writer_create
}

preparation=(cluster_is_created_with_fence_mpath)
scenarios=(paused_master_cannot_write_after_takeover)
lab_main "$@"
