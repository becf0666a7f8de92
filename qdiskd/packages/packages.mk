# SPDX-License-Identifier: BSD-3-Clause
# Builds the source archive, and Debian and RPM packages from that archive; see the README in this
# directory. Included by the top Makefile.

.PHONY: dist
dist:
	$(Q)qdiskd/packages/dist.sh

# These variables describe the archive, so they are valid only in recipes that depend on dist.
dist_archive = $(shell echo build/dist/qdisk-*.tar.gz)
dist_time = $(word 3,$(shell tar -xOf $(dist_archive) --wildcards '*/packages/MANIFEST' | sed -n 1p))
package_version = $(dist_archive:build/dist/qdisk-%.tar.gz=%)
# The environment of a package build, which is independent of the caller's clock and locale.
package_env = env -u MAKEFLAGS -u MAKELEVEL LC_ALL=C.UTF-8 TZ=UTC0 SOURCE_DATE_EPOCH=$(dist_time)
# $(call fill_in,VERSION,DATE_FORMAT): a sed command that completes a changelog or a spec file.
fill_in = sed "s/@VERSION@/$(1)/; s/@DATE@/$$(LC_ALL=C date -u -d @$(dist_time) $(2))/"

# The source package consists of the archive and the directory debian.
.PHONY: dsc
dsc_dir := build/dsc
dsc: dist
	$(Q)command -v dpkg-source >/dev/null || tests/lib/tools/packages.sh --deb
	$(Q)rm -rf $(dsc_dir) && mkdir -p $(dsc_dir)/qdisk
	$(Q)cp $(dist_archive) $(dsc_dir)/qdisk_$(package_version).orig.tar.gz
	$(Q)tar -xpf $(dist_archive) -C $(dsc_dir)/qdisk --strip-components=1
	$(Q)cp -a $(dsc_dir)/qdisk/qdiskd/packages/debian $(dsc_dir)/qdisk/debian
	$(Q)$(call fill_in,$(package_version),-R) -i $(dsc_dir)/qdisk/debian/changelog
	$(Q)cd $(dsc_dir) && $(package_env) dpkg-source -q --build qdisk
	$(Q)rm -rf $(dsc_dir)/qdisk
	$(Q)ls $(dsc_dir)/*.dsc

# The binary packages are built from the source package. Their version includes the distribution's
# release, so that a distribution upgrade also installs the package that was built for the new release.
.PHONY: deb
deb_dir := build/deb
deb:
	$(Q)tests/lib/tools/packages.sh --deb
	$(Q)umask 022 && $(MAKE) --no-print-directory $(deb_dir)/build.log
$(deb_dir)/build.log: dsc
	$(Q)rm -rf $(deb_dir) && mkdir -p $(deb_dir)
	$(Q)dpkg-source -q --no-copy --extract $(dsc_dir)/*.dsc $(deb_dir)/qdisk >/dev/null
	$(Q). /etc/os-release; sed -i "1s/)/~$$ID$$VERSION_ID)/" $(deb_dir)/qdisk/debian/changelog
	@echo 'Building the packages, which takes a few minutes. The log is $(deb_dir)/build.log.'
	$(Q)cd $(deb_dir)/qdisk && $(package_env) dpkg-buildpackage -us -uc -b >../build.log 2>&1 || \
		{ tail -n 30 ../build.log; exit 1; }
	$(Q)rm -rf $(deb_dir)/qdisk
	$(Q)ls $(deb_dir)/*.deb

# Collect the archive and the packages in build/packages/*/, each a copy of one machine's build/deb.
# GitHub replaces "~" in the name of a file, so the checksums are made for names without it.
.PHONY: release-files
release_dir := build/release
release-files: dist
	$(Q)[ '$(TAG)' = 'v$(package_version)' ] || \
		{ echo 'TAG is "$(TAG)", but these sources have the version $(package_version). Check out the tag, which must match qdiskd/VERSION.' >&2; exit 1; }
	$(Q)rm -rf $(release_dir) && mkdir -p $(release_dir) && cp $(dist_archive) $(release_dir)
	$(Q)for f in build/packages/*/*_$(package_version)-1~*.deb; do \
		cp "$$f" $(release_dir)/"$$(basename "$$f" | tr '~' .)" || exit; done
	$(Q)cd $(release_dir) && sha256sum -- * >SHA256SUMS && cat SHA256SUMS

# pcs starts, stops and queries corosync-qdevice for any kind of quorum device, and Proxmox VE
# queries its socket. These files make both work with qdiskd; see qdisk-pcs(8).
pcs := qdiskd/packages/pcs
pcs_dirs = $(unitdir)/corosync.service.d $(unitdir)/corosync-qdevice.service.d
define installed_pcs_files
	$(call put_texts,755,$(pcs)/qdisk-pcs,$(sbindir))
	$(call put_texts,755,$(pcs)/qdisk-status,$(libexecdir))
	$(call put_texts,644,$(wildcard $(pcs)/*.service $(pcs)/*.socket),$(unitdir))
	$(foreach d,$(pcs_dirs),$(call put_text,644,$(pcs)/$(notdir $(d:.d=.conf)),$d/qdisk.conf)$(newline))
endef
.PHONY: install-pcs
install-pcs:
	$(installed_pcs_files)

.PHONY: rpm
rpm_dir := $(CURDIR)/build/rpm
rpmbuild := rpmbuild --define '_topdir $(rpm_dir)' --define '_buildhost reproducible' \
	--define 'use_source_date_epoch_as_buildtime 1' --define 'clamp_mtime_to_source_date_epoch 1'
# On Debian, rpmbuild has neither systemd's macros nor a database of installed packages, so the
# macros are defined here and the dependency check is skipped. Nor does it remove the build
# directory from the debug information.
ifneq ($(wildcard /etc/debian_version),)
  rpmbuild := CPPFLAGS=-ffile-prefix-map=$(rpm_dir)/BUILD=. $(rpmbuild) --nodeps \
	--define '_unitdir /usr/lib/systemd/system' \
	--define 'systemd_post() :' --define 'systemd_preun() :' --define 'systemd_postun() :'
endif
rpm: dist
	$(Q)rm -rf $(rpm_dir) && mkdir -p $(rpm_dir)/SOURCES $(rpm_dir)/SPECS
	$(Q)cp $(dist_archive) $(rpm_dir)/SOURCES
	$(Q)$(call fill_in,$(package_version),'+%a %b %d %Y') qdiskd/packages/qdisk.spec >$(rpm_dir)/SPECS/qdisk.spec
	@echo 'Building the packages, which takes a few minutes. The log is build/rpm/build.log.'
	$(Q)$(package_env) $(rpmbuild) $(RPMBUILD_FLAGS) -bb $(rpm_dir)/SPECS/qdisk.spec >$(rpm_dir)/build.log 2>&1 || \
		{ tail -n 30 $(rpm_dir)/build.log; exit 1; }
	$(Q)ls $(rpm_dir)/RPMS/*/*.rpm
