#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# build.sh DIR: render the manual pages as HTML in DIR.
#
# The index consists of front.html and the list of pages at the end of qdisk-overview(7). It shows
# the charts of "make bench", and why-sample.html, which is the unedited report.html of:
#	tests/demo/report.sh FOLDER "cable master" 20 2
set -eu
here=$(cd "$(dirname "$0")" && pwd)
top=$(cd "$here/../../.." && pwd)
title='qdisk: the manual'
rm -rf "$1"
mkdir -p "$1"
to=$(cd "$1" && pwd)
cp "$here/style.css" "$here/why-sample.html" "$top"/tests/bench/*.svg "$to"

cd "$top/man"	# mandoc links to pages in this directory locally, and to all others at Debian
for page in *.[1-8]; do
	mandoc -T html -O style=style.css,toc,man='%N.%S.html;https://manpages.debian.org/%N.%S' "$page" |
		awk -f "$here/section_links.awk" |
		sed "s|<html>|<html lang=\"en\">|
			s|https://manpages.debian.org/ocf_qdisk_health.7|qdisk-heuristics.7.html#THE_HEALTH_AGENT|g
			s|<title>.*</title>|<title>${page%.*}(${page##*.})</title>|
			s|^<body>|&<nav><a href=\"index.html\">$title</a></nav>|" > "$to/$page.html"
done
cd "$to"
{
	sed "s|<title>.*</title>|<title>$title</title>|; /<\/head>/q" qdisk-overview.7.html
	echo '<body>'
	cat "$here/front.html"
	sed '1,/ id="SEE_ALSO"/d' qdisk-overview.7.html | sed -n '/<p /,/<\/section>/p' | sed '$d'
	echo '</main></body></html>'
} > index.html
