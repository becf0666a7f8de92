# SPDX-License-Identifier: BSD-3-Clause
# Builds, tests and installs the whole project; `make help` lists the targets.
# Objects go to build/obj, which mirrors the source tree, and programs go to build/.
# CFLAGS, CPPFLAGS, LDFLAGS, DESTDIR and prefix may be set by the user.
VERSION := $(shell cat qdiskd/VERSION)

# Many projects spell the variable PREFIX. Ignoring that spelling would install into /usr.
prefix        ?= $(if $(filter command line,$(origin PREFIX)),$(PREFIX),/usr)
sbindir       ?= $(prefix)/sbin
libdir        ?= $(prefix)/lib
includedir    ?= $(prefix)/include
libexecdir    ?= $(prefix)/libexec/qdisk
datadir       ?= $(prefix)/share
pluginsdir    ?= $(prefix)/lib/nagios/plugins
heuristicsdir ?= $(prefix)/share/qdisk/heuristics
schemadir     ?= $(prefix)/share/cluster
mandir        ?= $(prefix)/share/man
ocfdir        ?= $(prefix)/lib/ocf/resource.d
unitdir       ?= $(prefix)/lib/systemd/system
sysconfdir    ?= $(if $(own_prefix),$(prefix))/etc
logrotatedir  ?= $(sysconfdir)/logrotate.d
completiondir ?= $(datadir)/bash-completion/completions
# Not empty if other programs do not search the prefix.
own_prefix = $(filter-out /usr /usr/,$(prefix))

include tests/lint/versions

comma := ,
B ?= build
ifdef SANITIZE
  B := build/$(subst $(comma),-,$(SANITIZE))
endif
# The fuzz targets are built in a separate directory, with clang's instrumentation.
ifdef FUZZ
  override B := build/fuzz$(if $(MEMORY),-memory)
  override CC := clang-$(CLANG_VERSION)
  override SANITIZE := fuzzer-no-link,$(if $(MEMORY),memory,address$(comma)undefined)
endif
ifdef COVERAGE
  override B := build/coverage
  override CC := clang-$(CLANG_VERSION)
endif
ifeq ($(origin CC),default)
  CC := gcc
endif
AR ?= ar
PKG_CONFIG ?= pkg-config
INSTALL ?= install
V ?= 0
ifeq ($(V),0)
  Q := @
  say = @printf '  %-6s %s\n' '$(1)' '$(2)'
else
  say = @:
endif

CFLAGS ?= -O2 -g
# $(call if_known,OPTIONS): these options if the compiler and the C library accept all of them.
if_known = $(shell $(CC) -O2 -Werror $(1) -E -include stdio.h -x c /dev/null >/dev/null 2>&1 && echo $(1))
WARN := -Wall -Wextra -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes \
	-Wvla -Wformat=2 -Wundef -Wswitch-enum -Wnull-dereference \
	$(call if_known,-Wlogical-op -Wduplicated-cond -Wduplicated-branches -Wjump-misses-init -Warray-bounds=2) \
	$(call if_known,-Wuse-after-free=3)
ifdef WERROR
  WARN += -Werror
endif
HARDEN := -fstack-protector-strong -fstack-clash-protection -fPIE
# Only the packages clear local variables, because that would blind the tests for uninitialized bytes.
ifdef PACKAGE
  HARDEN += $(call if_known,-ftrivial-auto-var-init=zero)
endif
ifndef SANITIZE
  # A level that the flags or the compiler itself have chosen is kept.
  ifeq ($(shell $(CC) $(CPPFLAGS) $(CFLAGS) -dM -E -x c /dev/null 2>/dev/null | grep -w _FORTIFY_SOURCE),)
    HARDEN += $(or $(call if_known,-D_FORTIFY_SOURCE=3),-D_FORTIFY_SOURCE=2)
  endif
  # The smallest stack among the daemon's threads has twice this size.
  stack_limit := $(call if_known,-Wstack-usage=65536)
  $B/obj/qdiskd/daemon/%.o $B/obj/qdiskd/core/%.o $B/obj/qdiskd/io/%.o: WARN += $(stack_limit)
endif
# The language is C23, which older compilers know only by its draft name.
standard := $(or $(call if_known,-std=gnu23),-std=gnu2x)
all_cflags = $(standard) $(WARN) $(HARDEN) $(CFLAGS)
paths = -DQD_SBINDIR='"$(sbindir)"' -DQD_LIBEXECDIR='"$(libexecdir)"' -DQD_HEURISTICSDIR='"$(heuristicsdir)"'
all_cppflags = -D_GNU_SOURCE -DQD_VERSION='"$(VERSION)"' $(paths) \
	-Iinclude -iquote qdiskd -iquote cman-shim $(xml_cflags) \
	$(pacemaker_cflags) $(CPPFLAGS)
all_ldflags = -pie -Wl,-z,relro,-z,now,--as-needed $(LDFLAGS)
ifdef SANITIZE
  HARDEN += -fsanitize=$(SANITIZE) -fno-sanitize-recover=all -fno-omit-frame-pointer
  LDFLAGS += -fsanitize=$(SANITIZE)
endif
# See tests/lib/tools/coverage. The path is compiled in, because qdiskd clears its children's environment.
ifdef COVERAGE
  profile := -fprofile-instr-generate=$(CURDIR)/$B/profiles/%m%c.profraw
  override LDFLAGS += $(profile) tests/lib/tools/no_profile.c
  # Some tests run under valgrind, which cannot read clang's default, DWARF 5, before version 3.20.
  override CFLAGS += -gdwarf-4
  $B/obj/qdiskd/%.o $B/obj/mkqdisk/%.o $B/obj/cman-shim/%.o: HARDEN += $(profile) -fcoverage-mapping \
	-fprofile-update=atomic -mllvm -runtime-counter-relocation
endif

# ---- Programs: each is its file with main(), linked against one common archive ----

qdiskd_main := qdiskd/daemon/main.c
qdisk-tool_main := qdiskd/tools/tool/main.c
check_qdisk_main := qdiskd/tools/agents/check_qdisk.c
fence_qdisk_main := qdiskd/tools/agents/fence_qdisk.c
qdisk-readconf_main := qdiskd/io/config/readconf.c
qdisk-check-agents_main := qdiskd/io/config/check_agents.c
qdisk-fence-helper_main := qdiskd/tools/agents/fence_helper.c
qdisk-run-client_main := qdiskd/io/pacemaker/run_client.c
qdisk-fencer-client_main := qdiskd/io/pacemaker/fencer_client.c qdiskd/io/pacemaker/fencer_off.c
qdisk-cib-watcher_main := qdiskd/io/pacemaker/cib_watcher.c
qdisk-setup-helper_main := qdiskd/tools/change/helper.c
qdisk-limit_main := qdiskd/io/system/time_limit_main.c
qdisk-redact_main := qdiskd/tools/redact/main.c
mkqdisk_main := mkqdisk/mkqdisk.c
ccs_config_validate_main := cman-shim/ccs/ccs_config_validate.c
cman_tool_main := cman-shim/cman_tool/main.c
qdisk-regenerate_main := cman-shim/cman_tool/regenerate.c
fence_node_main := cman-shim/fence_node.c

programs := qdiskd qdisk-tool check_qdisk fence_qdisk qdisk-readconf qdisk-check-agents \
	qdisk-fence-helper qdisk-run-client qdisk-fencer-client qdisk-cib-watcher qdisk-setup-helper \
	qdisk-limit qdisk-redact qdisk-regenerate mkqdisk ccs_config_validate cman_tool fence_node
scripts := $(sort $(notdir $(wildcard qdiskd/tools/change/qdisk-*))) qdisk-cib \
	qdisk-top-priority qdisk-run-agent qdisk-check-paths qdisk-log-writer qdisk-run-hooks qdisk-report
old_programs := cman_tool fence_node	# linked against libcman, like their CMAN originals

libcman_src := $(sort $(wildcard cman-shim/libcman/*.c))
libcman_also := $(addprefix qdiskd/io/system/,thread.c ipc_owner.c unix_sockets.c)
archive_src := $(filter-out $(foreach p,$(programs),$($p_main)) $(libcman_src), \
	$(sort $(wildcard qdiskd/*/*.c qdiskd/*/*/*.c mkqdisk/*.c cman-shim/*/*.c)))

obj = $(patsubst %.c,$B/obj/%.o,$(1))
pkg_libs = $(shell $(PKG_CONFIG) --libs $(1))
xml_cflags := $(shell $(PKG_CONFIG) --cflags libxml-2.0 2>/dev/null)
pacemaker_cflags := $(addprefix -isystem ,$(shell $(PKG_CONFIG) --variable=includedir pacemaker-fencing 2>/dev/null) \
	$(patsubst -I%,%,$(shell $(PKG_CONFIG) --cflags-only-I glib-2.0 2>/dev/null)))
libcman_modules := libvotequorum libquorum libcmap libcfg libcpg libcorosync_common
modules := libqb blkid zlib libxml-2.0 json-c
libcman_libs = $(call pkg_libs,$(libcman_modules)) -lpthread
# Because of --as-needed, each program depends only on the libraries that it calls.
libs = $(libcman_libs) $(call pkg_libs,$(modules)) -laio

# Name everything that the build lacks at once. The demos and tests install it before they get here.
ifneq ($(filter all install,$(or $(MAKECMDGOALS),all)),)
  lacking := $(shell exec 2>/dev/null; \
	for p in $(firstword $(CC)) $(firstword $(PKG_CONFIG)); do command -v $$p >/dev/null || echo $$p; done; \
	$(CC) $(CPPFLAGS) $(CFLAGS) -E -include libaio.h -x c /dev/null >/dev/null || echo libaio.h; \
	for m in $(libcman_modules) $(modules) pacemaker-fencing pacemaker-cib glib-2.0; do $(PKG_CONFIG) --exists $$m || echo $$m.pc; done)
  ifneq ($(lacking),)
    $(info The build needs these programs and development files: $(lacking))
    $(info On Debian and Ubuntu, this command installs them: tests/lib/tools/packages.sh --build)
    $(error Install them, and run make again)
  endif
endif

.PHONY: all
all: $(programs:%=$B/%) $(scripts:%=$B/%) $B/libcman.so.3

$B/obj/%.o: %.c Makefile
	$(call say,CC,$<)
	$(Q)mkdir -p $(@D)
	$(Q)$(CC) $(all_cppflags) $(all_cflags) $(extra_cppflags) -MMD -MP -c -o $@ $<

# A new version or another installation directory recompiles only the files that use it.
objects_using = $(call obj,$(shell grep -rlwE --include='*.c' '$(1)' qdiskd mkqdisk cman-shim tests))
$(call objects_using,QD_VERSION): qdiskd/VERSION
$(call objects_using,QD_(SBIN|LIBEXEC|HEURISTICS)DIR): $B/paths
$B/paths: FORCE
	$(Q)mkdir -p $(@D); echo $(paths) | cmp -s - $@ || echo $(paths) >$@
FORCE:

# $(call link,LIBRARIES): link the objects and archives among the prerequisites, then LIBRARIES.
define link
	$(call say,LD,$@)
	$(Q)mkdir -p $(@D)
	$(Q)$(CC) $(all_cflags) $(all_ldflags) -o $@ $(filter %.o %.a,$^) $(1)
endef
with_libcman := -L$B -lcman -Wl,-rpath,'$$ORIGIN'

# Use "ar q" (append) instead of "r" (replace), because two directories may have files of the same
# name.
define archive
	$(call say,AR,$@)
	$(Q)mkdir -p $(@D)
	$(Q)rm -f $@ && $(AR) qcs $@ $^
endef

$B/libqdisk.a: $(call obj,$(archive_src))
	$(archive)

.SECONDEXPANSION:
$(programs:%=$B/%): $B/%: $$(call obj,$$($$*_main)) $B/libqdisk.a
	$(call link,$(if $(filter $*,$(old_programs)),$(with_libcman)) $(libs) $(extra_libs))
$B/qdisk-fencer-client: extra_libs = $(call pkg_libs,pacemaker-fencing)
$B/qdisk-cib-watcher: extra_libs = $(call pkg_libs,pacemaker-cib glib-2.0)
$(old_programs:%=$B/%): | $B/libcman.so.3

$(call obj,$(libcman_src) $(libcman_also)): extra_cppflags = -fPIC -fvisibility=hidden
# Like CMAN's, "cman_tool -V" prints the time of the build. Package builds fix it with SOURCE_DATE_EPOCH.
$(call obj,$(cman_tool_main)): extra_cppflags = -Wno-date-time

$(scripts:%=$B/%): $B/%: $$(wildcard qdiskd/*/$$* qdiskd/*/*/$$*)
	$(Q)mkdir -p $(@D) && cp $< $@

$B/libcman.so.3.0: $(call obj,$(libcman_src) $(libcman_also))
	$(call say,LD,$@)
	$(Q)$(CC) $(all_cflags) $(LDFLAGS) -shared -Wl,-soname,libcman.so.3 $(if $(SANITIZE),,-Wl$(comma)-z$(comma)defs) -Wl,-z,relro,-z,now \
		-o $@ $^ $(libcman_libs)

$B/libcman.so.3: $B/libcman.so.3.0
	$(Q)ln -sf $(<F) $@ && ln -sf $(<F) $B/libcman.so

# ---- Tests ----

# Only the commands that need root run through this wrapper, so build products belong to the user
# that runs make.
as_root := tests/lib/tools/root
cores := $(shell nproc)
# In a part (see below), run make only through these variables, and never with the prefix "+".
# Otherwise "make -n" executes all later lines of that part.
submake = $(MAKE) --no-print-directory
# Build the targets that follow, on all processors.
build = $(if $(Q),tests/lib/tools/progress) $(submake) $(if $(Q),-s) -j $(cores)

# Some targets consist of parts, which a variable selects: "make lint LINT=format" runs the recipe
# in lint_format. $(call parts,TARGET,NAMES) expands to those recipes.
define newline


endef
parts = $(foreach p,$(2),$(or $($(1)_$p),$(error "make $(1)" has no part "$p"; see "make help"))$(newline))
# Only the command line may set these variables. A test that runs make must not inherit them.
TESTS :=
SOAK :=
LINT :=
DEMO :=
BENCH := main

include tests/tests.mk tests/fuzz/fuzz.mk

.PHONY: demo
demo:
	$(call parts,demo,$(or $(DEMO),quorum))
define demo_quorum
	$(Q)tests/lib/tools/packages.sh --demo
	$(Q)$(build) all $(addprefix $T/rig/,sampler split_brain_check mono nodereboot faultlun) \
		$T/demo/loopback.so
	$(Q)$(as_root) --if-possible RIG_BUILD=$(CURDIR)/$B tests/demo/demo.sh
endef
define demo_failover
	$(Q)tests/lib/tools/packages.sh --rig
	$(Q)tests/lib/tools/packages.sh
	$(Q)$(build) all $(rig_programs:%=$T/rig/%)
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B tests/demo/failover.sh
endef
define demo_wrong-plug
	$(Q)tests/lib/tools/packages.sh --rig
	$(Q)tests/lib/tools/packages.sh
	$(Q)$(build) all $(rig_programs:%=$T/rig/%)
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B tests/demo/wrong_plug.sh
endef

.PHONY: playground
playground:
	$(Q)tests/lib/tools/packages.sh --rig
	$(Q)tests/lib/tools/packages.sh
	$(Q)$(build) all $(rig_programs:%=$T/rig/%)
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B tests/demo/playground/start.sh

# Benchmarks against other quorum solutions. Finished results are kept in build/bench and are not
# measured again; remove that directory to start over.
.PHONY: bench
bench:
	$(Q)tests/lib/tools/packages.sh $(if $(filter cycle,$(BENCH)),--rig,--bench)
	$(Q)$(build) all $(rig_programs:%=$T/rig/%)
	$(call parts,bench,$(BENCH))
define bench_main
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B BENCH_ROUNDS=$(BENCH_ROUNDS) BENCH_LANES=$(BENCH_LANES) \
		tests/bench/bench.sh
	$(Q)tests/bench/report.sh $B/bench
endef
define bench_commands
	$(Q)$(build) $(helpers)
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B tests/bench/commands.sh
endef
bench_cib = $(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B tests/bench/cib.sh tests/bench/report.md
define bench_cycle
	$(Q)$(build) $(helpers) $T/sim
	$(Q)$(as_root) RIG_BUILD=$(CURDIR)/$B tests/bench/cycle.sh
endef

# ---- Lint: two compilers with warnings as errors, static analyzers, sanitizers ----

.PHONY: lint
lint:
	$(if $(LINT),,$(lint_compiler))
	$(if $(LINT),,$(Q)tests/lib/tools/packages.sh --lint)
	$(call parts,lint,$(or $(LINT),gcc clang static sanitize))
# Each release of GCC finds more, so only the reference compiler's silence counts.
define lint_compiler
	$(Q)[ "$$(echo __GNUC__ __clang__ | $(CC) -E -P -x c - 2>&1)" = '$(GCC_VERSION) __clang__' ] || \
		{ echo '"make lint" needs GCC $(GCC_VERSION), which $(CC) is not. Set CC; see .github/CONTRIBUTING.md.' >&2; exit 1; }
endef
# The tests reuse these objects.
define lint_gcc
	$(lint_compiler)
	$(Q)$(build) --always-make WERROR=1 tests >/dev/null
endef
# Unlike gcc, clang finds the same warnings without optimization.
lint_clang = $(Q)$(build) B=build/clang CC=clang-$(CLANG_VERSION) CFLAGS=-O0 WERROR=1 tests >/dev/null
# These parts have no time limits and leave the default build alone, so tests can run beside them.
define lint_static
	$(lint_format)
	$(lint_c)
	$(lint_text)
endef
lint_spin = $(Q)$(run) $(quiet) $(check_model)
lint_format = $(Q){ find include qdiskd mkqdisk cman-shim -name '*.[ch]'; $(lint_files) c; } | \
	xargs -P $(cores) -n 80 clang-format-$(CLANG_VERSION) --dry-run -Werror
c_files = $(archive_src) $(libcman_src) $(foreach p,$(programs),$($p_main))
lint_files := tests/lib/tools/lint_files
test_c_files = $(shell $(lint_files) c)
test_macros := -DTESTS='"tests"' -DSIM_COMMIT='"unknown"'
cppcheck = cppcheck -j $(cores) --quiet --language=c --error-exitcode=1 --inline-suppr \
	--enable=warning,performance,portability -Iinclude -Iqdiskd -Icman-shim -D_GNU_SOURCE
clang_tidy = 2>/dev/null xargs -P $(cores) -n 12 clang-tidy-$(CLANG_VERSION) --quiet --config-file=tests/lint/clang-tidy.yaml \
	$(addprefix --extra-arg=,-std=gnu23 $(all_cppflags))
# How many states of a function the analyzer explores. Its default, 225000, takes many times as long.
ANALYZER_NODES := 20000
define lint_c
	$(Q)$(cppcheck) $(c_files)
	$(Q)printf '%s\n' $(c_files) | $(clang_tidy) \
		$(addprefix --extra-arg=,-Xclang -analyzer-config -Xclang max-nodes=$(ANALYZER_NODES))
	$(lint_c-tests)
endef
# Tests replace functions at link time, which misleads cppcheck's analysis across files. They may include
# the source file that they test, and call system(). The path-sensitive analyzer is left out, to save time.
cppcheck_tests = $(cppcheck) $(test_macros) $(addprefix --suppress=ctu,nullpointer uninitvar ArrayIndex)
tidy_tests = $(clang_tidy) '--checks=-clang-analyzer-*,-bugprone-suspicious-include,-bugprone-command-processor'
define lint_c-tests
	$(Q)$(lint_files) --check
	$(Q)$(cppcheck_tests) $(filter-out tests/model/%.h,$(test_c_files))
	$(Q)printf '%s\n' $(filter-out tests/model/%,$(test_c_files)) | $(tidy_tests) \
		$(addprefix --extra-arg=,$(test_macros) $(shell $(PKG_CONFIG) --cflags fuse3))
	$(call tidy_model,guard,lockstep.c)
	$(call tidy_model,outage,outage_lockstep.c)
endef
# $(call tidy_model,MODEL,SOURCE): that file includes Spin's output and the headers in tests/model.
define tidy_model
	$(Q)BUILD=$B/clang bash -c '. tests/model/model.inc && includes_generate $(1)'
	$(Q)echo tests/model/$(2) | $(tidy_tests) --header-filter=tests/model/ \
		$(addprefix --extra-arg=,-w -DSAFETY -DNOREDUCE -DNOFAIR -isystem$B/clang/spin/$(1))
endef
define lint_text
	$(Q)mkdir -p $B && $(lint_files) shell $B/scriptlets >$B/scripts
	$(Q)xargs -P $(cores) -n 8 shellcheck -x <$B/scripts
	$(Q)mandoc -T lint -W warning $(sort $(wildcard man/*))
	$(Q)$(run) $(quiet) $(check_jobs)
endef
# Debian has no package of actionlint. Unless it is installed, micromamba fetches it.
actionlint_path = PATH="$$PATH:$(CURDIR)/build/actionlint/bin"
define lint_workflow
	$(Q)$(actionlint_path); command -v actionlint >/dev/null || micromamba create -q -y -p $(CURDIR)/build/actionlint -c conda-forge actionlint
	$(Q)$(actionlint_path); actionlint .github/workflows/*.yml
endef
# Build the programs with the compiler version and the C library of RHEL 9. This needs micromamba.
define lint_el9
	$(Q)tests/lib/tools/packages.sh --lint
	$(Q)tests/system/machines/el9.sh
endef
sanitized := SANITIZE=address,undefined CFLAGS='-O1 -g1'
sanitized_dir := build/address-undefined
define lint_sanitize-build
	$(lint_compiler)
	$(Q)$(build) $(sanitized) all $(unit_programs:$B/%=$(sanitized_dir)/%) >/dev/null
endef
define lint_sanitize
	$(lint_sanitize-unit)
	$(lint_sanitize-sim)
endef
define lint_sanitize-unit
	$(lint_sanitize-build)
	$(Q)$(submake) $(sanitized) check-build
endef
define lint_sanitize-sim
	$(lint_compiler)
	$(Q)$(submake) $(sanitized) check TESTS=sim
endef

# ---- The manual as HTML ----

.PHONY: html
html:
	$(Q)command -v mandoc >/dev/null || tests/lib/tools/packages.sh --html
	$(Q)qdiskd/packages/html/build.sh $B/html
	@echo $(CURDIR)/$B/html/index.html

# ---- Install ----

# installed_files and installed_pcs_files list the files with the following functions, which install
# them. For "make uninstall", the same functions remove them.
#
#	$(call put,MODE,FILES,DIRECTORY)   copies of the files
#	$(call put_text,MODE,FILE,PATH)    a copy that names the chosen directories instead of the defaults
#	$(call put_link,TARGET,PATH)       a symbolic link
#	$(call put_made,MODE,COMMAND,PATH) the file that COMMAND writes; PATH is appended to COMMAND
put = $(Q)$(INSTALL) -D -m $(1) -t $(DESTDIR)$(3) $(2)
put_made = $(Q)$(INSTALL) -D /dev/null $(DESTDIR)$(3) && $(2) $(DESTDIR)$(3) && chmod $(1) $(DESTDIR)$(3)
put_link = $(Q)ln -sf $(1) $(DESTDIR)$(2)
put_text = $(call put_made,$(1),$(relocate) $(2) >,$(3))
put_texts = $(foreach f,$(2),$(call put_text,$(1),$f,$(3)/$(notdir $f))$(newline))
uninstall: put = $(Q)rm -f $(addprefix $(DESTDIR)$(3)/,$(notdir $(2)))
uninstall: put_made = $(Q)rm -f $(DESTDIR)$(3)
uninstall: put_link = $(Q)rm -f $(DESTDIR)$(2)

# A script that extends its PATH also finds our programs. "t" keeps a new path from being replaced again.
relocate = sed 's|^PATH=$$PATH:|&$(sbindir):|; t; s|/usr/sbin/qdisk|$(sbindir)/qdisk|; t; \
	s|/usr/libexec/qdisk|$(libexecdir)|; t; s|/usr/share/qdisk/heuristics|$(heuristicsdir)|; t; \
	s|/usr/share/qdisk|$(datadir)/qdisk|; t; \
	s|@prefix@|$(prefix)|; s|@libdir@|$(libdir)|; s|@includedir@|$(includedir)|; s|@VERSION@|$(VERSION)|'
# $(call relink,PROGRAM): in the build directory, these programs look for libcman beside themselves.
relink = $(CC) $(all_cflags) $(all_ldflags) $(call obj,$($(1)_main)) $B/libqdisk.a -L$B -lcman $(libs) \
	$(if $(own_prefix),-Wl$(comma)-rpath$(comma)$(libdir)) -o

define installed_files
	$(call put,755,$(addprefix $B/,qdiskd qdisk-tool fence_qdisk mkqdisk ccs_config_validate),$(sbindir))
	$(foreach p,$(old_programs),$(call put_made,755,$(call relink,$p),$(sbindir)/$p)$(newline))
	$(call put,755,$B/check_qdisk,$(pluginsdir))
	$(call put,755,$(addprefix $B/qdisk-,readconf check-agents fence-helper run-client fencer-client cib-watcher setup-helper limit redact regenerate),$(libexecdir))
	$(call put_texts,755,$(scripts:%=$B/%) qdiskd/packages/qdisk-package-hook,$(libexecdir))
	$(call put,644,cman-shim/ccs/cluster.rng,$(schemadir))
	$(call put,644,$B/libcman.so.3.0,$(libdir))
	$(call put_link,libcman.so.3.0,$(libdir)/libcman.so.3)
	$(call put_link,libcman.so.3,$(libdir)/libcman.so)
	$(call put,644,include/libcman.h,$(includedir))
	$(call put_text,644,cman-shim/libcman/libcman.pc.in,$(libdir)/pkgconfig/libcman.pc)
	$(call put_texts,755,$(addprefix heuristics/qdisk-,$(heuristics)),$(heuristicsdir))
	$(call put,644,heuristics/qdisk-common,$(heuristicsdir))
	$(call put_text,755,heuristics/ocf-health,$(ocfdir)/qdisk/health)
	$(call put_texts,644,$(wildcard qdiskd/packages/systemd/*.service qdiskd/packages/metrics/qdisk-metrics.*),$(unitdir))
	$(call put_texts,644,$(wildcard qdiskd/packages/systemd/*.conf),$(unitdir)/corosync.service.d)
	$(call put,644,$(addprefix qdiskd/packages/metrics/,qdisk.rules.yml qdisk-board.json),$(datadir)/qdisk/metrics)
	$(call put_texts,755,qdiskd/packages/events/mail,$(datadir)/qdisk/events)
	$(call put,644,qdiskd/packages/ansible/qdisk.yml,$(datadir)/qdisk/ansible)
	$(call put,644,$(wildcard qdiskd/packages/examples/*),$(datadir)/qdisk/examples)
	$(call put_text,644,qdiskd/packages/qdisk.logrotate,$(logrotatedir)/qdisk)
	$(call put_text,644,qdiskd/packages/completion.bash,$(completiondir)/qdisk-tool)
	$(call put_link,qdisk-tool,$(completiondir)/qdiskd)
	$(call put_link,qdisk-tool,$(completiondir)/mkqdisk)
	$(foreach s,3 5 7 8,$(call put_texts,644,$(wildcard man/*.$s),$(mandir)/man$s))
	$(foreach h,$(heuristics),$(call put_made,644,echo .so man7/qdisk-heuristics.7 >,$(mandir)/man8/qdisk-$h.8)$(newline))
	$(call put_made,644,echo .so man7/qdisk-heuristics.7 >,$(mandir)/man7/ocf_qdisk_health.7)
endef
heuristics := ping link san owner
own_dirs = $(libexecdir) $(heuristicsdir) $(addprefix $(datadir)/qdisk,/metrics /events /ansible /examples /) \
	$(ocfdir)/qdisk $(sysconfdir)/qdisk/events.d $(sysconfdir)/qdisk $(sysconfdir)/cluster

# cluster.conf contains the passwords of fence devices. An existing directory keeps its mode.
.PHONY: install uninstall
install: all
	$(installed_files)
ifeq ($(own_prefix),)
	$(Q)$(INSTALL) -d $(DESTDIR)$(sysconfdir)/qdisk/events.d
	$(Q)[ -d $(DESTDIR)$(sysconfdir)/cluster ] || $(INSTALL) -d -m 700 $(DESTDIR)$(sysconfdir)/cluster
else
	@echo 'Installed in $(prefix). To make systemd, Pacemaker and logrotate find their files,'
	@echo 'see "Installing without packages" in qdiskd/packages/README.'
endif

# A running qdiskd cannot fence without its helpers. The configuration, state and logs are kept.
uninstall:
	$(Q)! find /proc/[0-9]*/exe -lname "$$(realpath -m $(DESTDIR)$(sbindir))/qdiskd*" 2>/dev/null | grep -q . || \
		{ echo "qdiskd is running; run 'systemctl stop qdiskd' first. Nothing was removed." >&2; exit 1; }
	$(installed_files)
	$(installed_pcs_files)
	$(Q)for d in $(addprefix $(DESTDIR),$(own_dirs) $(pcs_dirs)); do \
		[ ! -d $$d ] || rmdir --ignore-fail-on-non-empty $$d || exit; done

include qdiskd/packages/packages.mk

.PHONY: clean help
clean:
	rm -rf build 2>/dev/null || $(as_root) rm -rf build	# root owns the test machines
help:
	@echo 'Build and install:'
	@echo '  all             build the programs (default); accepts CC= CFLAGS= LDFLAGS='
	@echo '                  V=1 WERROR=1 SANITIZE=address,undefined'
	@echo '  install         install them; accepts DESTDIR= prefix= libdir= and others'
	@echo '  install-pcs     install the files that let pcs and Proxmox VE use qdiskd'
	@echo '  uninstall       revert both; give it the same directories'
	@echo '  html            the manual for a browser, in build/html'
	@echo '  dist            the source archive, in build/dist'
	@echo '  dsc             the Debian source package, in build/dsc'
	@echo '  deb             packages for this release of Debian or Ubuntu, in build/deb'
	@echo '  rpm             RPM packages, in build/rpm; not tested on RHEL'
	@echo '  release-files   the files of the release TAG=; see qdiskd/packages/README'
	@echo '  clean           remove build/'
	@echo '  help            print this list'
	@echo
	@echo 'Try:'
	@echo '  demo            show a lost disk, a partition and power cuts on three nodes'
	@echo '                  DEMO=failover shows a web server under Pacemaker instead'
	@echo '                  DEMO=wrong-plug shows a pair that survives a wrong BMC address'
	@echo '  playground      open a shell with a live pair that you can break'
	@echo '  bench           compare with qnetd, two_node and sbd; several hours'
	@echo '                  BENCH_ROUNDS=NUMBER replaces the five rounds'
	@echo '                  BENCH_LANES=NUMBER runs that many clusters at once'
	@echo '                  BENCH=cycle measures the cost of a cycle'
	@echo '                  BENCH=commands measures the CPU time of the commands'
	@echo '                  BENCH=cib measures the cost of a large CIB'
	@echo
	@echo 'Test (see tests/README):'
	@echo '  check           install missing packages and run the main tests; five minutes'
	@echo '                  V=1 lists every test; TESTS= selects programs or suites:'
	@echo '                    unit sim model mutants fuzz device core cluster'
	@echo '  check-all       also run every other cluster script, Spin and fuzzing'
	@echo '  check-build     run only the unit test programs, as the package builds do'
	@echo '  check-debian13  test the packages on fresh machines with systemd'
	@echo '  check-release   follow the README on two bare Debian 13 machines'
	@echo '  lint            check the sources, scripts and manual; LINT= selects:'
	@echo '                    gcc (compiler) clang static (format c (c-tests) text)'
	@echo '                    sanitize (sanitize-unit (sanitize-build) sanitize-sim)'
	@echo '                    not by default: spin memory workflow el9'
	@echo '  coverage        print the line coverage of check; accepts TESTS='
	@echo '  tests           only build the tests, or with FUZZ=1 the fuzz targets'
	@echo '  traces          regenerate the reference traces in tests/sim/traces'
	@echo '  fuzz            fuzz each target, or TARGET= alone, for SECONDS=180'
	@echo '  service         compare a service with and without a quorum disk; hours'
	@echo '                  CASES= selects faults, and WORK= planned work;'
	@echo '                  CASES=workloads runs the databases, in under an hour'
	@echo '  service-debian13 run their power cuts and cables with Pacemaker 3'
	@echo '  rig-helpers     only build the programs that the test rig needs'
	@echo '  soak-vm         test storage and fencing on virtual machines; under an hour'
	@echo '  soak            run all long tests; many hours; SOAK= selects:'
	@echo '                    model sample sim memory cman random tasks days everyday'
	@echo '                    pairs planned rounds reproducible sbuild scheduler debian12'
	@echo '                    unstable installed12 installed13 upgrade fresh unprivileged'

-include $(shell find $B/obj -name '*.d' 2>/dev/null)
