# SPDX-License-Identifier: BSD-3-Clause
# Rules that build and run the fuzz targets; included by the Makefile. tests/fuzz/README lists the
# external input that each target covers.

# ---- Fuzzing: make fuzz [TARGET=label] [SECONDS=180] ----

F := $B
# A target may #include the source file that it tests. The target's object precedes the archives
# on the link line, so its definitions take precedence.
$(fuzz_targets:%=$F/%): $F/%: $(call obj,tests/fuzz/fuzz.c tests/fuzz/fuzz_params.c) $B/obj/tests/fuzz/fuzz_%.o $T/fixtures.a $B/libqdisk.a
	$(call link,-fsanitize=fuzzer $(libs))
.PHONY: fuzz-programs fuzz fuzz-corpus check-fuzz
ifdef FUZZ
fuzz-programs: $(fuzz_targets:%=$F/%)
else
fuzz-programs:
	$(Q)$(MAKE) --no-print-directory FUZZ=1 fuzz-programs
endif
# Run every target, or only TARGET, for SECONDS each. The next run resumes from the inputs that
# this one has found.
TARGET ?= $(fuzz_targets)
fuzz: fuzz-programs
	$(Q)tests/fuzz/fuzz.sh run $(SECONDS) $(TARGET)
# Check that no uninitialized byte is written to the quorum disk. This runs some fuzz targets under
# clang's MemorySanitizer, and the unit tests of the disk format and the engine under valgrind.
.PHONY: lint-memory
fuzz_memory := label block engine protocol
ifdef FUZZ
lint-memory: $(fuzz_memory:%=$F/%)
	$(Q)FUZZ_BUILD=$(CURDIR)/$B tests/fuzz/fuzz.sh run 10 $(fuzz_memory)
else
memory_programs := $(filter $T/unit/format/% $T/unit/engine/%,$(unit_programs))
lint-memory: $(memory_programs)
	$(Q)$(MAKE) --no-print-directory FUZZ=1 MEMORY=1 lint-memory
	$(Q)for p in $(memory_programs); do \
		valgrind -q --error-exitcode=9 --leak-check=full $$p >$B/memory.out 2>&1 || { tail -n 40 $B/memory.out; exit 1; }; \
		echo "ok    valgrind $${p##*/}"; done
endif
# Rebuild the checked-in corpus from all inputs found so far. Review the changes before committing.
fuzz-corpus: fuzz-programs
	$(Q)tests/fuzz/fuzz.sh corpus $(TARGET)
