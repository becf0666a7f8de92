#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# rotate.sh: run a part of one of the storage tests in $VM_SCRIPTS, for "make check-all". All of them
# together take too long; "make soak-vm" runs them.
#
# VM_SEED selects the script and, for a script that uses lab.inc, one of its scenarios.
set -eu
cd "$(dirname "$0")/../../.."
read -ra scripts <<<"${VM_SCRIPTS:?the storage tests, see tests/tests.mk}"
seed=${VM_SEED:?a number, see tests/tests.mk}
script=${scripts[seed % ${#scripts[@]}]}
set -o pipefail
VM_PICK=$((seed / ${#scripts[@]})) "$script" | sed -uE "s/^(not )?ok [0-9]+ - /&SEED=$seed ${script##*/}: /"
