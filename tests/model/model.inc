# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# model.inc: build and run Spin's verifiers. Sourced by check.sh and tests/mutants/run.sh, in the
# top directory.

out=$(readlink -m "${BUILD:-build}")/spin
guard_sources=(count grant peers vote)

# compile ARGUMENT...: run the C compiler. Spin's output is not free of warnings.
compile() { ${CC:-gcc} -std=gnu11 -w -D_GNU_SOURCE -DSAFETY -DNOREDUCE -DNOFAIR -DNOBOUNDCHECK -DNOCOMP "$@"; }

# is_current FILE SOURCE...: succeed if FILE is newer than all of its sources.
is_current() { [ -e "$1" ] && [ -z "$(find "${@:2}" -newer "$1")" ]; }

# guard_link DIR: compile the guard in DIR/guard, and link it with the model's object to DIR/pan.
guard_link() {
	printf '#include "%s.c"\n' "${guard_sources[@]}" >"$1/guard/all.c" &&
		compile "$2" -Iinclude -o "$1/pan" "$1/guard/all.c" "$out/guard/lockstep.o"
}

# translate MODEL: generate the verifier's source in $out/MODEL.
translate() { cp "tests/model/$1.pml" "$out/$1" && (cd "$out/$1" && spin -a "$1.pml" >&2); }

# features_define: print the numbers of the features that lockstep.c tests, as C macros.
features_define() {
	local name
	for name in bad_slots fresh_disk slow_reads; do
		echo "#define FEATURE_$name $(number_of guard $name)"
	done
}

# verifiers_build: build $out/guard/pan and $out/outage/pan, unless they are up to date.
verifiers_build() {
	mkdir -p "$out/guard" "$out/outage" || return
	is_current "$out/guard/lockstep.o" tests/model/{guard.pml,lockstep.c,forms.h,lemmas.h,model.inc} include || {
		translate guard && features_define >"$out/guard/features.inc" &&
			compile -O1 -Iinclude -I"$out/guard" -c -o "$out/guard/lockstep.o" tests/model/lockstep.c
	} || return
	is_current "$out/guard/pan" "$out/guard/lockstep.o" qdiskd/guard || {
		cp -r qdiskd/guard "$out/guard" && guard_link "$out/guard" -O1
	} || return
	is_current "$out/outage/pan" tests/model/{outage.pml,model.inc} ||
		{ translate outage && compile -O1 -o "$out/outage/pan" "$out/outage/pan.c"; }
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
	sed -n "s/^[[:space:]]*case \([0-9]*\): Printf(\"$2\").*/\1/p" "$out/$1/pan.c" | grep . ||
		{ echo "$1.pml has no feature or rule named $2" >&2; return 1; }
}

# nodes_of CONFIGURATION: print the value of MODEL_NODES. lockstep.c describes it.
nodes_of() {
	local model node word number features memberships
	model=$(model_of "$1")
	for node in A B C; do
		features=0 memberships=0
		for word in $(field_of "$1" $node:); do
			case $word in
			[ABC]*)
				word=${word/A/+1} word=${word/B/+2}
				memberships=$((memberships | 1 << (${word/C/+4})))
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
	*"assertion violated"*a_has_voted*) result=progress ;;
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
