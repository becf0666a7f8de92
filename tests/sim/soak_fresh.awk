# SPDX-License-Identifier: BSD-3-Clause
# Judges the output of "sim --seeds fresh --keep-going". The first file is qdiskd/doc/proof.txt. Only the
# properties in its section "Availability" may be violated; any other code counts as safety. Prints TAP
# diagnostics, and exits with 1 if the campaign has failed.

function fail(reason) {
	print "# FAILED: " reason
	failed = 1
}

# A heading is underlined. The name of a property is alone on its line, and its definition is indented.
NR == FNR {
	if (/^(---+|===+)$/)
		section = previous
	else if (section == "Availability" && /^    / && previous ~ /^[a-z-]+$/)
		availability[previous ":"] = 1
	previous = $0
	next
}

/^seeds from / { print "# " $0 }

# The next line is the command that repeats the run.
$1 == "VIOLATION" {
	violation = $0
	is_tolerated = $2 in availability
	getline
	if (is_tolerated)
		print "# " violation "; again by: " $0
	else
		fail(violation "; again by: " $0)
}

/^a worker died/ { fail($0) }

$2 == "seeds," {
	print "# " $0
	finished = 1
}

END {
	if (!finished)
		fail("the simulator has not finished")
	exit failed
}
