#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Check that the source directories form layers. Prints TAP.
#
# A file may include headers only from its own directory and from those that come earlier in the
# list below, so no two directories depend on each other. A third-party library's headers may be
# included only by the directories that list it.
#
# Within qdiskd/daemon, no modules may depend on each other in a cycle, whether by includes, by
# symbols or by using each other's state. See qdiskd/README, "The modules of the daemon". The files
# of qdiskd/core/protocol must not call each other in a cycle either, and both qdiskd/README and its
# internal.h must list them from the lowest layer to the highest.
#
# Environment: BUILD  the build directory (default build/); must be a release build
set -u
shopt -s lastpipe # run a check at the end of a pipe in this shell, so that it is counted
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
objects=$(readlink -f "${BUILD:-build}")/obj
toy=$(mktemp -d) || exit 99
trap 'rm -rf "$toy"' EXIT

# Each line is: DIRECTORY KIND LIBRARIES
#   pure       no system calls, clock, heap memory, or writable static variables
#   stateless  no writable static variables; all state is in objects that the caller passes in
#   program    no restrictions
list='
include                 pure
qdiskd/core/format      pure       zlib.h
qdiskd/core/guard       pure
qdiskd/core/protocol    pure
qdiskd/core/params      pure
qdiskd/core/check       pure
qdiskd/core/engine      pure
qdiskd/io/system        program    qb
qdiskd/io/disk          stateless  libaio.h blkid
qdiskd/io/config        program    libxml
qdiskd/io/corosync      stateless  corosync
qdiskd/io/pacemaker     stateless  crm glib.h libxml
qdiskd/io/fence         stateless
qdiskd/daemon/status    stateless
qdiskd/daemon           program
qdiskd/tools/client     program    json-c
qdiskd/tools/incident   program
qdiskd/tools/agents     program
qdiskd/tools/tool       program
qdiskd/tools/change     program    corosync libxml
qdiskd/tools/redact     program    libxml
mkqdisk                 program
cman-shim/libcman       program    corosync
cman-shim/cman_tool     program    zlib.h
cman-shim/ccs           program
cman-shim               program
'

# The headers and library functions that pure directories may use.
pure_headers=' assert.h endian.h stdarg.h stdbool.h stddef.h stdint.h stdio.h string.h syslog.h zlib.h '
pure_calls='^(snprintf|crc32_z|(mem|str)[a-z]*|__(mem|str|snprintf|vsnprintf)[a-z]*_chk|__stack_chk_fail|__assert_fail|_GLOBAL_OFFSET_TABLE_)$'
impure_calls='^(mem(align|fd_create|frob)|str(n?dup|tok|error|signal|fry))$'

# The headers of third-party libraries. Any other <header> is a system header.
libraries='^(libaio[.]h|glib[.]h|zlib[.]h|(qb|blkid|libxml|corosync|crm|json-c)/)'

# The modules of the daemon that receive only their own state, and must not see struct daemon.
leaf_modules='clock eventlog instance_lock log_backoff process reboot_policy reply status_thread'

# objects_of KIND...: print the object file of each source file in the directories of these kinds.
objects_of() {
	awk -v kinds=" $* " 'index(kinds, " " $2 " ") { print $1 }' <<<"$list" | while read -r folder; do
		find "$folder" -maxdepth 1 -name '*.c'
	done | sed "s|^|$objects/|; s|c$|o|"
}

# includes_of: print "FILE DIRECTORY HEADER" for each #include "HEADER", with the header's path
# relative to the top of the tree.
includes_of() {
	local file name dir
	grep -roE --include='*.[ch]' '^[ 	]*#[ 	]*include "[^"]+' include qdiskd mkqdisk cman-shim |
		sed 's/:.*"/ /' | while read -r file name; do
		for dir in "${file%/*}" include qdiskd cman-shim .; do
			[ -f "$dir/$name" ] && break
		done
		echo "$file ${file%/*} $dir/$name"
	done
}

# Print each include of a header from a directory that is later in the list, or is not listed.
wrong_includes() {
	includes_of | awk -v list="$list" '
		BEGIN { n = split(list, line, "\n"); for (i = 1; i <= n; i++) { split(line[i], f, " "); at[f[1]] = i } }
		{ to = $3; sub("^\\./", "", to); sub("/[^/]*$", "", to) }
		!at[$2] { print $1 ": its folder is not in the list of layers.sh"; next }
		!at[to] { print $1 " includes " $3 ", which is in no folder of the list"; next }
		at[to] > at[$2] { print $1 " includes " $3 ", but " to " stands on " $2 }'
}

# Print each include of a library that the directory does not list, and each include of an impure
# header in a pure directory.
wrong_libraries() {
	# libcman.h is exempt, because it must stay as CMAN's programs know it.
	grep -roE --include='*.[ch]' --exclude=libcman.h '^[ 	]*#[ 	]*include <[^>]+' include qdiskd mkqdisk cman-shim | sed 's/:.*</ /' |
		awk -v list="$list" -v libraries="$libraries" -v pure="$pure_headers" '
		BEGIN { n = split(list, line, "\n"); for (i = 1; i <= n; i++) { split(line[i], f, " ")
			kind[f[1]] = f[2]; sub(/^[^ ]* *[^ ]* */, "", line[i]); owns[f[1]] = " " line[i] " " } }
		{ folder = $1; sub("/[^/]*$", "", folder); library = $2; sub("/.*", "", library) }
		$2 ~ libraries && !index(owns[folder], " " library " ") { print $1 " includes <" $2 ">, which is not for " folder; next }
		kind[folder] == "pure" && !index(pure, " " $2 " ") { print $1 " includes <" $2 ">, and " folder " is pure" }'
}

# Print each line outside qdiskd/io/pacemaker that runs one of Pacemaker's tools. A message may still
# name one, inside a sentence. The resource agent in heuristics/ is run by Pacemaker itself.
pacemaker_calls() {
	local tools='(stonith_admin|cibadmin|crm_(attribute|diff|mon|node|resource|verify))'
	grep -rnE --include='*.[ch]' --exclude-dir=pacemaker "\"$tools\"" qdiskd mkqdisk cman-shim |
		grep -vE '^qdiskd/io/system/time_limit.c:[0-9]+:\s\{ "[a-z_]+", NULL, [0-9]+, [a-z]+ \},$'
	grep -rnE --include='qdisk-*' --exclude-dir=pacemaker "^[^#\"']*\\b$tools " qdiskd
}

# Print each line of the scripts that change a cluster that is wider than 100 columns.
wide_script_lines() {
	local script
	for script in qdiskd/tools/change/qdisk-* qdiskd/io/pacemaker/qdisk-*; do
		expand "$script" | grep -HnE --label="$script" '.{101}'
	done
}

# variables: print the nonempty writable sections of the object files named on standard input.
# .data.rel.ro is exempt, because it is read-only at run time.
variables() {
	xargs size -A | awk '/ *:$|:$/ { object = $1 }
		$1 ~ /^\.(data|bss|tdata|tbss)(\.|$)/ && $1 !~ /^\.data\.rel\.ro/ && $2 > 0 { print object " has " $2 " bytes of " $1 }'
}

# calls: print the functions that the object files named on standard input call, and that pure code
# must not call.
calls() {
	xargs nm 2>/dev/null | awk -v allowed="$pure_calls" -v impure="$impure_calls" '
		NF == 2 && $1 == "U" { wanted[$2] = 1 }
		NF == 3 && $2 ~ /^[TRDBVW]$/ { defined[$3] = 1 }
		END { for (s in wanted) if (!(s in defined) && (s !~ allowed || s ~ impure)) print s " is called" }'
}

# dependencies: read the names of object files, and print "OBJECT OBJECT SYMBOL" for each symbol that
# the first takes from the second.
dependencies() {
	xargs nm -Ag | awk '
		{ file = $1; sub(/:[^:]*$/, "", file) }
		$(NF - 1) == "U" { wanted[file " " $NF]; next }
		$(NF - 1) ~ /^[TRDB]$/ { owner[$NF] = file }
		END { for (w in wanted) { split(w, f, " "); if (f[2] in owner) print f[1], owner[f[2]], f[2] } }'
}

# upward_calls LAYER...: read dependencies, and print those on a later layer. A layer is a directory
# or an object file, given by the end of its path.
upward_calls() {
	awk -v layers="$*" '
		function layer_of(file,    dir, i) {
			dir = file; sub("/[^/]*$", "", dir)
			for (i = 1; i <= n; i++) if (file ~ "/" layer[i] "$" || dir ~ "/" layer[i] "$") return i
		}
		BEGIN { n = split(layers, layer, " ") }
		{ from = layer_of($1); to = layer_of($2) }
		from && to > from { print layer[from] " uses " $3 " of " layer[to] ", which is a higher layer" }'
}

# Print the files of the protocol in the order of qdiskd/README.
protocol_files() { sed -n '/^2\.3 /,/^3\. /s/^    \([a-z_]*\)  .*/\1/p' qdiskd/README; }

# wrong_protocol_order OBJECTS: print what contradicts the list of files in qdiskd/README.
wrong_protocol_order() {
	local sections
	sections=$(sed -n 's|^/\* ---- qdiskd/core/protocol/\(.*\)\.c .*|\1|p' qdiskd/core/protocol/internal.h)
	protocol_files | sort | comm -3 - <(basename -s .c qdiskd/core/protocol/*.c | sort) |
		sed 's/$/ is in only one of qdiskd\/README and qdiskd\/core\/protocol/'
	[ "$(protocol_files | grep -xF "$sections")" = "$sections" ] || echo "internal.h has another order than qdiskd/README"
	# shellcheck disable=SC2046 # a list of files
	protocol_files | sed "s|.*|$1/&.o|" | dependencies | upward_calls $(protocol_files | sed 's/$/.o/')
}

# ---- The modules of the daemon ----
#
# Each of the next three functions prints one line "FILE FILE" for each dependency of the first file
# on the second.

# daemon_includes: a source file's include of daemon.h is left out. That header includes the state
# of all modules, and daemon_state_uses finds the parts that the file really uses.
daemon_includes() {
	includes_of | awk '$2 == "qdiskd/daemon" && $3 ~ /^qdiskd\/daemon\/[^\/]*$/ &&
		!($1 ~ /\.c$/ && $3 == "qdiskd/daemon/daemon.h") { print $1, $3 }'
}

# symbol_uses OBJECTS SOURCES: examine the object files, in the directory OBJECTS, of the source
# files in the directory SOURCES.
symbol_uses() {
	basename -s .c "$2"/*.c | sed "s|.*|$1/&.o|" | dependencies | cut -d ' ' -f 1,2
}

# daemon_state_uses: a member of struct daemon belongs to the header that defines its type.
daemon_state_uses() {
	local type member header
	sed -n 's/^\tstruct \([a-z_]*\) \([a-z_]*\);.*/\1 \2/p' qdiskd/daemon/daemon.h | while read -r type member; do
		header=$(grep -l "^struct $type {" qdiskd/daemon/*.h) || continue
		grep -lE "(\<d|\<daemon \*\)[a-z]+\))->$member\>" qdiskd/daemon/*.c | sed "s|$| $header|"
	done
}

# cycles: read dependencies between files, and print the modules of each cycle on one line. A module
# is a source file and the header of the same name.
cycles() {
	sed -E 's|[^ ]*/||g; s/\.[cho]\>//g' | sort -u | tsort 2>&1 >/dev/null |
		awk '/loop/ { if (line) print line; line = "cycle:"; next } { line = line " " $NF } END { if (line) print line }'
}

# leaves_with_daemon: print the leaf modules that use struct daemon.
leaves_with_daemon() {
	local module
	for module in $leaf_modules; do
		grep -HE '\<struct daemon\>|"daemon\.h"' "qdiskd/daemon/$module".[ch] 2>&1
	done
}

# engine_writes: print each line outside the engine that assigns to a member of the engine, or that
# declares a writable pointer to one.
engine_writes() {
	local member='\<engine(\.|->)([][a-z_0-9.]|->| - )+'
	grep -rnE --include='*.[ch]' --exclude-dir=engine \
		-e "$member( ([-+*/|&^]|<<|>>)?=( |$)|\+\+|--)" -e "(\+\+|--)[a-z_>-]*$member" \
		-e "^\s*struct [a-z_]+ \*[a-z_]+ = &[a-z_>-]*$member" -e "\<mem(set|cpy|move)\(&?[a-z_>-]*$member" qdiskd
}

# nothing NAME: a test that passes if standard input is empty. Each input line describes a problem.
nothing() {
	local wrong
	mapfile -t wrong
	check "$1" test ${#wrong[@]} = 0
	[ ${#wrong[@]} = 0 ] || printf '# %s\n' "${wrong[@]}"
}

# found NAME PATTERN: a test that passes if the problems on standard input include PATTERN.
found() { check "$1" grep -q -- "$2"; }

top_level() {
	find . -mindepth 1 -maxdepth 1 ! -name '.*' ! -name build -printf '%f\n' | sort | tr '\n' ' '
}

check the_top_level_is_as_prescribed test "$(top_level)" = \
	'LICENSE Makefile README cman-shim heuristics include man mkqdisk qdiskd tests '
find tests -maxdepth 1 -type f ! -name tests.mk ! -name README | sed 's/$/ lies loose in tests/' | nothing every_test_has_a_folder
wrong_includes | nothing directories_include_only_lower_layers
wrong_libraries | nothing libraries_are_included_only_where_allowed

if objects_of pure | xargs nm 2>/dev/null | grep -qE ' U __(asan|ubsan|msan)_'; then
	skip pure_directories_call_only_pure_functions "the objects are instrumented"
else
	check pure_folders_are_built test -e "$objects/qdiskd/core/protocol/vote.o"
	objects_of pure | calls | nothing pure_directories_call_only_pure_functions
	# The listener is a program, and Pacemaker's library passes none of its data to its callbacks.
	objects_of pure stateless | grep -v /pacemaker/fencer_client.o | variables |
		nothing pure_and_stateless_folders_keep_no_variable
fi

pacemaker_calls | nothing only_one_directory_runs_pacemakers_tools
wide_script_lines | nothing scripts_that_change_a_cluster_fit_100_columns

links_libxml() { readelf -d "$objects/../$1" | grep "NEEDED.*libxml2"; }
check the_report_filter_links_libxml2 links_libxml qdisk-redact
links_libxml qdiskd 2>&1 | nothing the_daemon_does_not_link_libxml2

# A header in include/ can hide a call to a higher layer from the check of the includes.
# shellcheck disable=SC2046 # a list of directories
objects_of              pure | dependencies | upward_calls $(awk '{ print $1 }' <<<"$list") | nothing pure_directories_call_only_lower_layers
symbol_uses "$objects/qdiskd/core/protocol" qdiskd/core/protocol | cycles | nothing protocol_files_form_no_cycle
wrong_protocol_order "$objects/qdiskd/core/protocol" | nothing protocol_files_call_only_earlier_files

check the_daemon_is_built test -e "$objects/qdiskd/daemon/main.o"
{
	daemon_includes
	symbol_uses "$objects/qdiskd/daemon" qdiskd/daemon
	daemon_state_uses
} | cycles | nothing daemon_modules_form_no_cycle
leaves_with_daemon | nothing leaf_modules_do_not_see_the_daemon
engine_writes | nothing only_the_engine_writes_to_its_state

# Prove that these checks can fail, by running them on a copy of the tree with planted violations.
cp -r include qdiskd mkqdisk cman-shim "$toy"
cd "$toy" || exit 99
echo '#include "io/disk/aio.h"' >>qdiskd/core/protocol/vote.c
echo '#include <time.h>' >>qdiskd/core/params/params.c
echo '#include <libaio.h>' >>qdiskd/daemon/main.c
mkdir qdiskd/new && echo '#include "qd_protocol.h"' >qdiskd/new/new.c
wrong_includes | found include_of_a_higher_layer_is_detected '^qdiskd/core/protocol/vote.c includes qdiskd/io/disk/aio.h'
wrong_includes | found unlisted_directory_is_detected '^qdiskd/new/new.c'
wrong_libraries | found impure_header_in_a_pure_directory_is_detected '^qdiskd/core/params/params.c includes <time.h>'
wrong_libraries | found a_library_in_the_wrong_folder_is_found '^qdiskd/daemon/main.c includes <libaio.h>'
echo 'cibadmin --query' >>qdiskd/tools/change/qdisk-change
pacemaker_calls | found pacemakers_tool_in_another_directory_is_detected '^qdiskd/tools/change/qdisk-change'
printf '\t%093d\n' 0 >>qdiskd/tools/change/qdisk-change
wide_script_lines | found wide_line_is_detected '^qdiskd/tools/change/qdisk-change:'
echo '#include <stdlib.h>
int n = 5; void *f(void); void *f(void) { return malloc(n++); }' >impure.c
${CC:-cc} -c impure.c
echo impure.o | calls | found an_allocation_is_found '^malloc is called'
echo impure.o | variables | found a_variable_is_found '\.data'

# Each of these plants a dependency of a low module on a module that uses it.
echo '#include "reload.h"' >>qdiskd/daemon/heuristics.c
daemon_includes | cycles | found cycle_of_includes_is_detected '^cycle:.* heuristics'
cp -r "$objects/qdiskd/daemon" objects
echo 'void daemon_exit(void); void daemon_now_ms(void) { daemon_exit(); }' | ${CC:-cc} -x c -c -o objects/clock.o -
symbol_uses objects qdiskd/daemon | cycles | found cycle_of_symbols_is_detected '^cycle:.* clock'
cp -r "$objects/qdiskd/core/protocol" protocol
echo 'void vote_step(void); void node_votes(void) { vote_step(); }' | ${CC:-cc} -x c -c -o protocol/quorum.o -
symbol_uses protocol qdiskd/core/protocol | cycles | found cycle_in_the_protocol_is_detected '^cycle:.* quorum'
wrong_protocol_order ./protocol | found call_of_a_later_file_is_detected '^quorum.o uses vote_step'
echo ./protocol/peer.o ./params/params.o f | upward_calls protocol params | found call_of_a_higher_layer_is_detected '^protocol uses f'
echo 'd->pending.phase;' >>qdiskd/daemon/monitor_startup.c
{
	symbol_uses "$objects/qdiskd/daemon" qdiskd/daemon
	daemon_state_uses
} | cycles | found cycle_through_state_is_detected '^cycle:.* monitor_startup'
echo '#include "daemon.h"' >>qdiskd/daemon/process.c
leaves_with_daemon | found leaf_module_that_sees_the_daemon_is_detected '^qdiskd/daemon/process.c'
echo 'd->engine.state.peer[id - 1].dead = true;' >>qdiskd/daemon/control.c
engine_writes | found write_to_the_engine_is_detected '^qdiskd/daemon/control.c'
tap_done
