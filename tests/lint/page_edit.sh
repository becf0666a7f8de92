#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# page_edit.sh: check that page.inc applies the excerpts in manual pages as it documents. Prints TAP.
set -u
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/integration/cluster/page.inc
. tests/integration/cluster/page.inc
PAGES=$(mktemp -d) || exit 99
trap 'rm -rf "$PAGES"' EXIT
RIG_ST=$PAGES RIG_NET=10.0.0
page_exec() { "${@:2}"; }

# edit FILE EXCERPT: follow a page that has this excerpt. In all arguments, ";" separates lines.
edit() {
	tr ';' '\n' <<< "$1" > "$PAGES/file"
	tr ';' '\n' <<< ".Ss Task;# vi $PAGES/file;$2;.Ed" > "$PAGES/page"
	page_follow 1 page Task > /dev/null
}
# gives FILE EXCERPT RESULT
gives() { edit "$1" "$2" && [ "$(tr -d '\t' < "$PAGES/file" | paste -sd ';')" = "$3" ]; }
fails() { ! edit "$@" && grep -q '^page_edit: ' "$RIG_ST/typed"; }

nodes='node {;id: 1;};node {;id: 2;}'
check value_is_replaced_only_in_its_section gives 'a {;b {;k: 1;};  k: 1;}' ' a {;+ k: 2; }' 'a {;b {;k: 1;};  k: 2;}'
check missing_section_is_created gives 'a {;}' ' a {; b {;+ k: 2; }; }' 'a {;b {;k: 2;};}'
check setting_with_any_value_is_removed gives 'a {;k: 1;kk: 1;}' ' a {;- k: ...; }' 'a {;kk: 1;}'
check unmarked_setting_selects_the_section gives "$nodes" ' node {; id: 2;+ k: 192.0.2.1; }' 'node {;id: 1;};node {;id: 2;k: 10.0.0.1;}'
check section_is_added gives "$nodes" '+ node {;+ id: 3;+ }' "$nodes;node {;id: 3;}"
check section_is_removed gives "$nodes" '- node {;- id: 2;- ...;- }' 'node {;id: 1;}'
check text_is_replaced_and_added gives '<a k="1">;</a>' '- k="1";+ k="2";+ <b/>' '<a k="2">;<b/>;</a>'
check edit_without_effect_fails fails 'a {;k: 1;}' ' a {;+ k: 1; }'
check edit_with_missing_context_fails fails "$nodes" ' node {; id: 3;+ k: 1; }'
check edit_of_missing_text_fails fails '<a/>' '- <b/>;+ <c/>'
tap_done
