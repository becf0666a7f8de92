#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the contents and the version of the source archive, in a small repository with a known
# history. dpkg and rpm compare the versions. Needs root, git and rpm. Prints TAP.
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT
install -D qdiskd/packages/dist.sh "$dir/origin/qdiskd/packages/dist.sh" && cd "$dir" || exit 99
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 GIT_{AUTHOR,COMMITTER}_{NAME,EMAIL}=test

# version TREE: create the archive of TREE, and print its version. Messages go to the file "log".
version() { "$1/qdiskd/packages/dist.sh" 2> log | sed 's/.*qdisk-//; s/\.tar\.gz$//'; }
# packed FILE: print FILE as it is in the archive of the directory "tree".
packed() { tar -xOf tree/build/dist/*.tar.gz --wildcards "*/$1" 2> /dev/null; }
same_archive() { [ "$(version tree)" = "$latest" ] && [ ! -s log ] && cmp {origin,tree}/build/dist/*; }

# Each of these creates the directory "tree" from the latest commit.
clone() { rm -rf tree && git -c advice.detachedHead=false clone -q "$@" "file://$dir/origin" tree; }
unpack() { rm -rf tree && mkdir tree && tar -xf origin/build/dist/* -C tree --strip-components=1; }

# commit RELEASE TIME: add a commit, and append its version to the array "versions".
commit() {
	echo "$1" > origin/qdiskd/VERSION
	echo "$2" >> origin/file
	git -C origin add -A && GIT_AUTHOR_DATE=$2 GIT_COMMITTER_DATE=$2 git -C origin commit -qm change &&
		latest=$(version origin) && versions+=("$latest") || exit 99
}

# tag RELEASE: tag the latest commit, and append its new version to the array "versions".
tag() { git -C origin tag -am release "v$1" && latest=$(version origin) && versions+=("$latest") || exit 99; }

# ascending VERSION...: both package managers must consider each version newer than the one before.
ascending() {
	while [ $# -gt 1 ]; do
		dpkg --compare-versions "$1-1~debian13" lt "$2-1~debian13" || { diag "dpkg: $1 >= $2"; return 1; }
		[ "$(rpm --eval "%{lua:print(rpm.vercmp('$1', '$2'))}")" = -1 ] || { diag "rpm: $1 >= $2"; return 1; }
		shift
	done
}

untagged_commit_sorts_below_the_release() { ascending 1.8.0 "$latest" "$latest.dirty" 1.9.0; }
tag_identifies_release_without_history() { [ "$latest" = 1.9.0 ] && clone --depth 1 && same_archive; }
commit_before_the_tag_keeps_its_version() {
	clone && git -C tree checkout -q HEAD^ && [ "$(version tree)" = "${versions[-3]}" ]
}
clone_without_the_tag_sorts_below_the_release() { clone --no-tags && ascending 1.8.0 "$(version tree)" 1.9.0; }
edited_release_is_a_snapshot() { unpack && echo edit > tree/file && ascending 1.9.0 "$(version tree)" 1.9.1; }
shallow_clone_gives_the_same_archive() (umask 077 && clone --depth 1 --no-tags && TZ=EAST-14 same_archive)
full_clone_gives_the_same_archive() { clone && same_archive; }
unpacked_archive_gives_the_same_archive() { unpack && touch tree/file && same_archive; }

clone_of_another_user_is_read_but_not_changed() {
	clone && chown -R nobody tree && same_archive && [ -z "$(find tree/.git ! -user nobody)" ]
}

# The argument of these tests is "clone" or "unpack".
edit_is_packed_and_marked() {
	$1 && echo edit > tree/file && [ "$(version tree)" = "$latest.dirty" ] && [ "$(packed file)" = edit ] &&
		grep -q 'local changes' log
}
deletion_is_packed_and_marked() { $1 && rm tree/file && [ "$(version tree)" = "$latest.dirty" ] && ! packed file; }
untracked_file_is_left_out_and_named() {
	$1 && touch tree/secret && [ "$(version tree)" = "$latest" ] && ! packed secret && grep -q secret log
}

export_is_a_snapshot() {
	rm -rf tree && git -C origin archive --prefix=tree/ HEAD | tar -x &&
		ascending 1.8.0 "$(version tree)" 1.9.0 && packed file | cmp - origin/file
}
bad_version_is_rejected() { clone && echo 2.0-rc1 > tree/qdiskd/VERSION && ! version tree && grep -q qdiskd/VERSION log; }

checks() { for name; do check "$name" "$name"; done; }

git init -q -b main origin && echo /build/ > origin/.gitignore || exit 99
versions=()
commit 1.8.0 2020-01-01T10:00:00Z
tag 1.8.0
commit 1.9.0 2020-01-02T09:00:00Z
commit 1.9.0 2020-01-02T10:00:00Z
checks untagged_commit_sorts_below_the_release shallow_clone_gives_the_same_archive
check edit_before_the_tag_is_marked_in_clone edit_is_packed_and_marked clone
check edit_before_the_tag_is_marked_in_archive edit_is_packed_and_marked unpack
tag 1.9.0
checks tag_identifies_release_without_history commit_before_the_tag_keeps_its_version \
	clone_without_the_tag_sorts_below_the_release edited_release_is_a_snapshot

# Several commits in one second are followed by a later one whose local time is earlier.
for _ in 1 2 3 4 5 6; do commit 1.9.0 2020-01-02T10:00:00Z; done
commit 1.9.0 2020-01-02T03:00:00-0800
checks full_clone_gives_the_same_archive unpacked_archive_gives_the_same_archive \
	clone_of_another_user_is_read_but_not_changed export_is_a_snapshot bad_version_is_rejected
for name in {edit,deletion}_is_packed_and_marked untracked_file_is_left_out_and_named; do
	check "${name}_in_clone" "$name" clone
	check "${name}_in_archive" "$name" unpack
done

versions+=("$latest.dirty")
commit 1.9.0 2020-02-01T10:00:00Z
commit 1.9.1 2020-03-01T10:00:00Z
tag 1.9.1
commit 1.9.1 2020-04-01T10:00:00Z
commit 1.10.0 2020-05-01T10:00:00Z
tag 1.10.0
check snapshots_sort_between_releases ascending "${versions[@]}"
tap_done
