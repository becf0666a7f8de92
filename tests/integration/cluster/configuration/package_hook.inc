# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# package_hook.inc: run qdisk-package-hook in a node, which has no systemd. Source it after cluster.sh.

hook=$(cd "$RIG_DIR/../../.." && pwd)/qdiskd/packages/qdisk-package-hook

# The stand-in for systemctl reports a request by a file, and returns when that file is gone.
systemctl_install() {
	mkdir "$RIG_ST/bin"
	cat > "$RIG_ST/bin/systemctl" <<-END
		#!/bin/sh
		[ "\$*" = "try-restart qdiskd.service" ] || exit 0
		request=$RIG_ST/\$(uname -n)/restart
		touch "\$request"
		while [ -e "\$request" ]; do sleep 0.1; done
	END
	chmod 755 "$RIG_ST/bin/systemctl"
}

# hook_start NODE ACTION: start the hook. A policy-rc.d of the host is hidden from it.
hook_start() {
	# shellcheck disable=SC2016	# expands in the node
	service_start hook "$1" unshare -m sh -c '[ ! -e /usr/sbin/policy-rc.d ] || mount --bind /dev/null /usr/sbin/policy-rc.d
		PATH=$0:$PATH exec "$@"' "$RIG_ST/bin:$RIG_BUILD" "$hook" "$2"
}
restart_requested() { [ -e "$RIG_ST/n$1/restart" ]; }
hook_has_decided() { restart_requested "$1" || service_ended hook "$1"; }
hook_ends_with() { await 270 service_ended hook "$1" && [ "$(service_status hook "$1")" = "$2" ]; }
