#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# even_split.sh: when four nodes split 2:2, only one side is reset, although each fencing outlasts the
# winner's turn. The case has no-quorum-policy=freeze, with which that turn is shortest. TAP.
SERVICE_JOBS=1 exec "$(dirname "$0")/service.sh" split_frozen:3:1:4:late
