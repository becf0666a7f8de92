# shellcheck shell=sh
# SPDX-License-Identifier: BSD-3-Clause
# privileges.sh: skip the tests that need root, namespaces or loop devices where those are missing.
# "tests/lib/tools/root --if-possible" finds that out, and then sets TESTS_UNPRIVILEGED.

# The runner reports all tests that are skipped for this reason in one line.
NEEDS_PRIVILEGES="needs privileges"

is_privileged() { [ "$(id -u)" = 0 ] && [ -z "${TESTS_UNPRIVILEGED:-}" ]; }

# skip_all REASON...: skip the whole script. With TESTS_STRICT=1, the exit status reports a failure,
# because the longest suites run without tests/lib/tools/run.
skip_all() {
	echo "1..0 # SKIP $*"
	[ -z "${TESTS_STRICT:-}" ] || exit 1
	exit 0
}

# privileges_needed: without privileges, skip the whole script.
privileges_needed() { is_privileged || skip_all "$NEEDS_PRIVILEGES"; }
