#!/bin/bash
# Check that the source directories form layers. Prints TAP.
#
# A file may include headers only from its own directory and from those that come earlier in the
# list below, so no two directories depend on each other. A third-party library's headers may be
# included only by the directories that list it.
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
include               pure
qdiskd/format         pure       libdeflate.h
qdiskd/protocol       pure
qdiskd/params         pure
qdiskd/check          pure
qdiskd/engine         pure
qdiskd/system         program    qb
qdiskd/disk           stateless  libaio.h blkid
qdiskd/config         program    libxml
qdiskd/corosync       stateless  corosync
qdiskd/fence          stateless
qdiskd/status         stateless
qdiskd/daemon         program
qdiskd/client         program    json-c
qdiskd/incident       program
qdiskd/agents         program
qdiskd/tool           program
qdiskd/setup          program    openssl corosync libxml
mkqdisk               program
cman-shim/libcman     program    corosync
cman-shim/cman_tool   program
cman-shim/ccs         program
cman-shim             program
'

# The headers and library functions that pure directories may use.
pure_headers=' assert.h endian.h stdarg.h stdbool.h stddef.h stdint.h stdio.h string.h syslog.h libdeflate.h '
pure_calls='^(snprintf|libdeflate_crc32|(mem|str)[a-z]*|__(mem|str|snprintf|vsnprintf)[a-z]*_chk|__stack_chk_fail|__assert_fail|_GLOBAL_OFFSET_TABLE_)$'
impure_calls='^(mem(align|fd_create|frob)|str(n?dup|tok|error|signal|fry))$'

# The headers of third-party libraries. Any other <header> is a system header.
libraries='^(libaio[.]h|libdeflate[.]h|(qb|blkid|libxml|corosync|json-c|openssl)/)'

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
	check pure_folders_are_built test -e "$objects/qdiskd/protocol/vote.o"
	objects_of pure | calls | nothing pure_directories_call_only_pure_functions
	objects_of pure stateless | variables | nothing pure_and_stateless_folders_keep_no_variable
fi

# Prove that these checks can fail, by running them on a copy of the tree with planted violations.
cp -r include qdiskd mkqdisk cman-shim "$toy"
cd "$toy" || exit 99
echo '#include "disk/aio.h"' >>qdiskd/protocol/vote.c
echo '#include <time.h>' >>qdiskd/params/params.c
echo '#include <libaio.h>' >>qdiskd/daemon/main.c
mkdir qdiskd/new && echo '#include "qd_protocol.h"' >qdiskd/new/new.c
wrong_includes | found include_of_a_higher_layer_is_detected '^qdiskd/protocol/vote.c includes qdiskd/disk/aio.h'
wrong_includes | found unlisted_directory_is_detected '^qdiskd/new/new.c'
wrong_libraries | found impure_header_in_a_pure_directory_is_detected '^qdiskd/params/params.c includes <time.h>'
wrong_libraries | found a_library_in_the_wrong_folder_is_found '^qdiskd/daemon/main.c includes <libaio.h>'
echo '#include <stdlib.h>
int n = 5; void *f(void); void *f(void) { return malloc(n++); }' >impure.c
${CC:-cc} -c impure.c
echo impure.o | calls | found an_allocation_is_found '^malloc is called'
echo impure.o | variables | found a_variable_is_found '\.data'
tap_done
