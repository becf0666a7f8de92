#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the options, messages and exit status of ccs_config_validate. Its results for the files in
# tests/unit/data/clusterconf are covered by tests/unit/cman/test_ccs_schema.c.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/qdisk-validate.XXXXXX") || exit 1
trap clean_up EXIT
: > "$tmp/why"
good=$PWD/../../unit/data/corosync_conf/guide.xml

# says STATUS TEXT ARG...: expect this exit status and, unless TEXT is empty, TEXT as a whole line.
says() {
	local want=$1 text=$2 rc=0
	shift 2
	# shellcheck disable=SC2086	# a list of words
	timeout 20 ${LIBCMAN_UNDER:-} "$BUILD/ccs_config_validate" "$@" > "$tmp/out" 2>&1 || rc=$?
	cat "$tmp/out"
	[ $rc = "$want" ] || because "exit status $rc, wanted $want" || return 1
	[ -z "$text" ] || grep -qxF -- "$text" "$tmp/out" || because "does not say: $text"
}
silent_when_valid() { says 0 '' -q -f "$good" && [ ! -s "$tmp/out" ]; }

# Every error must be reported on its own line, not only the first.
all_are_told() {
	sed 's/interval="[^"]*"/interval="x"/; s/timeout="1"/timeout="x"/' ../../unit/data/clusterconf/good-all-of-quorumd.xml > "$tmp/worst.conf"
	says 3 'Configuration fails to validate' -f "$tmp/worst.conf" &&
		grep -q '^tempfile:[0-9]*: Relax-NG validity error : <quorumd> interval="x"' "$tmp/out" &&
		grep -q '^tempfile:[0-9]*: Relax-NG validity error : <heuristic> timeout="x"' "$tmp/out"
}
version_0() { sed 's/config_version="5"/config_version="0"/' "$good" > "$tmp/0.conf"; says 253 '' -R 1 -f "$tmp/0.conf"; }

misspelled() {
	sed 's|</cluster>|<fencing/>&|' "$good" > "$tmp/typo.conf"
	says 0 '' -q -f "$tmp/typo.conf" && grep -q '^Warning: .*typo.conf:[0-9]*: <fencing> inside <cluster>' "$tmp/out"
}
with_alias() {
	sed 's/<cluster /&alias="a" /' "$good" > "$tmp/named.conf"
	says 0 '' -v -f "$tmp/named.conf" && ! grep -q alias "$tmp/out"
}

plan 20
check ccs_validate_warns_of_a_misspelled_element_even_if_quiet misspelled
check ccs_validate_accepts_an_alias_silently with_alias
check ccs_validate_accepts_valid_file says 0 'Configuration validates' -f "$good"
check ccs_validate_accepts_valid_file_with_load_option says 0 'Configuration validates' -l "$good"
check ccs_validate_quiet_prints_nothing_for_valid_file silent_when_valid
check ccs_validate_verbose_lists_ignored_attributes says 0 \
	"../../unit/data/clusterconf/good-others-are-passed-over.xml:3: <clusternodes> note=\"***\" is unknown and is ignored" \
	-v -f ../../unit/data/clusterconf/good-others-are-passed-over.xml
check ccs_validate_exits_1_for_missing_file says 1 'Configuration fails to validate' -f /nonexistent
check ccs_validate_exits_1_for_truncated_file says 1 'Configuration fails to validate' -f ../../unit/data/clusterconf/torn-end.xml
check ccs_validate_exits_3_with_line_of_invalid_value says 3 \
	'tempfile:2: Relax-NG validity error : <totem> token="10" is invalid; expected: a whole number from 30 to 3600000' \
	-f ../../unit/data/clusterconf/bad-token.xml
check ccs_validate_exits_3_with_line_of_duplicate_node_id says 3 \
	'tempfile:3: Relax-NG validity error : <clusternode> nodeid="1" is already used by a in line 2; choose a unique ID' \
	-f ../../unit/data/clusterconf/worse-nodeid-twice.xml
check ccs_validate_exits_3_for_doctype says 3 'Configuration fails to validate' -f ../../unit/data/clusterconf/worse-entity.xml
check ccs_validate_accepts_newer_version says 0 'Configuration validates' -R 4 -f "$good"
check ccs_validate_exits_254_for_same_version says 254 'Error: Configuration version is older than running config!' -R 5 -f "$good"
check ccs_validate_exits_253_for_version_0 version_0
check ccs_validate_exits_255_for_verbose_with_quiet says 255 '' -v -q -f "$good"
check ccs_validate_exits_255_for_two_input_files says 255 '' -f "$good" -l "$good"
check ccs_validate_exits_255_for_running_configuration says 255 '' -r
check ccs_validate_exits_255_for_unknown_option says 255 '' -x
check version_is_shown says 0 '' -V
check ccs_validate_reports_every_error all_are_told
