# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# model.inc: build and run Spin's verifiers. Sourced by check.sh and tests/mutants/run.sh, in the
# top directory.

out=$(readlink -m "${BUILD:-build}")/spin
guard_sources=(consent count grant outage peers vote)

# compile ARGUMENT...: run the C compiler. Spin's output is not free of warnings.
compile() { ${CC:-gcc} -std=gnu2x -w -D_GNU_SOURCE -DSAFETY -DNOREDUCE -DNOFAIR -DNOBOUNDCHECK -DNOCOMP "$@"; }

# is_current FILE SOURCE...: succeed if FILE is newer than all of its sources.
is_current() { [ -e "$1" ] && [ -z "$(find "${@:2}" -newer "$1")" ]; }

# guard_compile DIR OPTIMIZATION: compile the guard in DIR/guard to DIR/guard.o.
guard_compile() {
	printf '#include "%s.c"\n' "${guard_sources[@]}" >"$1/guard/all.c" &&
		compile "$2" -Iinclude -c -o "$1/guard.o" "$1/guard/all.c"
}

# verifier_link MODEL GUARD_DIR PROGRAM: link the model's object with GUARD_DIR/guard.o.
verifier_link() { compile -o "$3" "$2/guard.o" "$out/$1/lockstep.o"; }

# translate MODEL: generate the verifier's source in $out/MODEL, and the table for number_of.
translate() {
	cp tests/model/*.pml "$out/$1" && (cd "$out/$1" && spin -a "$1.pml" >&2) &&
		sed -n 's/^[[:space:]]*case \([0-9]*\): Printf("\([a-z_]*\)").*/\2 \1/p' "$out/$1/pan.c" >"$out/$1/names"
}

# features_define: print the numbers of the features that lockstep.c tests, as C macros.
features_define() {
	local name
	for name in bad_slots fresh_disk slow_reads; do
		echo "#define FEATURE_$name $(number_of guard $name)"
	done
}

# includes_generate MODEL: write the files that the model's lock-step run includes to $out/MODEL.
includes_generate() { mkdir -p "$out/$1" && translate "$1" && features_define >"$out/$1/features.inc"; }

# verifier_build MODEL SOURCE: build $out/MODEL/pan, unless it is up to date.
verifier_build() {
	local dir=$out/$1
	is_current "$dir/lockstep.o" tests/model/*.{pml,c,h,inc} include || {
		includes_generate "$1" && compile -O1 -Iinclude -I"$dir" -c -o "$dir/lockstep.o" "tests/model/$2"
	} || return
	is_current "$dir/pan" "$dir/lockstep.o" "$out/code/guard.o" || verifier_link "$1" "$out/code" "$dir/pan"
}

# verifiers_build: build both verifiers.
verifiers_build() {
	is_current "$out/code/guard.o" qdiskd/core/guard include tests/model/model.inc ||
		{ mkdir -p "$out/code" && cp -r qdiskd/core/guard "$out/code" && guard_compile "$out/code" -O1; } || return
	verifier_build guard lockstep.c && verifier_build outage outage_lockstep.c
}

# field_of CONFIGURATION KEY: print the rest of the configuration's lines that begin with KEY.
field_of() {
	awk -v name="$1:" -v key="$2" '/^= / { on = $2 == name } on && $1 == key { $1 = ""; print substr($0, 2) }' \
		tests/model/configurations.txt
}

# configurations: print the names of all configurations.
configurations() { sed -n 's/^= \([a-z_]*\):.*/\1/p' tests/model/configurations.txt; }

# model_of CONFIGURATION: print "guard" or "outage".
model_of() { field_of "$1" Model: | grep . || echo guard; }

# number_of MODEL NAME: print the number that Spin has given to a feature or a rule.
number_of() {
	local name number
	while read -r name number; do
		[ "$name" != "$2" ] || { echo "$number"; return; }
	done <"$out/$1/names"
	echo "$1.pml has no feature or rule named $2" >&2
	return 1
}

# nodes_of CONFIGURATION: print the value of MODEL_NODES. verifier.h describes it.
nodes_of() {
	local model node word number features memberships
	model=$(model_of "$1")
	for node in A B C; do
		features=0 memberships=0
		for word in $(field_of "$1" $node:); do
			case $word in
			[ABCD]*)
				word=${word/A/+1} word=${word/B/+2} word=${word/C/+4}
				memberships=$((memberships | 1 << (${word/D/+8})))
				;;
			*)
				number=$(number_of "$model" "$word") || return
				features=$((features | 1 << number))
				;;
			esac
		done
		printf '%s ' $features $memberships
	done
}

# verify DIR CONFIGURATION RULE OPTION...: run DIR/pan without the rule, or with all rules if RULE
# is empty. Its output goes to DIR/log. Set `states` to the number of states, and `result` to
# "proved", "split brain", "progress", "difference" or "error".
declare -A known_nodes
verify() {
	local dir=$1 configuration=$2 rule=0
	# shellcheck disable=SC2034	# the callers use these
	result=error states=0
	[ -z "$3" ] || rule=$(number_of "$(model_of "$configuration")" "$3") || return
	[ -n "${known_nodes[$configuration]:-}" ] || known_nodes[$configuration]=$(nodes_of "$configuration") || return
	(cd "$dir" && ulimit -c 0 && MODEL_NODES=${known_nodes[$configuration]} MODEL_BROKEN=$rule \
		./pan -n "${@:4}") >"$dir/log" 2>&1
	# shellcheck disable=SC2034
	states=$(awk '/states, stored/ { printf "%d", $1 }' "$dir/log")
	# shellcheck disable=SC2034
	case $(<"$dir/log") in
	*DIFFERENCE*) result=difference ;;
	*"assertion violated"*a_has_voted* | *"assertion violated"*goal_is_unreachable*) result=progress ;;
	*"assertion violated"*) result="split brain" ;;
	*"not completed"* | *"too small"*) ;;
	*"errors: 0"*) result=proved ;;
	esac
}

# refute DIR CONFIGURATION RULE: like verify, but for a run that should fail. Searches of limited
# depth come first, because they are faster and give shorter counterexamples.
refute() {
	local depth
	for depth in 100 300 1000; do
		verify "$@" -m$depth -w18
		[ "$result" = error ] || return 0
	done
	verify "$@" -m1000000 -w21
}
