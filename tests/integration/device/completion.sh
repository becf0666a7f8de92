#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the bash completion against the help texts of the built programs. Prints TAP.
#
# Environment: BUILD  directory of the built programs (default build/)
set -u
here=$(dirname "$(readlink -f "$0")")
build=$(readlink -f "${BUILD:-$here/../../../build}")
export LC_ALL=C QDISK_REBOOT=deny QDISK_LIBEXECDIR=$build PATH=$build:$PATH
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../../lib/rig/tap.sh"
# shellcheck source=qdiskd/packages/completion.bash
. "$here/../../../qdiskd/packages/completion.bash"

# offers EXPECTED PROGRAM WORD...: complete the last word with the function registered for PROGRAM.
offers() {
	local want=$1 COMP_WORDS=("${@:2}") COMP_CWORD=$(($# - 2)) COMPREPLY=()
	"$(complete -p "${2##*/}" | awk '{ print $(NF - 1) }')" "$2" "${COMP_WORDS[-1]}" || return 1
	[ "${COMPREPLY[*]}" = "$want" ] || { diag "offered '${COMPREPLY[*]}', wanted '$want'"; return 1; }
}

check completes_commands offers "remove-disk remove-node" qdisk-tool rem
check completes_after_a_path offers status "$build/qdisk-tool" stat
check completes_global_options offers "--help --version" qdisk-tool --
check completes_options_of_a_command offers --watch qdisk-tool status -v --wa
check completes_options_of_a_script offers --yes qdisk-tool add-disk --y
check completes_options_of_the_drill offers "--help --show --timeout --yes" qdisk-tool drill --
check omits_options_of_other_commands offers "" qdisk-tool reload --wa
check offers_nothing_for_an_unknown_command offers "" qdisk-tool nonsense -
check leaves_file_names_to_bash offers "" qdisk-tool test-disk ""
check completes_qdiskd offers --version qdiskd -f --v
check completes_mkqdisk offers "--candidates --dry-run --force --help --overwrite -L -c -d -f -l -y" mkqdisk -
tap_done
