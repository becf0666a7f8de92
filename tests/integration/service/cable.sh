#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cable.sh: the service survives when the master's network cable is pulled. This is the case of
# service.sh that 'make check' runs, on the cluster after 'qdisk-tool add-disk'. TAP.
SERVICE_KINDS=add exec "$(dirname "$0")/service.sh" cable:1:2:2:fast
