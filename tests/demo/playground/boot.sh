#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# boot.sh [SECONDS]: start the cluster software on a node of the playground, after it has spent this time
# in its firmware. The faults that the user has not restored survive the boot.
D=$RIG_ST/$(hostname)

# Fencing turns a node on again, so a node without power waits here.
while [ -e "$D/failed.power" ]; do sleep 0.5; done
sleep "${1:-15}"
[ ! -e "$D/failed.router" ] || ip route replace blackhole "$RIG_NET.254/32"
until cman_tool join -P || cman_tool status; do sleep 2; done
exec "$RIG_DIR/node-service.sh" pacemakerd env PCMK_logfacility=none pacemakerd
