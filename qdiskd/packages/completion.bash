# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
# Bash completion for qdisk-tool, qdiskd and mkqdisk. Commands and options are taken from --help.
# For all other arguments, bash completes file names.

# _qdisk_commands PROGRAM: print the commands that the help lists.
_qdisk_commands() {
	"$1" --help 2> /dev/null | sed -nE 's/^  ([a-z][a-z-]*)  .*/\1/p'
}

# _qdisk_options PROGRAM [COMMAND]: print the options in the usage line and in the list of options.
_qdisk_options() {
	echo --help
	"$@" --help 2> /dev/null | sed -nE '/^usage:/p; /^ {2,6}-/ { s/^ +//; s/  .*//; p; }' |
		tr -s '][|, ' '\n' | grep -xE -- '-[[:alpha:]]|--[[:alnum:]-]+'
}

# _qdisk_complete PROGRAM WORD: set COMPREPLY to the completions of WORD.
_qdisk_complete() {
	local program=$1 word=$2 words='' IFS=$' \t\n'
	if [[ ${program##*/} != qdisk-tool ]]; then
		[[ $word != -* ]] || words=$(_qdisk_options "$program")
	elif ((COMP_CWORD == 1)) && [[ $word == -* ]]; then
		words=$(_qdisk_options "$program")
	elif ((COMP_CWORD == 1)); then
		words=$(_qdisk_commands "$program")
	elif [[ $word == -* ]] && _qdisk_commands "$program" | grep -qxF -- "${COMP_WORDS[1]}"; then
		words=$(_qdisk_options "$program" "${COMP_WORDS[1]}")
	fi
	mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word" | sort -u)
}

complete -o default -F _qdisk_complete qdisk-tool qdiskd mkqdisk
