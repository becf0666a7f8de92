#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# mariadb.sh: MariaDB loses no acknowledged write when its primary loses power while the replica lags. This is
# the case of the service comparison that CI runs. It follows "MariaDB with a replica" in qdisk-setup(7). TAP.
here=$(dirname "$0")
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../../../lib/rig/tap.sh"
command -v mariadbd > /dev/null || skip_all "mariadb-server is not installed"
exec "$here/../../service/service.sh" power:2:2:2:fast:mariadb:add
