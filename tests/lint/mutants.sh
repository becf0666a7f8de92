#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# mutants.sh: check that every mutant still applies to the sources, and that its test exists. Prints TAP.
exec "$(dirname "$0")/../mutants/run.sh" --check
