#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests that each command of qdisk-tool has its own --help, which lists the options that it accepts.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/qdisk-help.XXXXXX") || exit 1
trap clean_up EXIT
: > "$tmp/why"
table=../../../qdiskd/tools/tool/main.c
mapfile -t commands < <(sed -n 's/^\t{ "\([a-z-]*\)", .*/\1/p' $table)

# has_help COMMAND: the overview lists the command, and its help starts with its own usage line.
has_help() {
	"$BUILD/qdisk-tool" --help | grep -q "^  $1  " || because "the overview omits it" || return 1
	"$BUILD/qdisk-tool" "$1" --help > "$tmp/help" || because "--help fails" || return 1
	head -n 1 "$tmp/help" | grep -qiE "^usage: qdisk-tool $1( |\$)" || because "$(head -n 1 "$tmp/help")"
}
# Every command that is not a script accepts -s, so the table does not list that option.
helps_list_the_accepted_options() {
	local command accepted listed
	while read -r command accepted; do
		listed=$("$BUILD/qdisk-tool" "$command" -h | sed -n 's/^  -\([^s]\).*/\1/p' | sort)
		[ "$listed" = "$(grep -o . <<< "$accepted" | sort)" ] ||
			because "$command accepts '$accepted', but lists '$listed'" || return 1
	done < <(sed -n 's/^\t{ "\([a-z-]*\)", "\([A-Za-z]*\)".*/\1 \2/p' $table)
}
usage_error_names_the_help() {
	"$BUILD/qdisk-tool" reload --json 2> "$tmp/error"
	[ $? = 2 ] && grep -qF "qdisk-tool reload --help" "$tmp/error"
}

plan $((${#commands[@]} + 3))
check commands_are_found test ${#commands[@]} -gt 10
for command in "${commands[@]}"; do check "${command//-/_}_has_its_own_help" has_help "$command"; done
check helps_list_the_accepted_options helps_list_the_accepted_options
check usage_error_names_the_help_of_the_command usage_error_names_the_help
