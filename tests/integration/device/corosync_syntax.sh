#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# A property test: qdisk reads and edits a corosync.conf as corosync does. Each seed generates a file
# in the styles in which people type it, sometimes with a mistake. A real corosync then loads the file
# in private namespaces, and its keys are compared with what our programs make of the file.
#
# Environment: SEEDS     the seeds, such as "7" (default: 1 to 20, or to 600 with RIG_LONG=1)
# shellcheck disable=SC2015
if [ "${1:-}" != inside ]; then
	# shellcheck source=tests/lib/rig/privileges.sh
	. "$(dirname "$0")/../../lib/rig/privileges.sh"
	if is_privileged; then
		exec unshare --net --mount --ipc --pid --fork --kill-child --mount-proc \
			"$(dirname "$0")/../../lib/rig/no-sysrq.sh" "$0" inside
	fi
fi
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
command -v corosync > /dev/null || skip_all "corosync is not installed"
for directory in /run /dev/shm /etc/corosync /etc/libqb; do
	[ ! -d $directory ] || mount -t tmpfs none $directory || exit 1
done
ip link set lo up || exit 1
CONF=/etc/corosync/corosync.conf
HELPER=$BUILD/qdisk-setup-helper
[ "${RIG_LONG:-0}" = 1 ] && last_seed=600 || last_seed=20

# ---- The generator. It runs in this shell, because a subshell would have other random numbers. ----

# pick WORD...: set $picked to one of the words.
pick() {
	shift $((RANDOM % $#))
	picked=$1
}
one_in() { ((RANDOM % $1 == 0)); }

# line TEXT: print a line with any indentation and ending, sometimes after a comment.
line() {
	pick '' '' '' '' '' '\n' '# quorum {\n' '\t#}\n' ' # label: old\n'
	printf '%b' "$picked"
	pick '' '\t' '    ' ' \t'
	printf '%b%s' "$picked" "$1"
	pick '\n' '\n' ' \n' '\t\n' '\r\n' ' \r\n'
	printf '%b' "$picked"
}

begin() {
	pick ' {' '{' ': {' ':{' ' : {' $'\t{' ':: {'
	line "$1$picked"
}
end() { line '}'; }

# value NAME VALUE...: print a key with one of the values.
value() {
	local name=$1 colon
	shift
	pick ': ' ':' ' : ' $':\t' ':  '
	colon=$picked
	pick "$@"
	line "$name$colon$picked"
}

# optional NAME VALUE...: print the key once, twice or not at all.
optional() {
	one_in 3 || value "$@"
	! one_in 4 || value "$@"
}

totem_section() {
	begin totem
	value version 2
	value transport udpu
	value cluster_name alpha 'two words' 'a:b' 'a#b'
	optional token 3000 5000
	end
}

nodelist_section() {
	local id
	begin nodelist
	for id in 1 2; do
		begin node
		! one_in 3 || value ring0_addr 127.0.0.9
		value nodeid $id
		[ $id = 1 ] && value name "$HOSTNAME" || optional name n2 second
		value ring0_addr 127.0.0.$id
		end
	done
	end
}

logging_section() {
	local _
	begin logging
	value to_syslog no
	optional debug on off
	for _ in 1 2; do
		if one_in 3; then
			begin logging_daemon
			value name corosync corosync other
			optional subsys QDISKD QUORUM
		else
			begin logger_subsys
			optional debug on off
			! one_in 3 || value subsys QDISKD QUORUM
			value subsys QDISKD QDISKD QUORUM
		fi
		optional syslog_priority err notice warning
		end
	done
	optional syslog_priority crit info
	end
}

# qdisk_keys PREFIX, heuristics_keys PREFIX
qdisk_keys() {
	value "$1label" alpha 'my disk' 'a: b' 'x # y' '"quoted"' 'a}'
	optional "$1reboot" 0 1 yes
	optional "$1interval" 1s 500ms
}
heuristics_keys() {
	value "$1exec_router" true 'ping -c1 fe80::1' 'test a = b; : }'
	optional "$1score_router" 1 2 3
	optional "$1exec_san" true 'check 2>&1 # comment'
}

# subsection NAME: print its keys in a section, or with dots in their names.
subsection() {
	if one_in 4; then
		"$1_keys" "$1."
	else
		begin "$1"
		"$1_keys" ''
		end
	fi
}

# The first four mistakes are accepted by corosync.
mistake() {
	case $1 in
	0) value reboot 1 ;;
	1) begin heuristic && value exec_a true && end ;;
	2) begin Heuristics && value exec_a true && end ;;
	3) value qdisk.exec_a true ;;
	4) value heuristics.exec_a "test \${A}" ;;
	5) begin qdisk && line '} # end' ;;
	6) line qdisk && line '{' && end ;;
	7) pick 'begin qdisk' end 'line reboot=1' 'value qdisk.min?score 1' && $picked ;;
	esac
}

quorum_section() {
	begin quorum
	value provider corosync_votequorum
	if one_in 3; then end && begin quorum.device; else begin device && nested=1; fi
	value model qdisk
	value votes 1
	optional timeout 6000 9000
	subsection qdisk
	((seed % 2)) || mistake $((seed / 2 % 10))
	subsection heuristics
	! one_in 3 || subsection qdisk
	end
	[ -z "$nested" ] || end
}

generate() {
	local sections=(totem nodelist logging quorum) first i nested=
	RANDOM=$seed
	first=$RANDOM
	printf 'system {\nsched_rr: no\nmove_to_root_cgroup: no\nstate_dir: /run\n}\n'
	printf 'resources {\nwatchdog_device: off\n}\n'
	for i in 0 1 2 3; do "${sections[(first + i) % 4]}_section"; done
}

# ---- The comparison ----

has_answered_or_exited() { corosync-cmapctl > "$tmp/cmap" 2> /dev/null || ! kill -0 "$1" 2> /dev/null; }

# corosync_load FILE: print "KEY=VALUE" for each key that corosync has. Fail if it rejects the file.
corosync_load() {
	local pid
	corosync -f -c "$1" > "$tmp/corosync.log" 2>&1 &
	pid=$!
	wait_for 60 has_answered_or_exited $pid
	kill -KILL $pid 2> /dev/null
	wait $pid 2> /dev/null
	rm -rf /run/corosync.pid /dev/shm/qb-*
	[ -s "$tmp/cmap" ] && sed -E 's/ [(][a-z0-9]+[)] = /=/' "$tmp/cmap"
}

plain_keys() { grep -aE '^(quorum[.]|totem[.](cluster_name|token)=)' | sort; }

# settings_read FILE: print qdiskd's settings as bytes. Fail if it rejects the file.
settings_read() {
	cp "$1" $CONF && "$BUILD/qdisk-readconf" $CONF > "$tmp/reply" || return 2
	[ "$(stat -c %s "$tmp/reply")" -gt 4096 ] && cat "$tmp/reply" # an error is shorter
}

editor_sees_the_keys() {
	"$HELPER" list "$tmp/file" | tac | sort -su -t = -k 1,1 | plain_keys | diff - <(plain_keys < "$tmp/keys")
}

editor_sees_the_nodes() {
	"$HELPER" nodes "$tmp/file" | diff - <(awk -F '[.=]' '/^nodelist[.]node[.]/ { v[$3, $4] = substr($0, index($0, "=") + 1) }
		END { for (i = 0; (i, "nodeid") in v; i++)
			print v[i, (i, "name") in v ? "name" : "ring0_addr"], v[i, "ring0_addr"], v[i, "nodeid"] }' "$tmp/keys")
}

# qdiskd must get the same settings from the file as from a plain list of corosync's keys.
daemon_sees_the_keys() {
	local known='model|votes|timeout|qdisk[.](label|reboot|interval)|heuristics[.](exec|score)_[a-z]+'
	if grep -a '^quorum[.]device[.]' "$tmp/keys" | grep -aqvE "^quorum[.]device[.]($known)="; then
		strays=$((strays + 1))
		! settings_read "$tmp/file" > /dev/null && grep -aq 'there is no such.* instead' "$tmp/reply" ||
			because "qdiskd does not report the stray key"
		return
	fi
	grep -aE '^(quorum|logging|totem)[.]' "$tmp/keys" | sed 's/=/: /' > "$tmp/plain"
	settings_read "$tmp/file" > "$tmp/ours" && settings_read "$tmp/plain" > "$tmp/theirs" ||
		because "qdiskd rejects the file: $(tr -cd '[:print:]' < "$tmp/reply")" || return 1
	cmp "$tmp/ours" "$tmp/theirs"
}

# After an edit, corosync must have the new value, and all other keys as before.
edit_changes_one_key() {
	pick totem.token=4000 quorum.device.qdisk.label=new quorum.device.qdisk.reboot= \
		quorum.device.heuristics= 'quorum.device.heuristics.exec_new=a: b' quorum.device.timeout=7000
	"$HELPER" edit "$tmp/file" "$picked" > "$tmp/edited" || return 1
	{
		grep -av "^${picked%%=*}[.=]" "$tmp/keys"
		[ -z "${picked#*=}" ] || echo "$picked"
	} | plain_keys > "$tmp/wanted"
	corosync_load "$tmp/edited" | plain_keys | diff - "$tmp/wanted" || because "after the edit $picked"
}

seed_agrees() {
	generate > "$tmp/file"
	if corosync_load "$tmp/file" > "$tmp/keys"; then
		loaded=$((loaded + 1))
		editor_sees_the_keys && editor_sees_the_nodes && daemon_sees_the_keys && edit_changes_one_key
	else
		rejected=$((rejected + 1))
		grep -q 'parser error' "$tmp/corosync.log" || because "corosync did not start" || return 1
		! "$HELPER" list "$tmp/file" &> /dev/null && ! settings_read "$tmp/file" > /dev/null ||
			because "only corosync rejects the file"
	fi
}

all_seeds_agree() {
	for seed in ${SEEDS:-$(seq "$last_seed")}; do
		seed_agrees && continue
		echo "again by: SEEDS=$seed"
		cat -A "$tmp/file" "$tmp/corosync.log"
		return 1
	done
}

every_outcome_has_occurred() { [ -n "${SEEDS:-}" ] || ((loaded > strays && strays > 0 && rejected > 0)); }

loaded=0 strays=0 rejected=0
plan 2
check generated_files_are_read_and_edited_as_corosync_reads_them all_seeds_agree
check files_were_valid_invalid_and_with_stray_keys every_outcome_has_occurred
echo "# corosync loaded $loaded files, $strays of them with stray keys, and rejected $rejected"
