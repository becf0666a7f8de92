#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# build.sh DIR: render the manual pages as HTML in DIR, with qdisk-overview(7) as the index page.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
pages=$(cd "$here/../../../man" && pwd)
rm -rf "$1"
mkdir -p "$1"
to=$(cd "$1" && pwd)
cp "$here/style.css" "$to"

cd "$pages"	# mandoc links to pages in this directory locally, and to all others at Debian
for page in *.[1-8]; do
	mandoc -T html -O style=style.css,toc,man='%N.%S.html;https://manpages.debian.org/%N.%S' "$page" |
		awk -f "$here/section_links.awk" |
		sed "s|<html>|<html lang=\"en\">|
			s|<title>.*</title>|<title>${page%.*}(${page##*.})</title>|
			s|^<body>|&<nav><a href=\"index.html\">Quorum disk: the manual</a></nav>|" > "$to/$page.html"
done
cd "$to"
sed 's|<title>.*</title>|<title>Quorum disk: the manual</title>|; s|^<body>|<body class="index">|' \
	qdisk-overview.7.html > index.html
