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

# The package version includes the distribution's release, so that a distribution upgrade also
# installs the package that was built for the new release.
.PHONY: deb
deb_dir := build/deb
deb:
	$(Q)tests/lib/tools/packages.sh --deb
	$(Q)umask 022 && $(MAKE) --no-print-directory $(deb_dir)/build.log
$(deb_dir)/build.log: dist
	$(Q)rm -rf $(deb_dir) && mkdir -p $(deb_dir)/qdisk
	$(Q)tar -xf $(dist_archive) -C $(deb_dir)/qdisk --strip-components=1
	$(Q)cp -r $(deb_dir)/qdisk/qdiskd/packages/debian $(deb_dir)/qdisk/debian
	$(Q). /etc/os-release; $(call fill_in,$(package_version)~$$ID$$VERSION_ID,-R) -i $(deb_dir)/qdisk/debian/changelog
	@echo 'Building the packages, which takes a few minutes. The log is $(deb_dir)/build.log.'
	$(Q)cd $(deb_dir)/qdisk && $(package_env) dpkg-buildpackage -us -uc -b >../build.log 2>&1 || \
		{ tail -n 30 ../build.log; exit 1; }
	$(Q)rm -rf $(deb_dir)/qdisk
	$(Q)ls $(deb_dir)/*.deb

# pcs starts, stops and queries corosync-qdevice for any kind of quorum device, and Proxmox VE
# queries its socket. These files make both work with qdiskd; see qdisk-pcs(8).
.PHONY: install-pcs
install-pcs:
	$(INSTALL) -d $B/pcs
	for f in qdisk-pcs qdisk-pcs.service corosync.service.conf corosync-qdevice.service.conf; do \
		sed 's|/usr/libexec/qdisk|$(libexecdir)|; s|/usr/sbin/qdisk|$(sbindir)/qdisk|' \
		qdiskd/packages/pcs/$$f >$B/pcs/$$f || exit; done
	$(INSTALL) -D -m 755 $B/pcs/qdisk-pcs $(DESTDIR)$(sbindir)/qdisk-pcs
	$(INSTALL) -D -m 644 $B/pcs/qdisk-pcs.service $(DESTDIR)$(unitdir)/qdisk-pcs.service
	for u in corosync.service corosync-qdevice.service; do \
		$(INSTALL) -D -m 644 $B/pcs/$$u.conf $(DESTDIR)$(unitdir)/$$u.d/qdisk.conf || exit; done
	$(INSTALL) -m 644 qdiskd/packages/pcs/corosync-qdevice-status.socket $(DESTDIR)$(unitdir)
	sed 's|/usr/libexec/qdisk|$(libexecdir)|' qdiskd/packages/pcs/corosync-qdevice-status@.service \
		>$(DESTDIR)$(unitdir)/corosync-qdevice-status@.service
	$(INSTALL) -D -m 755 qdiskd/packages/pcs/qdisk-status $(DESTDIR)$(libexecdir)/qdisk-status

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
