# SPDX-License-Identifier: BSD-3-Clause
# Turn references to a section of another manual page into links to that section.
#
# mdoc has no macro for such a reference. The pages write it as an .Xr line followed by a .Dq line,
# which mandoc renders as a link to the top of the page and a quoted heading. This filter reads
# mandoc's HTML, and extends each such link to a local page.

# Return the ID that mandoc gives to this heading.
function anchor(heading) {
	gsub(/[ \n]+/, "_", heading)
	gsub(/[^A-Za-z0-9!$&'()*+,.\/:;=?@_-]/, "_", heading)
	return heading
}

{ rest = rest $0 "\n" }

END {
	while (match(rest, /href="[^":]*\.html">[^<]*<\/a>,[ \n]+&#x201C;[^&<]*&#x201D;/)) {
		printf "%s", substr(rest, 1, RSTART - 1)
		link = heading = substr(rest, RSTART, RLENGTH)
		rest = substr(rest, RSTART + RLENGTH)
		gsub(/^.*&#x201C;|&#x201D;/, "", heading)
		sub(/">/, "#" anchor(heading) "\">", link)
		sub(/<\/a>/, "", link)
		printf "%s</a>", link
	}
	printf "%s", rest
}
