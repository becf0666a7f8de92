#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests running make as an ordinary user. Targets that need root must use sudo, and the built files
# must still belong to the user. Without sudo, a message must explain what to do. Needs root.
# Prints TAP.
set -u
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
privileges_needed
dir=$(mktemp -d) || exit 99
trap 'kill "$root"; rm -rf "$dir"' EXIT
user=61184 # a UID that no account uses
mkdir -p "$dir"/{bin,build/machines}
cp tests/lib/tools/{root,privileged} "$dir"
ln -s "$(command -v env)" "$(command -v id)" "$(command -v sh)" "$dir/bin"
mkfifo "$dir"/{asked,answer}
chown -R $user:$user "$dir"

# as_user PATH COMMAND...
as_user() { (cd "$dir" && setpriv --reuid $user --regid $user --clear-groups env -i PATH="$1" "${@:2}") > "$dir/output" 2>&1; }

no_sudo() { ! as_user "$dir/bin" ./root true && grep -qx 'this needs root: run it as root, or install sudo' "$dir/output"; }
check root_wrapper_explains_missing_sudo no_sudo

# A fake sudo that needs no password: it passes the command through a FIFO to a root process.
cat > "$dir/bin/sudo" <<'END'
#!/bin/bash
printf '%s\0' "$@" > asked
exit "$(cat answer)"
END
chmod 755 "$dir/bin/sudo"
cd "$dir" && while mapfile -d '' -t words < asked; do "${words[@]}"; echo $? > answer; done &
root=$!

with_sudo() {
	# shellcheck disable=SC2016	# the inner shell expands it
	as_user "$dir/bin:$PATH" ./root WORD='two words' sh -c '{ id -u; echo "$WORD"; } > build/new; : > build/machines/new; exit 7'
	[ $? = 7 ] && [ "$(cat "$dir/build/new")" = $'0\ntwo words' ]
}
check root_wrapper_runs_command_through_sudo with_sudo
owners() { [ "$(stat -c %u "$dir"/build/{new,machines/new} | xargs)" = "$user 0" ]; }
check root_wrapper_returns_built_files_to_user_except_machines owners

# falls_back REASON SCRIPT: if sudo consists of SCRIPT, the command runs as the user, for REASON.
falls_back() {
	printf '#!/bin/sh\n%s\n' "$2" > "$dir/bin/sudo"
	as_user "$dir/bin:$PATH" ./root --if-possible printenv TESTS_UNPRIVILEGED &&
		grep -qx "$1" "$dir/output"
}
check command_runs_as_user_if_sudo_refuses falls_back "sudo has not granted root" 'exit 1'
# shellcheck disable=SC2016	# the inner shell expands it
check command_runs_as_user_if_root_lacks_privileges \
	falls_back "no namespaces" '[ "$1" = true ] || { echo no namespaces; exit 1; }'

targets() {
	{ env -u MAKEFLAGS make -n demo check; for suite in device cluster; do env -u MAKEFLAGS make -n check TESTS=$suite; done; } 2> /dev/null |
		grep -E 'tests/(lib/tools/run|demo/demo.sh)' > "$dir/lines"
	[ "$(grep -c '^tests/lib/tools/root ' "$dir/lines")" = 4 ] && ! grep -v '^tests/lib/tools/root ' "$dir/lines" | sed 's/^/# /' | grep .
}
check make_targets_that_need_root_use_root_wrapper targets
tap_done
