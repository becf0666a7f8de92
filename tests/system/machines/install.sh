#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests "make install prefix=DIR" after an ordinary "make", and "make uninstall". It works on a copy
# of the objects in build/, because other tests use that directory meanwhile. Needs root. Prints TAP.
set -u -o pipefail
export LC_ALL=C QDISK_REBOOT=deny
unset MAKEFLAGS MAKELEVEL QDISK_LIBEXECDIR
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT
prefix=$dir/prefix
{ mkdir -p "$dir/build/obj" && cp -a build/paths "$dir/build" && cp -a build/obj/{qdiskd,mkqdisk,cman-shim} "$dir/build/obj"; } ||
	{ echo "Bail out! run 'make' first"; exit 99; }

quiet() { "$@" > "$dir/log" 2>&1 < /dev/null || { tail -n 20 "$dir/log" | sed 's/^/# /'; return 1; }; }
# none COMMAND...: the command must print nothing.
none() { ! { "$@" || :; } | sed 's/^/# /' | grep .; }
make_there() { make -s -j "$(nproc)" B="$dir/build" prefix="$prefix" "$@"; }
# alone COMMAND...: run the command without our environment, as systemd or Pacemaker would.
alone() { env -i PATH=/usr/bin:/bin QDISK_REBOOT=deny "$@"; }

# Everything but the temporary directory is read-only, and the umask would hide files from other users.
installs_only_below_the_prefix() {
	# shellcheck disable=SC2016	# the inner shell expands it
	TMPDIR=$dir CCACHE_DISABLE=1 quiet unshare --mount sh -ec \
		'mount --bind "$0" "$0"; mount -o remount,bind,ro /; umask 077; exec make "$@"' "$dir" \
		-s -j "$(nproc)" B="$dir/build" prefix="$prefix" install install-pcs
}
units_name_installed_programs() {
	local programs program
	programs=$(grep -rhoP '^Exec\w+=[-+]*\K\S*qdisk\S*' "$prefix/lib/systemd/system") || return 1
	for program in $programs; do
		[[ $program = "$prefix"/* && -x $program ]] || { diag "$program"; return 1; }
	done
}
# script_finds_the_tool SCRIPT INPUT [ARGUMENT]...: the script must get as far as running qdisk-tool.
script_finds_the_tool() {
	local tool=$prefix/sbin/qdisk-tool
	rm -f "$dir/called" && mv "$tool" "$dir/tool" || return 1
	printf '#!/bin/sh\n: > %s\nexit 1\n' "$dir/called" > "$tool" && chmod 755 "$tool"
	alone HA_RSCTMP="$dir" "$prefix/$1" "${@:3}" <<< "$2" > /dev/null 2>&1
	mv "$dir/tool" "$tool" && [ -e "$dir/called" ]
}
# The agent's validation looks for qdisk-tool and attrd_updater, but runs neither.
health_agent_finds_the_tool() {
	mkdir "$dir/bin" && ln -s /bin/false "$dir/bin/attrd_updater" &&
		quiet alone PATH="$dir/bin:/usr/bin:/bin" "$prefix/lib/ocf/resource.d/qdisk/health" validate-all
}
uninstall_is_refused_while_the_daemon_runs() {
	local pid refused=1
	cp /bin/sleep "$prefix/sbin/qdiskd" || return 1
	(exec -a sleep "$prefix/sbin/qdiskd" 600) &
	pid=$!
	while [ -e /proc/$pid/exe ] && [ ! /proc/$pid/exe -ef "$prefix/sbin/qdiskd" ]; do sleep 0.1; done
	! make_there uninstall 2> "$dir/log" && grep -q 'qdiskd is running' "$dir/log" && [ -x "$prefix/sbin/mkqdisk" ] && refused=0
	kill $pid
	wait $pid
	return $refused
}
uninstall_removes_only_our_files() {
	touch "$prefix/sbin/other" && quiet make_there uninstall && rm "$prefix/sbin/other" &&
		none find "$prefix" ! -type d -o -name '*qdisk*'
}
# A package build stages the files. The installation in the prefix itself must remain as it is.
destdir_is_respected() {
	find "$prefix" -printf '%p %C@\n' > "$dir/before" && quiet make_there DESTDIR="$dir/stage" install install-pcs &&
		none diff <(files_in "$prefix") <(files_in "$dir/stage$prefix") &&
		quiet make_there DESTDIR="$dir/stage" uninstall && none files_in "$dir/stage" &&
		none diff "$dir/before" <(find "$prefix" -printf '%p %C@\n')
}
prefix_may_be_uppercase() {
	none diff <(alone make -n uninstall prefix="$prefix" 2>&1) <(alone make -n uninstall PREFIX="$prefix" 2>&1)
}
# This comes last, because another prefix rebuilds the programs.
default_prefix_gets_a_private_etc_cluster() {
	local etc=$dir/default/etc/cluster
	quiet make_there prefix=/usr DESTDIR="$dir/default" install && [ "$(stat -c %a "$etc")" = 700 ] &&
		chmod 750 "$etc" && touch "$etc/cluster.conf" &&
		quiet make_there prefix=/usr DESTDIR="$dir/default" install && [ "$(stat -c %a "$etc")" = 750 ] &&
		quiet make_there prefix=/usr DESTDIR="$dir/default" uninstall && [ -e "$etc/cluster.conf" ]
}
# make_names PATTERN ARGUMENT...: make must stop with this list of what it lacks.
make_names() {
	! make_there "${@:2}" > "$dir/log" 2>&1 && grep -q "^The build needs .*: $1" "$dir/log" &&
		grep -q 'packages.sh --build' "$dir/log"
}
missing_libraries_are_named() { PKG_CONFIG_LIBDIR=$dir/none PKG_CONFIG_PATH='' make_names 'libvotequorum.pc .* json-c.pc' install; }
files_in() { find "$1" ! -type d -printf '%P\n' | sort; }

check install_writes_only_below_the_prefix installs_only_below_the_prefix
check installed_files_are_readable_by_all none find "$prefix" ! -perm -444
check no_file_names_a_default_directory none grep -rlE '/usr/(sbin|libexec|share)/qdisk' "$prefix"
check units_name_installed_programs units_name_installed_programs
check pkg_config_names_the_prefix grep -qx "libdir=$prefix/lib" "$prefix/lib/pkgconfig/libcman.pc"
check tool_finds_its_scripts quiet alone "$prefix/sbin/qdisk-tool" add-disk --help
check configuration_reader_is_found quiet alone "$prefix/sbin/qdiskd" -t -c tests/unit/data/corosync_conf/guide.xml
check cman_tool_finds_libcman quiet alone "$prefix/sbin/cman_tool" -V
check daemon_has_our_programs_in_the_path_of_heuristics \
	grep -qF "$prefix/sbin:$prefix/share/qdisk/heuristics" "$prefix/sbin/qdiskd"
check status_script_finds_the_tool script_finds_the_tool libexec/qdisk/qdisk-status status
check report_script_finds_the_tool script_finds_the_tool libexec/qdisk/qdisk-report '' report "$dir/report.tar.gz"
check health_agent_finds_the_tool health_agent_finds_the_tool
check destdir_is_respected destdir_is_respected
check prefix_may_be_uppercase prefix_may_be_uppercase
check uninstall_is_refused_while_the_daemon_runs uninstall_is_refused_while_the_daemon_runs
check uninstall_removes_only_our_files uninstall_removes_only_our_files
check default_prefix_gets_a_private_etc_cluster default_prefix_gets_a_private_etc_cluster
check missing_compiler_is_named make_names 'no-such-cc ' CC=no-such-cc
check missing_libraries_are_named missing_libraries_are_named
tap_done
