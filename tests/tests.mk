# SPDX-License-Identifier: BSD-3-Clause
# Rules that build the test programs, and the targets that run them. The top-level Makefile includes
# this file and provides the variables and rules used here. Paths are relative to the top directory.

# ---- Unit tests: the directories in tests/unit mirror the source directories ----

T := $B/tests
# The compiler cannot tell that a failed assertion of cmocka ends the test, and a crash fails it too.
$B/obj/tests/%.o: WARN += -Wno-null-dereference
unit_src := $(sort $(wildcard tests/unit/*/test_*.c))
unit_programs := $(unit_src:tests/unit/%.c=$T/unit/%)
$(call obj,$(unit_src)): extra_cppflags = -DTESTS='"$(CURDIR)/tests"'

# The test fixtures, plus libcman's objects, which are in no other archive.
$T/fixtures.a: $(call obj,$(sort $(filter-out $(unit_src),$(wildcard tests/unit/*.c tests/unit/*/*.c))) $(libcman_src))
	$(archive)
$(unit_programs): $T/%: $B/obj/tests/%.o $$(call obj,$$(wildcard tests/$$(*D)/*_fixture.c)) $T/fixtures.a $B/libqdisk.a
	$(call link,-lcmocka $(libs))
$T/unit/config/test_config $T/unit/config/test_validate: | $B/qdisk-readconf
$(filter $T/unit/system/test_log%,$(unit_programs)): | $B/qdisk-log-writer
$(filter $T/unit/fence/%,$(unit_programs)): | $B/qdisk-fence-helper $B/qdisk-run-agent $B/qdisk-readconf $B/qdisk-run-client

# ---- The simulator and its model of corosync ----

sim_libs = $(call pkg_libs,zlib) -lm
$T/sim.a: $(call obj,$(sort $(filter-out tests/sim/sim.c,$(wildcard tests/sim/*.c tests/sim/scenarios/*.c))))
	$(archive)
# Link the objects, not sim.a. No code refers to a scenario by name, so the linker would omit the
# scenarios if they came from an archive.
$T/sim: $(call obj,$(sort $(wildcard tests/sim/*.c tests/sim/scenarios/*.c))) $B/libqdisk.a
	$(call link,$(sim_libs))
$T/model: $(call obj,$(sort $(wildcard tests/sim/model/*.c))) $T/sim.a $B/libqdisk.a
	$(call link,$(sim_libs))

# Record the commit, so that the report of a failing seed can name it. When the commit changes, only
# the file that prints it is recompiled.
$B/commit.h: FORCE
	$(Q)mkdir -p $(@D); commit=$$(test -e .git && git describe --always --dirty 2>/dev/null) || commit=unknown; \
		echo "#define SIM_COMMIT \"$$commit\"" >$@.new; \
		if cmp -s $@.new $@; then rm $@.new; else mv $@.new $@; fi
$B/obj/tests/sim/report.o: $B/commit.h
$B/obj/tests/sim/report.o: extra_cppflags = -include $B/commit.h

# ---- Programs that the shell tests use ----

rig_programs := sampler split_brain_check mono nodereboot faultlun lunprobe fakedog mountwatch fetch pulse
cluster_programs := cs_probe cman_tool_probe libcman_client libcman_limits local_user model_probe
device_programs := test_aio test_aio_errors test_reopen_helper test_runner_hung test_scheduler test_watchdog lun_tool status_daemon
vm_programs := $T/vm/witness $T/vm/writer
helpers := $(vm_programs) $T/rig/wallclock.so $T/rig/nopaths.so $(rig_programs:%=$T/rig/%) $(cluster_programs:%=$T/cluster/%) \
	$(device_programs:%=$T/device/%) $T/model $T/demo/loopback.so

# The programs that `make check` needs.
short_programs = all $(unit_programs) $(short_sim) $(filter-out $(vm_programs),$(helpers))

with_fuse := faultlun fakedog
faultlun_src := $(wildcard tests/lib/rig/faultlun*.c)
$(call obj,$(faultlun_src) tests/lib/rig/fakedog.c): extra_cppflags = $(shell $(PKG_CONFIG) --cflags fuse3)
$T/rig/faultlun: $(call obj,$(faultlun_src))
$(rig_programs:%=$T/rig/%): $T/rig/%: $B/obj/tests/lib/rig/%.o
	$(call link,$(if $(filter $*,$(with_fuse)),$(call pkg_libs,fuse3)) $(libs) -lm)

# These libraries are preloaded into the programs that run on a test node.
$(call obj,tests/lib/rig/wallclock.c tests/lib/rig/nopaths.c tests/demo/loopback.c): \
	extra_cppflags = -fPIC
$T/rig/wallclock.so $T/rig/nopaths.so: $T/rig/%.so: $B/obj/tests/lib/rig/%.o
$T/demo/loopback.so: $(call obj,tests/demo/loopback.c)
$T/rig/wallclock.so $T/rig/nopaths.so $T/demo/loopback.so:
	$(call say,LD,$@)
	$(Q)mkdir -p $(@D); $(CC) -shared -o $@ $<

$(device_programs:%=$T/device/%): $T/device/%: $B/obj/tests/integration/device/%.o $(call obj,tests/integration/device/aio_lun.c) $T/fixtures.a $B/libqdisk.a
	$(call link,-lcmocka $(libs))

$T/device/test_scheduler: $(call obj,tests/integration/device/random_cib.c)

$(vm_programs): $T/vm/%: $B/obj/tests/system/vm/%.o
	$(call link)
$T/cluster/cs_probe $T/cluster/local_user $T/cluster/model_probe: $T/cluster/%: $$(call obj,$$(wildcard tests/integration/cluster/*/$$*.c)) $B/libqdisk.a
	$(call link,$(libs))
$T/cluster/cman_tool_probe: $B/obj/tests/integration/cluster/cman/cman_tool_probe.o $B/libcman.so.3
	$(call link,$(libs) -L$B -lcman -Wl$(comma)-rpath$(comma)$(CURDIR)/$B)
# Build these as an existing libcman client would be built: with only -Wall and -lcman.
$T/cluster/libcman_client $T/cluster/libcman_limits: $T/cluster/%: tests/integration/cluster/cman/%.c include/libcman.h $B/libcman.so.3
	$(call say,CC,$<)
	$(Q)mkdir -p $(@D)
	$(Q)$(CC) -Wall $(if $(WERROR),-Werror) $(CFLAGS) -Iinclude -o $@ $< $(LDFLAGS) -L$B -lcman -Wl$(comma)-rpath$(comma)$(CURDIR)/$B

# ---- Test groups and the targets that run them ----

# undefined.sh uses valgrind, which cannot run a program that has sanitizers.
check_unit := $(unit_programs) $(if $(SANITIZE),,tests/unit/engine/undefined.sh)
# These test the judges of the other tests.
check_judges := tests/lib/tools/rerun_test.sh tests/lib/tools/run_test.sh tests/lib/rig/split_brain_check_test.sh
check_text := $(patsubst %,tests/lint/%.sh,docs layers clients libc)
check_jobs := tests/lint/jobs.sh
# These check the tools that only other tests use.
check_upkeep := $(patsubst %,tests/lint/%.sh,page_edit bench_report mutants)
short_sim := $T/sim-check $T/model-check
check_sim := $(short_sim) tests/sim/command.sh
check_mutants := tests/mutants/run.sh
check_model := tests/model/check.sh
check_heuristics := $(sort $(wildcard tests/integration/heuristics/*.sh))
check_device := $(filter $T/device/test_%,$(device_programs:%=$T/device/%)) $(sort $(wildcard tests/integration/device/*.sh))
# These need large packages, which only check-all installs.
check_large := $(patsubst %,tests/integration/device/%.sh,metrics report_layout)
fuzz_targets := label block history eventlog engine protocol clusterconf wire runtime_config reply status request answer agent metadata \
	discover probe pacemaker host texts liveness_msg cpg data redact editor cib_change journal marker task guests
check_fuzz := tests/fuzz/smoke.sh
check_elsewhere := $(patsubst %,tests/system/machines/%.sh,dist install rpm) tests/system/vm/kvm.sh
check_vm := tests/system/vm/vm.sh
# These take precedence over other processes, so only virtual machine tests may run beside them.
check_storage := $(patsubst %,tests/system/vm/%.sh,san nvme nfs scsi gfs2 mpath)
check_everyday := tests/integration/transient_faults/everyday.sh
check_cman := $(sort $(wildcard tests/integration/cluster/cman/cman_tool_*.sh tests/integration/cluster/cman/libcman_*.sh))
check_cluster := $(filter-out $(check_judges),$(sort $(wildcard tests/lib/rig/*_test.sh))) \
	$(patsubst %,tests/integration/service/%.sh,even_split service cable) \
	$(filter-out $(check_cman),$(sort $(wildcard tests/integration/cluster/*/*.sh)))
# The longest cluster scripts begin first, so that no lane is left running alone at the end.
check_long := $(patsubst %,tests/integration/cluster/%.sh, \
	fencing/startup_wait configuration/add_remove_disk disk/outage configuration/task_sequences \
	fencing/pacemaker_news diagnosis/why configuration/edited_files diagnosis/operator_messages \
	fencing/fence_coordination disk/other_disks configuration/coordinated_restart \
	manual/troubleshooting configuration/no_cluster_conf fencing/shared_network random/random_faults)
# These scripts run three or four clusters at once, which would stall those of other lanes for seconds.
check_alone := tests/integration/cluster/corosync/corosync_model.sh tests/integration/service/service.sh
# All scenarios of these scripts are long, so only `make soak SOAK=rounds` runs them.
check_only_long := tests/integration/cluster/manual/readme_stanza.sh
check_only_long += tests/integration/cluster/manual/postgresql.sh
# What users run first, and the main guarantees, on real corosync. The longest script comes first.
check_promises := $(patsubst %,tests/integration/cluster/%.sh,configuration/first_steps quorum/node_failure \
	quorum/two_nodes quorum/partition cman/cman_tool_guide cman/libcman_data \
	cman/cman_tool_single fencing/listener security/foreign_sockets)
# The other cluster scripts that CI runs.
check_core := $(addprefix tests/integration/cluster/,$(filter %.sh,$(shell grep '^ *[0-9]' tests/integration/cluster/core.txt)))
# Parallelism for tests that mostly wait and do not depend on timing.
pairs := -j 2
# Parallelism for cluster tests, which spend even more of their time waiting.
lanes := -j 5
# Unless V=1, `check` and `check-all` print one line per program.
quiet := $(if $(Q),-q)
# The test runner, with the paths of the programs and helpers that the shell tests use.
run_environment := CMAN_TOOL=$(CURDIR)/$B/cman_tool CMAN_TOOL_PROBE=$(CURDIR)/$T/cluster/cman_tool_probe \
	BARE_CLIENT=$(CURDIR)/$T/cluster/model_probe FENCE_NODE=$(CURDIR)/$B/fence_node LIBCMAN_DIR=$(CURDIR)/$B \
	MKQDISK=$(CURDIR)/$B/mkqdisk LUN_TOOL=$(CURDIR)/$T/device/lun_tool \
	FAKEDOG=$(CURDIR)/$T/rig/fakedog RIG_BUILD=$(CURDIR)/$B BUILD=$(CURDIR)/$B QDISK_LIBEXECDIR=$(CURDIR)/$B FUZZ_TARGETS="$(fuzz_targets)"
run := $(run_environment) tests/lib/tools/run

# Build all test programs. With FUZZ=1, fuzz.mk builds the fuzz targets instead.
.PHONY: tests
ifndef FUZZ
tests: $(short_programs) $(check_sim) $(vm_programs)
endif

# The suites that TESTS can name. suite_NAME holds the runner's arguments, and needs_NAME what must
# be built first. Any other word in TESTS is the path of a test program.
suite_unit = $(pairs) $(check_text) $(check_judges) $(check_unit)
needs_unit = all $(unit_programs) $T/rig/mono $T/rig/split_brain_check
suite_sim = $(check_sim)
needs_sim = $(check_sim)
suite_model = $(check_model)
suite_mutants = $(check_mutants)
needs_mutants = all $(unit_programs) $T/sim
suite_fuzz = $(check_fuzz)
suite_device = $(pairs) $(check_device) $(check_heuristics)
needs_device = all $(device_programs:%=$T/device/%) $T/rig/fakedog $T/rig/faultlun $T/cluster/local_user
suite_core = $(lanes) $(check_core)
needs_core = all $(helpers)
suite_cluster = -j 1 $(check_alone) $(lanes) $(check_cman) $(filter-out $(check_alone),$(check_cluster))
needs_cluster = all $(helpers)
suites_without_root := unit sim model mutants fuzz

# The tests of `make check`, and their environment. The longest tests come first. Tests that load all
# CPUs are left to check-all.
slow_device := $(patsubst %,tests/integration/device/%.sh,qdisk_test qdisk_check)
short_tests := tests/integration/service/cable.sh $(short_sim) $(slow_device) $(check_promises) \
	$(check_text) $(check_judges) $(filter-out $(check_large) $(slow_device),$(check_device)) $(check_heuristics) $(check_unit)
short_env := ROUNDS=3

ifeq ($(TESTS),)
  # Run these tests in parallel, because the cluster tests mostly wait. On a single processor, the others
  # would make them miss their timeouts.
  selected_needs = $(short_programs)
  selected_run = $(as_root) --if-possible $(short_env) $(run) $(quiet) -j $(if $(filter 1,$(cores)),1,5) $(short_tests)
else
  selected_needs = $(foreach t,$(TESTS),$(if $(suite_$t),$(needs_$t),all $(filter $B/%,$t) $(if $(filter $T/unit/%,$t),,$(helpers) $T/sim)))
  selected_run = $(if $(filter-out $(suites_without_root),$(TESTS)),$(as_root),env) $(run) $(quiet) \
	$(if $(SANITIZE)$(filter mutants,$(TESTS)),-t 7200) $(foreach t,$(TESTS),$(if $(suite_$t),$(suite_$t) -j 1,$t))
endif

# `check` is for interactive use and takes five minutes on two CPUs. `check-all` is the run for a
# finished piece of work. Both install missing packages; with TESTS, only those for the build.
.PHONY: check check-all
check:
	$(if $(filter device core cluster tests/integration/%,$(TESTS)),$(Q)tests/lib/tools/packages.sh --rig)
	$(Q)tests/lib/tools/packages.sh $(if $(TESTS),--unit)
	$(if $(strip $(selected_needs)),$(Q)$(build) $(sort $(selected_needs)))
	$(if $(filter fuzz,$(TESTS)),$(Q)$(build) tests FUZZ=1)
	$(Q)$(if $(COVERAGE),tests/lib/tools/coverage $B) $(selected_run)
check-all:
	$(Q)tests/lib/tools/packages.sh --all
	$(Q)$(build) tests
	$(Q)$(build) tests FUZZ=1
	$(Q)$(as_root) $(run) $(quiet) \
		$(pairs) $(check_unit) $(check_text) $(check_jobs) $(check_judges) $(check_upkeep) $(check_device) $(check_heuristics) \
		-j 1 $(check_sim) $(check_model) $(check_fuzz) $(check_elsewhere) $(check_alone) \
		$(lanes) $(check_long) $(filter-out $(check_long) $(check_alone) $(check_only_long),$(check_cluster)) $(check_cman)

# The package builds run this target, which needs only cmocka in addition to the build dependencies.
.PHONY: check-build
check-build: $(unit_programs) all
	$(Q)$(run) $(if $(SANITIZE),$(quiet) -t 7200) $(pairs) $(unit_programs)

# Measure the line coverage of `make check`, in a separate build.
.PHONY: coverage
coverage:
	$(Q)tests/lib/tools/packages.sh --coverage
	$(Q)$(build) COVERAGE=1 all
	$(Q)$(submake) COVERAGE=1 check

# Wrapper scripts that run the simulator and its model of corosync as test programs.
$T/model-check: $T/model tests/tests.mk $(wildcard tests/sim/model/*.txt)
	$(Q)printf '#!/bin/sh\nexec %s --tap %s\n' '$(CURDIR)/$T/model' '$(sort $(wildcard $(CURDIR)/tests/sim/model/*.txt))' > $@ && chmod +x $@
$T/sim-check: $T/sim tests/tests.mk
	$(Q)printf '#!/bin/sh\nexec %s --tap --traces %s\n' '$(CURDIR)/$T/sim' '$(CURDIR)/tests/sim/traces' > $@ && chmod +x $@

# Regenerate the reference traces that check-sim compares. Review the changes before committing.
.PHONY: traces
traces: $T/sim
	$(Q)$T/sim --write-traces tests/sim/traces

check_machines := $(patsubst %,tests/system/machines/%.sh, \
	sbd cluster_conf boot managed_cluster changes other_tools ordinary_days proxmox hold)

# $(call on_debian,RELEASE): test the packages on freshly installed machines with systemd and this
# Debian release. The first run takes ten minutes longer.
define on_debian
	$(Q)tests/lib/tools/packages.sh --machines
	$(Q)$(as_root) tests/system/machines/build.sh $(1)
	$(Q)$(as_root) RELEASE=$(1) TESTS_TELL=1 $(run) -t 3600 -j 2 $(check_machines)
endef
.PHONY: check-debian13
check-debian13:
	$(call on_debian,trixie)

# Try the source archive on two bare Debian 13 machines, as a new user would.
.PHONY: check-release
check-release:
	$(Q)tests/lib/tools/packages.sh --all
	$(Q)$(submake) dist
	$(Q)$(as_root) TESTS_TELL=1 $(run) -t 3600 tests/system/machines/release.sh

# Check that a service survives all planned work and every fault that it survives without a quorum
# disk. See planned.sh and service.sh in tests/integration/service/.
service_run = $(as_root) RIG_BUILD=$(CURDIR)/$B SERVICE_RESULTS=$(CURDIR)/$B/service \
	SERVICE_CONTROLS=$(CURDIR)/$B/controls tests/integration/service/$1 $2
service_all = $(if $(CASES)$(WORK),,all)
.PHONY: service rig-helpers
rig-helpers: $(rig_programs:%=$T/rig/%)
service:
	$(Q)tests/lib/tools/packages.sh --service
	$(Q)$(build) all rig-helpers
	$(Q)$(if $(WORK)$(service_all),$(call service_run,planned.sh,$(WORK)$(service_all)))
	$(Q)$(if $(CASES)$(service_all),$(call service_run,service.sh,$(CASES)$(service_all)))
	$(Q)$(if $(service_all),$(call service_run,service.sh,workloads))

# Run each workload's power cut and cable with Debian 13's Pacemaker, agents and databases.
.PHONY: service-debian13
service-debian13:
	$(Q)tests/lib/tools/packages.sh --machines
	$(Q)$(as_root) RELEASE=trixie tests/system/machines/workloads.sh $(CASES)

# Run all scenarios that need a real kernel, in virtual machines. They check that a node self-fences
# or is reset whatever hangs, and how it handles storage failures. The machine of vm.sh tolerates any
# delay, and uses the processor time that the other two scripts leave. Do not run more at a time: a
# node that gets too little processor time misses Pacemaker's timeouts and is fenced.
.PHONY: soak-vm
soak-vm:
	$(Q)tests/lib/tools/packages.sh --all
	$(Q)$(build) all $(helpers)
	$(Q)$(as_root) BUILD=$(CURDIR)/$B tests/system/vm/image.sh debian >$B/vm.log 2>&1 || { tail $B/vm.log; exit 1; }
	$(Q)$(as_root) RIG_LONG=1 TESTS_TELL=1 BUILD=$(CURDIR)/$B tests/lib/tools/run -t 7000 -j 3 $(check_vm) $(check_storage)

# ---- Long tests: make soak [SOAK=PART...] ----

SECONDS ?= 180
ROUNDS ?= 10
.PHONY: soak
soak:
	$(if $(filter-out model sim fresh,$(or $(SOAK),all)),$(Q)tests/lib/tools/packages.sh --rig)
	$(if $(SOAK),$(call parts,soak,$(SOAK)),$(whole_soak))
# The scripts whose races need many rounds to show.
with_races := $(wildcard $(addprefix tests/integration/cluster/,pacemaker/*.sh fencing/fence_races.sh fencing/sbd.sh))
define whole_soak
	$(Q)$(submake) check TESTS=mutants
	$(Q)MODEL_SOAK=1 $(run) $(check_model)
	$(call parts,soak,sim scheduler memory cman unprivileged)
	$(Q)$(submake) soak SOAK=fresh SECONDS=3600
	$(Q)$(submake) soak-vm
	$(Q)$(submake) soak SOAK=random SECONDS=1800
	$(call parts,soak,tasks days everyday pairs planned upgrade)
	$(Q)$(submake) soak SOAK=rounds ROUNDS=1
	$(Q)$(submake) soak SOAK=rounds TESTS="$(with_races)"
	$(call parts,soak,reproducible sbuild unstable)
	$(Q)$(submake) check-debian13
	$(call parts,soak,debian12 installed12 installed13)
endef

# Check all configurations of the formal models, and all mutants that the lock-step run must kill.
define soak_model
	$(Q)$(build) $(needs_unit)
	$(Q)MODEL_SOAK=1 $(run) $(check_model)
	$(Q)BUILD=$B tests/mutants/run.sh lockstep.txt
endef

# Run the simulator on other processors, and then its campaigns of fixed seeds on all CPUs.
define soak_sim
	$(Q)tests/lib/tools/packages.sh --cross
	$(Q)$(build) $T/sim
	$(Q)PROCESSORS="s390x arm64 ppc64el" $(run) tests/sim/processors.sh
	$(Q)TESTS_TELL=1 $(run) -t 14400 tests/sim/soak.sh
endef

# Run the simulator's campaigns with new seeds for SECONDS. Most faults have lain outside the fixed ones.
define soak_fresh
	$(Q)tests/lib/tools/packages.sh --unit
	$(Q)$(build) $T/sim
	$(Q)BUILD=$B tests/sim/soak.sh --fresh $(SECONDS)
endef

# Compare the judgment of random CIBs with Pacemaker's scheduler. This takes five minutes.
define soak_scheduler
	$(Q)$(build) $T/device/test_scheduler
	$(Q)SCHEDULER_SEED=$(or $(SEED),$$(date +%s)) SCHEDULER_COUNT=$(or $(COUNT),4000) TESTS_TELL=1 \
		$(run) -t 3600 $T/device/test_scheduler
endef

# Run the README's two commands as in an ordinary container, where they skip what needs privileges.
define soak_unprivileged
	$(Q)tests/lib/tools/packages.sh
	$(Q)$(as_root) tests/lib/tools/unprivileged root env -u TESTS_STRICT $(submake) demo check
endef

# Measure how many of COUNT random mutants the tests of `make check` detect; see tests/mutants/README.
define soak_sample
	$(Q)tests/lib/tools/packages.sh --coverage
	$(Q)$(build) COVERAGE=1 tests
	$(Q)$(build) B=build/plain CFLAGS='-O1 -w' tests
	$(Q)$(as_root) $(short_env) tests/mutants/sample.sh $(or $(SEED),$$(date +%s)) $(or $(COUNT),100) \
		$(patsubst $B/%,@/%,$(filter-out $(short_sim),$(short_tests)))
endef

# Check that memory use does not grow over a million failed reads and ten thousand reloads. This
# takes several minutes.
define soak_memory
	$(Q)$(build) all $T/device/test_aio_errors $T/unit/config/test_config
	$(Q)$(as_root) QDISK_TEST_READS=1000000 QDISK_TEST_RELOADS=10000 $(run) $T/device/test_aio_errors $T/unit/config/test_config
endef

# Check libcman and its client programs for memory errors. First run the tests that do not depend on
# speed under valgrind. Then test a build with sanitizers against a corosync and a qdiskd that were
# built without them.
memcheck := valgrind -q --vgdb=no --leak-check=full --show-leak-kinds=definite --errors-for-leak-kinds=definite
define soak_cman
	$(Q)$(build) $(needs_cluster)
	$(Q)$(as_root) LIBCMAN_UNDER="$(memcheck) --log-file=@/%p" $(run) $(filter %_data.sh %_notify.sh %_stop.sh %_old.sh,$(check_cman))
	$(Q)$(as_root) LIBCMAN_UNDER="$(memcheck) --error-exitcode=9" $(run) tests/integration/device/ccs_config_validate.sh
	$(Q)$(submake) SANITIZE=address,undefined LIBCMAN_BESIDE=$(CURDIR)/$B soak SOAK=cman_sanitized
endef
define soak_cman_sanitized
	$(Q)$(build) $B/cman_tool $B/fence_node $B/ccs_config_validate $B/qdisk-readconf $(cluster_programs:%=$T/cluster/%)
	$(Q)$(as_root) $(run) tests/integration/device/ccs_config_validate.sh
	$(Q)$(as_root) LIBCMAN_FROM=$(CURDIR)/$B LIBCMAN_CLIENT=$(CURDIR)/$T/cluster/libcman_client \
		CC='$(CC) -fsanitize=$(SANITIZE)' $(run_environment) \
		RIG_BUILD=$(LIBCMAN_BESIDE) QDISK_LIBEXECDIR=$(LIBCMAN_BESIDE) \
		tests/lib/tools/run $(filter-out %_abi.sh %_old.sh,$(check_cman))
endef

# Inject random faults on real corosync for SECONDS seconds. To replay a run, set SEED, CAMPAIGN and
# PLAN.
define soak_random
	$(Q)$(build) $(needs_cluster)
	$(Q)$(as_root) RANDOM_SECONDS=$(SECONDS) RIG_BUILD=$(CURDIR)/$B RANDOM_SEED=$(SEED) RANDOM_CAMPAIGN=$(CAMPAIGN) \
		RANDOM_PLAN=$(PLAN) tests/integration/cluster/random/random_faults.sh
endef

# Run each administrative task directly after every other.
define soak_tasks
	$(Q)$(build) $(needs_cluster)
	$(Q)$(as_root) CHANGES="1 2 3 4 5 6 7 8 9 10" RIG_LIMIT=7000 $(run) -t 7100 tests/integration/cluster/configuration/task_sequences.sh
endef

# Run random sequences of administrative tasks and failures.
define soak_days
	$(Q)$(build) $(needs_cluster)
	$(Q)$(as_root) tests/lib/tools/days 20 $(SEED)
endef

# Inject all transient faults of normal operation, each at full length. This takes over an hour.
define soak_everyday
	$(Q)$(build) $(needs_cluster)
	$(Q)$(as_root) RIG_LONG=1 RIG_BUILD=$(CURDIR)/$B $(check_everyday)
endef

# Run the service comparison with random pairs of faults.
define soak_pairs
	$(Q)$(build) $(needs_cluster)
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B SERVICE_SEED=$(SEED) \
		tests/integration/service/service.sh pairs 20
endef

# Run the service comparison with random sequences of planned work.
define soak_planned
	$(Q)$(build) $(needs_cluster)
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B SERVICE_SEED=$(SEED) \
		tests/integration/service/planned.sh random 20
endef

# Run every cluster script, or those in TESTS, ROUNDS times. Stop after the first round that fails.
round_scripts = $(or $(TESTS),$(filter-out %/random_faults.sh,$(check_cluster)) $(check_cman))
define soak_rounds
	$(Q)tests/lib/tools/packages.sh --all
	$(Q)tests/lib/tools/packages.sh --rounds
	$(Q)$(build) $(needs_cluster)
	$(Q)for i in $$(seq $(ROUNDS)); do echo "round $$i"; \
		$(as_root) TESTS_TELL=1 RIG_LONG=1 $(run) -t 3600 -j 2 $(round_scripts) || exit 1; done
endef

# Upgrade running clusters from release 1.0.0. OLD_TREE may name a source tree of it that is already built.
# Recording that release's files once more shows that tests/unit/data/released can still be reproduced.
released_commit := 830e9c2a
old_tree = $(abspath $(or $(OLD_TREE),$B/released))
define soak_upgrade
	$(Q)tests/lib/tools/packages.sh --all
	$(Q)$(build) all $(helpers)
	$(if $(OLD_TREE),,$(Q)git archive -o $B/released.tar $(released_commit))
	$(if $(OLD_TREE),,$(Q)mkdir -p $(old_tree) && tar -xf $B/released.tar -C $(old_tree))
	$(if $(OLD_TREE),,$(Q)$(build) -C $(old_tree) B=build all)
	$(Q)$(as_root) OLD_TREE=$(old_tree) RECORD_TO=$(CURDIR)/$B/recorded TESTS_TELL=1 $(run) -t 7100 \
		tests/integration/upgrade/record.sh tests/integration/upgrade/rolling.sh
endef

# Build the Debian and RPM packages twice, and compare them.
define soak_reproducible
	$(Q)tests/lib/tools/packages.sh --all
	$(Q)tests/lib/tools/packages.sh --deb
	$(Q)$(run) -t 3600 tests/system/machines/reproducible.sh
endef

# $(call with_sbuild,BUILD...): build the source package as a distribution would.
define with_sbuild
	$(Q)tests/lib/tools/packages.sh --sbuild
	$(Q)$(submake) dsc
	$(Q)$(as_root) tests/system/machines/sbuild.sh $(1)
endef
soak_sbuild = $(call with_sbuild,32bit cross)
soak_unstable = $(call with_sbuild,unstable)

soak_debian12 = $(call on_debian,bookworm)

# $(call on_installed,RELEASE,sudo|su): type the README's commands on a virtual machine with this release.
define on_installed
	$(Q)tests/lib/tools/packages.sh --all
	$(Q)$(as_root) tests/system/vm/installed.sh $(1) $(2)
endef
soak_installed12 = $(call on_installed,bookworm,su)
soak_installed13 = $(call on_installed,trixie,sudo)
