# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# build.inc: read mutant definitions, apply them to a copy of the sources, and build a test program
# from that copy. Sourced by mutants.sh, explore.sh and fencing.sh. mutants.sh describes the format.

# The files that define the mutants. A script may replace the list.
MUTANT_FILES=(tests/sim/mutants/*.txt)

# entry NAME: print the complete definition of a mutant.
entry() { awk -v name="$1:" '/^= / { on = $2 == name } on' "${MUTANT_FILES[@]}"; }

# head_of NAME FIELD: print the value of one of the mutant's fields.
head_of() { entry "$1" | sed -n "/^@@ /q; s/^$2: *//p"; }

# mutate NAME DIR: apply the mutants in the "With:" field, and then NAME itself, to the sources
# under DIR. Print the names of the changed files. If the lines to be replaced do not occur exactly
# once, print them and fail.
mutate() {
	local also
	for also in $(head_of "$1" With); do
		mutate "$also" "$2" || return
	done
	entry "$1" | awk -v dir="$2/" '
		function change(	text, line, at) {
			while ((getline line <(dir file)) > 0)
				text = text "\n" line
			close(dir file)
			at = index(text "\n", old "\n")
			if (!at || index(substr(text "\n", at + 1), old "\n")) {
				print "these lines are not in " file ", or more than once:" old
				exit failed = 1
			}
			printf "%s\n", substr(substr(text, 1, at - 1) new substr(text, at + length(old)), 2) >(dir file)
			close(dir file)
			print file
		}
		/^@@ / { if (file) change(); file = $2; old = new = ""; next }
		file && /^[ -]/ { old = old "\n" substr($0, 2) }
		file && /^[ +]/ { new = new "\n" substr($0, 2) }
		END { if (!failed && file) change(); exit failed || !file }'
}

# mutant_build NAME PROGRAM DIR: build the sources in tests/PROGRAM with the mutant applied. PROGRAM
# is the directory of the simulator, the explorer or the protocol's unit tests, which are all linked
# into one program. DIR is recreated, and the executable in it is named after the last component of
# PROGRAM. Only changed files are compiled; all other objects come from $BUILD. On failure, print
# the reason and leave the details in DIR/log.
mutant_build() {
	local name=$1 program=$2 dir=$3 touched file objects='' libraries="$BUILD/libqdisk.a -lz -lm"
	case $program in unit/*) libraries="$BUILD/tests/fixtures.a $libraries -lcmocka" ;; esac
	rm -rf "$dir"
	mkdir -p "$dir/tests/$program" && cp -r qdiskd include "$dir" && cp "tests/$program"/*.[ch] "$dir/tests/$program" || return
	touched=$(mutate "$name" "$dir") || {
		echo "$touched" >"$dir/log"
		echo "$name does not apply"
		return 1
	}
	# If a header has changed, recompile the I/O-free parts of the daemon.
	# The simulator's checker keeps the original header.
	case $touched in
	*.h*) touched=$(cd "$dir" && printf '%s\n' qdiskd/{format,guard,protocol,params,check,engine}/*.c) ;;
	esac
	for file in $(sort -u <<<"$touched"); do
		(cd "$dir" && ${CC:-gcc} -std=gnu11 -O2 -g -D_GNU_SOURCE -DQD_VERSION='"0"' -Iinclude -iquote qdiskd -c -o "${file%.c}.o" "$file") \
			>>"$dir/log" 2>&1 || {
			echo "$name does not compile"
			return 1
		}
		objects="$objects $dir/${file%.c}.o"
	done
	for file in "tests/$program"/{,scenarios/}*.c; do
		[ ! -e "$file" ] || [ -e "$dir/${file%.c}.o" ] || objects="$objects $BUILD/obj/${file%.c}.o"
	done
	# shellcheck disable=SC2086	# word splitting is intended
	${CC:-gcc} -o "$dir/${program##*/}" $objects $libraries >>"$dir/log" 2>&1 || {
		echo "$name does not link"
		return 1
	}
}
