# SPDX-License-Identifier: BSD-3-Clause
# page_edit.awk: apply an excerpt from a manual page to a configuration file, and print the result.
# page.inc describes the notation.
#
# Usage: awk -f page_edit.awk EXCERPT FILE
#
# The lines of the excerpt are in mark[] and text[], and those of the file in file[]. A section is
# identified by the number of its opening line; 0 is the whole file.

function fail(message) { print "page_edit: " message > "/dev/stderr"; exit 1 }
function trim(line) { gsub(/^[ \t]+|[ \t]+$/, "", line); return line }
function opens(line) { return trim(line) ~ /^[^#:]*[{]$/ }
function closes(line) { return trim(line) == "}" }
function any_value(line) { sub(/:.*/, ": ...", line); return line }

function insert(at, line,    i) {
	for (i = ++lines; i > at; i--) file[i] = file[i - 1]
	file[at] = line
}
function remove(first, last,    i) {
	for (i = last + 1; i <= lines; i++) file[first++] = file[i]
	lines = first - 1
}

# Return the last line of the setting or section that starts at this line of the list.
function end_of(list, at,    depth) {
	for (; at in list; at++)
		if (!(depth += opens(list[at]) - closes(list[at]))) return at
	fail("a section is not closed")
}
function section_end(section) { return section ? end_of(file, section) : lines + 1 }

# Add a line at the end of a section, and return its number.
function append(section, line,    at, indent) {
	at = section_end(section)
	if (section && match(file[section], /^[ \t]*/)) indent = substr(file[section], 1, RLENGTH) "\t"
	insert(at, indent line)
	if (opens(line)) insert(at + 1, indent "}")
	return at
}

# Return the first matching line that is directly in the section and follows line "after", or 0.
function find(section, line, after,    at, end) {
	end = section_end(section)
	for (at = section + 1; at < end; at = end_of(file, at) + 1)
		if (at > after && (trim(file[at]) == line || any_value(trim(file[at])) == line)) return at
	return 0
}

# Return the subsection that the excerpt opens at line "first", or 0. It must contain the settings
# that have the same mark as that line.
function find_section(section, first,    at, i, differs) {
	while ((at = find(section, text[first], at))) {
		differs = 0
		for (i = first + 1; !closes(text[i]); i = end_of(text, i) + 1)
			if (mark[i] == mark[first] && !opens(text[i]) && !find(at, text[i], 0)) differs = 1
		if (!differs) return at
	}
	return 0
}

function edit_setting(section, i,    at) {
	at = find(section, mark[i] == "+" ? any_value(text[i]) : text[i], 0)
	if (mark[i] == " " && !at) fail("the file has no line \"" text[i] "\" in that section")
	if (mark[i] == "-" && at) remove(at, at)
	if (mark[i] == "+" && at) file[at] = substr(file[at], 1, match(file[at], /[^ \t]/) - 1) text[i]
	if (mark[i] == "+" && !at) append(section, text[i])
}

# Apply the excerpt to the section, from line i to the matching closing brace.
function edit_section(section, i,    at) {
	for (; i <= count && !closes(text[i]); i = end_of(text, i) + 1) {
		if (!opens(text[i])) {
			edit_setting(section, i)
			continue
		}
		at = find_section(section, i)
		if (mark[i] != "-") edit_section(at ? at : append(section, text[i]), i + 1)
		else if (at) remove(at, end_of(file, at))
	}
}

# Apply an excerpt that has no sections.
function edit_text(    i, at, column, new) {
	for (i = 1; i <= count; i++) {
		if (mark[i] == "+") {
			insert(at = (at ? at : lines) + 1, text[i])
			continue
		}
		for (at++; at <= lines && !(column = index(file[at], text[i])); at++) continue
		if (at > lines) fail("the file does not contain \"" text[i] "\"")
		if (mark[i] != "-") continue
		new = mark[i + 1] == "+" ? text[i + 1] : ""
		file[at] = substr(file[at], 1, column - 1) new substr(file[at], column + length(text[i]))
		if (new != "") i++
	}
}

FILENAME != ARGV[1] { file[++lines] = $0; before = before $0 "\n"; next }
!/^[-+ ] *(\.\.\.)?$/ {
	mark[++count] = substr($0, 1, 1)
	text[count] = trim(substr($0, 2))
}
END {
	if (opens(text[1])) edit_section(0, 1)
	else edit_text()
	for (n = 1; n <= lines; n++) result = result file[n] "\n"
	if (result == before) fail("the lines in the manual page do not change the file")
	printf "%s", result
}
