#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# dist.sh: create the source archive build/dist/qdisk-VERSION.tar.gz, and print its path. The same
# sources always give the same archive. The README in this directory explains the version.
#
# Each from_* function examines one kind of source tree. It lists the files to pack in $dir/files
# and the files to leave out in $dir/others, and sets these variables:
#
#	time       the time of the commit, in seconds since 1970
#	snapshot   the part of a snapshot's version that identifies the commit
#	version    the version of the unmodified sources
#	modified   not empty if the files differ from the commit
set -eu -o pipefail
export LC_ALL=C TZ=UTC0
unset GZIP TAR_OPTIONS
umask 022
cd "$(dirname "$0")/../.."

# This file exists only in an archive. It records the variables above and a checksum of each file.
manifest=qdiskd/packages/MANIFEST

die() { echo "make dist: $*" >&2; exit 1; }

# Naming the repository lets git read a clone that another user owns. The caller already trusts that
# user, because this script is part of the clone. Without the optional locks, git writes nothing.
repository() { git --git-dir=.git --no-optional-locks -c core.quotePath=false -c log.showSignature=false "$@"; }

all_files() { find . \( -path ./build -o -path ./.git -o -path ./$manifest \) -prune -o ! -type d -printf '%P\n' | sort; }
timestamp() { date -d "@$time" +%Y%m%d%H%M%S; }

# Print the version of HEAD. For dpkg and rpm, "~" sorts below the release and "+" above it.
head_version() {
	if [ -n "$(repository tag --points-at HEAD "v$release")" ]; then
		echo "$release"
	elif [ -n "$(repository tag --merged HEAD "v$release")" ]; then
		echo "$release+$snapshot"
	else
		echo "$release~$snapshot"
	fi
}

from_clone() {
	local commit serial
	command -v git > /dev/null || die "$PWD is a git clone, but git is missing. Install git."
	commit=$(repository rev-parse HEAD)
	time=$(repository log -1 --format=%ct)
	# A rebase creates several commits in one second.
	serial=$(repository rev-list --count --max-age="$time" HEAD)
	snapshot=$(timestamp).$serial.g${commit:0:7}
	version=$(head_version)
	modified=$(repository status --porcelain --untracked-files=no)
	repository ls-files > "$dir/files"
	repository ls-files --others --exclude-standard > "$dir/others"
}

from_archive() {
	read -r version snapshot time < $manifest || time=
	[[ $time =~ ^[0-9]+$ ]] || die "line 1 of $manifest is damaged. Unpack the archive again."
	modified=
	tail -n +2 $manifest | sha256sum --check --status 2> /dev/null || modified=yes
	sed '1d; s/^[0-9a-f]*  //' $manifest > "$dir/files"
	all_files | comm -23 - "$dir/files" > "$dir/others"
}

# The output of "git archive", which forges offer for download, has neither a history nor a manifest.
# Its files have the time of the commit.
from_export() {
	all_files > "$dir/files"
	time=$(xargs -d '\n' stat -c %Y -- < "$dir/files" | sort -n | tail -n 1)
	snapshot=$(timestamp).0.export
	version=$release~$snapshot
	modified=
}

# pack NAME: write the archive to standard output, with NAME as its top directory.
pack() {
	mkdir -p "$dir/${manifest%/*}"
	all_files | comm -12 - <(sort -u "$dir/files") > "$dir/present"
	{
		echo "$version $snapshot $time"
		xargs -d '\n' sha256sum -- < "$dir/present"
	} > "$dir/$manifest"
	tar -c --format=gnu --mtime="@$time" --owner=0 --group=0 --numeric-owner --mode=a=rX,u+w \
		--hard-dereference --transform="s|^|$1/|S" --verbatim-files-from -T "$dir/present" \
		-C "$dir" $manifest | gzip -n
}

release=$(< qdiskd/VERSION)
[[ $release =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] ||
	die "qdiskd/VERSION contains '$release'. Write three numbers, such as 1.2.3."
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

if [ -e $manifest ]; then
	from_archive
elif [ -e .git ]; then
	from_clone
else
	from_export
fi
if [ -n "$modified" ]; then
	case $version in
	"$release" | "$release"+*) version=$release+$snapshot.dirty ;;
	*) version=$release~$snapshot.dirty ;;
	esac
	echo "make dist: the archive includes your local changes, so its version ends in .dirty" >&2
fi
if [ -s "$dir/others" ]; then
	echo "make dist: these untracked files are left out; to include them, use 'git add' in a clone:" >&2
	sed 's/^/    /' "$dir/others" >&2
fi

pack "qdisk-$version" > "$dir/archive"
mkdir -p build/dist
rm -f build/dist/qdisk-*.tar.gz
mv "$dir/archive" "build/dist/qdisk-$version.tar.gz"
echo "build/dist/qdisk-$version.tar.gz"
