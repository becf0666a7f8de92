#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Check what programs need to build against libcman: the exported symbols, the header, the
# pkg-config file and the manual page. This test does not need corosync.
#
#	tests/integration/cluster/cman/libcman_abi.sh
#
# Environment: BUILD  directory that contains libcman.so.3 (default: build/)
set -u
export LC_ALL=C
cd "$(dirname "$0")/../../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
build=$(readlink -f "${BUILD:-build}")
[ -e "$build/libcman.so.3" ] || { echo "Bail out! $build/libcman.so.3 is not built"; exit 99; }
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT
cc=${CC:-cc}

functions='admin_init barrier_change barrier_delete barrier_register barrier_wait dispatch end_recv_data
finish get_cluster get_disallowed_nodes get_extra_info get_fd get_fenceinfo get_node get_node_addrs
get_node_count get_node_extra get_nodes get_quorum_device get_subsys_count get_version getprivdata init
is_active is_listening is_quorate kill_node leave_cluster node_fenced poll_quorum_device
register_quorum_device replyto_shutdown send_data set_debuglog set_dirty set_expected_votes set_version
set_votes setprivdata shutdown start_confchg start_notification start_recv_data stop_confchg
stop_notification unregister_quorum_device'
for f in $functions; do echo "cman_$f"; done | sort > "$dir/api"

# same FILE: succeed if the file lists exactly the functions of the API. Prints any difference.
same() {
	diff "$dir/api" "$1" | sed -n 's/^[<>].*/# &/p' | tee "$dir/difference"
	[ ! -s "$dir/difference" ]
}

check api_has_46_functions test "$(wc -l < "$dir/api")" = 46
nm -D --defined-only "$build/libcman.so.3" | awk '{ print $3 }' | sort > "$dir/exported"
check library_exports_the_api_and_nothing_else same "$dir/exported"
check library_has_no_symbol_versions test "$(nm -D --defined-only "$build/libcman.so.3" | grep -c @)" = 0
check library_is_called_libcman_so_3 grep -q 'SONAME.*\[libcman.so.3\]' <(readelf -d "$build/libcman.so.3")

echo '#include <libcman.h>' | $cc -E -P -Iinclude - | grep -o 'cman_[a-z_]*(' | tr -d '(' | sort > "$dir/declared"
check header_declares_the_api_and_nothing_else same "$dir/declared"
sed -n 's/^\.Fn \(cman_[a-z_]*\).*/\1/p; s/^\.Fo \(cman_[a-z_]*\)$/\1/p' man/libcman.3 | sort -u > "$dir/documented"
check man_page_has_all_functions same "$dir/documented"

# An old program may use any C standard, and may include nothing before the header.
cat > "$dir/old.c" <<'END'
#include <libcman.h>
#include <stdio.h>

int main(void)
{
	cman_node_t node;
	struct cman_node *same = &node;

	same->cn_name[0] = 0;
	printf("%d %d\n", LIBCMAN_VERSION, cman_finish(NULL));
	return 0;
}
END
compiles() { $cc -Wall -Wextra -Werror "$@" -Iinclude -c -o "$dir/old.o" "$dir/old.c"; }
for standard in gnu89 gnu99 gnu17 gnu2x; do check header_compiles_as_$standard compiles -std=$standard; done
# The header must compile on its own, even in strict modes that hide nonstandard declarations.
header_is_enough() { echo '#include <libcman.h>' | $cc -Wall -Wextra -pedantic -Werror "$@" -Iinclude -c -x c -o "$dir/x.o" -; }
for standard in c89 c99 gnu17 c2x; do check header_needs_no_other_in_$standard header_is_enough -std=$standard; done
if echo 'int x;' | $cc -x c++ -c -o "$dir/x.o" - 2> /dev/null; then
	check header_compiles_as_c++ compiles -x c++
else
	skip header_compiles_as_c++ "$cc has no C++"
fi

# ---- installed ----

# install_there [VARIABLE=VALUE...]: another prefix would rebuild the programs that other tests are using.
install_there() {
	env -u MAKEFLAGS -u MFLAGS -u MAKELEVEL make -s install B="${build#"$PWD"/}" \
		DESTDIR="$dir/root" "$@" > "$dir/install.out" 2>&1 ||
		{ sed 's/^/# /' "$dir/install.out"; return 1; }
}
# pkg LIBDIR ARGUMENT...: run pkg-config, with only the installed files.
pkg() {
	local libdir=$1
	shift
	PKG_CONFIG_LIBDIR=$dir/root$libdir/pkgconfig PKG_CONFIG_SYSROOT_DIR=$dir/root pkg-config "$@"
}
program_builds_and_runs() {	# LIBDIR
	# shellcheck disable=SC2046	# lists of words
	$cc -Wall $(pkg "$1" --cflags libcman) -o "$dir/old" "$dir/old.c" $(pkg "$1" --libs libcman) &&
		[ "$(LD_LIBRARY_PATH="$dir/root$1" "$dir/old")" = "3 -1" ]
}
check install_respects_destdir install_there
check installed_pkg_config_gives_libs \
	test "$(pkg /usr/lib --libs libcman | sed 's/ *$//')" = "-L$dir/root/usr/lib -lcman"
check installed_library_serves_a_program program_builds_and_runs /usr/lib
check installed_names_are_cmans test "$(readlink "$dir/root/usr/lib/libcman.so")" = libcman.so.3 \
	-a "$(readlink "$dir/root/usr/lib/libcman.so.3")" = libcman.so.3.0
check installed_man_page_is_there test -s "$dir/root/usr/share/man/man3/libcman.3"
link_resolves() (cd "$dir/root/usr/share/man" && grep -q "^\.Nm $1" "$(sed 's/^\.so //' "man8/$1.8")")
for heuristic in ping link san owner; do
	check "installed_man_page_of_qdisk_${heuristic}_is_a_valid_link" link_resolves "qdisk-$heuristic"
done
# RHEL ships no libaio.a, and a static copy would put LGPL code into our packages.
check installed_daemon_links_libaio_dynamically \
	grep -q 'NEEDED.*libaio' <(readelf -d "$dir/root/usr/sbin/qdiskd")
check install_respects_libdir install_there libdir=/usr/lib64
check installed_library_elsewhere_serves_a_program program_builds_and_runs /usr/lib64

tap_done
