# SPDX-License-Identifier: BSD-3-Clause
# definitions.awk: read the mutants' definitions for run.sh. README describes their format.
#
#   awk -f definitions.awk FILE...
#	Print "NAME<tab>FILE<tab>FIELD<tab>VALUE" for each field. A mutant that is defined twice, or
#	that does not apply to the sources, gets a field "Error".
#   awk -f definitions.awk -v mutant=NAME -v to=DIR FILE...
#	Write the files that the mutant changes to DIR, and print their names.

function field(name, key, value) {
	if (mutant == "")
		print name "\t" home[name] "\t" key "\t" value
}

# Return a source file as one string, with a line break before and after each line.
function source(file,	line, text) {
	if (!(file in original)) {
		while ((getline line <file) > 0)
			text = text "\n" line
		close(file)
		original[file] = text "\n"
	}
	return original[file]
}

# Apply one change to the array "changed". Return an error message, or "" on success.
function change(file, old, new,	text, at) {
	text = (file in changed) ? changed[file] : source(file)
	at = index(text, old "\n")
	if (!at)
		return "the lines that it changes are not in " file
	if (index(substr(text, at + 1), old "\n"))
		return "the lines that it changes are in " file " more than once"
	changed[file] = substr(text, 1, at - 1) new substr(text, at + length(old))
	return ""
}

# Apply all changes of the mutant. Return an error message, or "".
function apply(name,	i, error) {
	if (!changes[name])
		return name " is not defined, or changes nothing"
	for (i = 1; i <= changes[name] && error == ""; i++)
		error = change(path[name, i], before[name, i], after[name, i])
	return error
}

FNR == 1 { name = ""; part = 0 }
/^= / {
	name = $2
	sub(/:$/, "", name)
	if (name in home)
		field(name, "Error", "it is also defined in " FILENAME)
	home[name] = FILENAME
	part = 0
	field(name, "Name", name)
	next
}
name == "" { next }
/^@@ / { part = ++changes[name]; path[name, part] = $2; next }
part && /^[ -]/ { before[name, part] = before[name, part] "\n" substr($0, 2) }
part && /^[ +]/ { after[name, part] = after[name, part] "\n" substr($0, 2) }
!part && /^(Breaks|Seeds|Scenario|Test|Lockstep): / {
	field(name, substr($1, 1, length($1) - 1), substr($0, length($1) + 2))
}

END {
	if (mutant != "") {
		if (apply(mutant) != "")
			exit 1
		for (file in changed) {
			printf "%s", substr(changed[file], 2) >(to "/" file)
			print file
		}
		exit
	}
	for (name in home) {
		split("", changed)
		if ((error = apply(name)) != "")
			field(name, "Error", error)
	}
}
