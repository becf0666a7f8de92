# SPDX-License-Identifier: BSD-3-Clause
# Rules that build and run the fuzz targets; included by the Makefile. tests/fuzz/README lists the
# external input that each target covers.

# ---- Fuzzing: make fuzz [TARGET=label] [SECONDS=180] ----

F := $B
# A target may #include the source file that it tests. The target's object precedes the archives
# on the link line, so its definitions take precedence.
$(fuzz_targets:%=$F/%): $F/%: $(call obj,tests/fuzz/fuzz.c tests/fuzz/fuzz_params.c) $B/obj/tests/fuzz/fuzz_%.o $T/fixtures.a $B/libqdisk.a
	$(call link,-fsanitize=fuzzer $(libs))
# "make tests FUZZ=1" builds the targets. With MEMORY=1, it builds those for MemorySanitizer.
memory_targets := label block engine protocol
ifdef FUZZ
tests: $(addprefix $F/,$(if $(MEMORY),$(memory_targets),$(fuzz_targets)))
endif
# Run every target, or only TARGET, for SECONDS each. The next run resumes from the inputs that
# this one has found.
TARGET ?= $(fuzz_targets)
.PHONY: fuzz
fuzz:
	$(Q)$(build) tests FUZZ=1
	$(Q)FUZZ_SEED=$(SEED) tests/fuzz/fuzz.sh run $(SECONDS) $(TARGET)
# Check that no uninitialized byte is written to the quorum disk. This runs some fuzz targets under
# clang's MemorySanitizer, and the unit tests of the disk format and the engine under valgrind.
memory_programs := $(filter $T/unit/format/% $T/unit/engine/%,$(unit_programs))
define lint_memory
	$(Q)$(build) $(memory_programs)
	$(Q)$(build) tests FUZZ=1 MEMORY=1
	$(Q)FUZZ_SEED=1 FUZZ_BUILD=$(CURDIR)/build/fuzz-memory tests/fuzz/fuzz.sh run 10 $(memory_targets)
	$(Q)for p in $(memory_programs); do \
		valgrind -q --error-exitcode=9 --leak-check=full $$p >$B/memory.out 2>&1 || { tail -n 40 $B/memory.out; exit 1; }; \
		echo "ok    valgrind $${p##*/}"; done
endef
