# shellcheck shell=sh
# SPDX-License-Identifier: BSD-3-Clause
# privileges.sh: skip the tests that need root, namespaces or loop devices where those are missing.
# "tests/lib/tools/root --if-possible" finds that out, and then sets TESTS_UNPRIVILEGED.

# The runner reports all tests that are skipped for this reason in one line.
NEEDS_PRIVILEGES="needs privileges"

is_privileged() { [ "$(id -u)" = 0 ] && [ -z "${TESTS_UNPRIVILEGED:-}" ]; }

# privileges_needed: without privileges, skip the whole script.
privileges_needed() {
	! is_privileged || return 0
	echo "1..0 # SKIP $NEEDS_PRIVILEGES"
	exit 0
}
