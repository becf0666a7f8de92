# SPDX-License-Identifier: BSD-3-Clause
# Compares the output of "sim --keep-going" with soak.txt, which is the first file. The variable
# `campaign` names the campaign. Prints TAP diagnostics, and exits with 1 if the campaign has failed.

function fail(reason) {
	print "# FAILED: " reason
	failed = 1
}

NR == FNR {
	for (i = 4; $1 == "usual" && i <= NF; i++) {
		if (split($i, item, "=") == 2 && item[1] == campaign)
			usual[$2 " " $3] = item[2]
	}
	next
}

# The next line is the command that repeats the run.
$1 == "VIOLATION" {
	violation = $0
	getline
	fail(violation "; again by: " $0)
}

$1 == "exception" {
	print "# " $0
	name = $2 " " $3
	runs[name] = $4
	if (!(name in usual))
		fail("soak.txt does not list that exception for this campaign")
}

/^a worker died/ { fail($0) }

$2 == "seeds," {
	print "# " $0
	finished = 1
}

END {
	if (!finished)
		fail("the simulator has not finished")
	for (name in usual) {
		if (runs[name] > 2 * usual[name] + 5 || usual[name] > 2 * runs[name] + 5)
			fail(name " was needed in " (runs[name] + 0) " runs instead of " usual[name])
	}
	exit failed
}
