# SPDX-License-Identifier: BSD-3-Clause
# Builds Debian and RPM packages from the working tree, in build/. Included by the top Makefile.

.PHONY: dist
dist:
	$(Q)qdiskd/packages/dist.sh

# $(call tree_copy,DIR): copy the source tree to DIR, so that the package is built in a clean tree.
define tree_copy
	$(Q)rm -rf $(1) && mkdir -p $(1)
	$(Q)tar -c --exclude=./build --exclude=./.git . | tar -x -C $(1)
endef

# The package version includes the distribution's release, so that a distribution upgrade also
# installs the package that was built for the new release.
.PHONY: deb
deb_dir := build/deb
deb:
	$(Q)tests/lib/tools/packages.sh --deb
	$(call tree_copy,$(deb_dir)/qdisk)
	$(Q)rm -f $(deb_dir)/*.deb
	$(Q)cp -r qdiskd/packages/debian $(deb_dir)/qdisk/debian
	$(Q). /etc/os-release; sed -i "s/@VERSION@/$(VERSION)~$$ID$$VERSION_ID/; s/@DATE@/$$(date -R)/" \
		$(deb_dir)/qdisk/debian/changelog
	$(Q)cd $(deb_dir)/qdisk && env -u MAKEFLAGS -u MAKELEVEL dpkg-buildpackage -us -uc -b >../build.log 2>&1 || \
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

# On Debian, rpmbuild has neither systemd's macros nor a database of installed packages, so the
# macros are defined here and the dependency check is skipped.
.PHONY: rpm
rpm_dir := $(CURDIR)/build/rpm
rpm:
	$(call tree_copy,$(rpm_dir)/qdisk-$(VERSION))
	$(Q)mkdir -p $(rpm_dir)/SOURCES $(rpm_dir)/SPECS
	$(Q)tar -C $(rpm_dir) -czf $(rpm_dir)/SOURCES/qdisk-$(VERSION).tar.gz qdisk-$(VERSION)
	$(Q)rm -r $(rpm_dir)/qdisk-$(VERSION)
	$(Q)sed "s/@VERSION@/$(VERSION)/; s/@DATE@/$$(LC_ALL=C date '+%a %b %d %Y')/" qdiskd/packages/qdisk.spec \
		>$(rpm_dir)/SPECS/qdisk.spec
	$(Q)env -u MAKEFLAGS -u MAKELEVEL rpmbuild -bb --define '_topdir $(rpm_dir)' \
		$(if $(wildcard /etc/debian_version),--nodeps --define '_unitdir /usr/lib/systemd/system' \
		--define 'systemd_post() :' --define 'systemd_preun() :' --define 'systemd_postun() :') \
		$(rpm_dir)/SPECS/qdisk.spec >$(rpm_dir)/build.log 2>&1 || { tail -n 30 $(rpm_dir)/build.log; exit 1; }
	$(Q)ls $(rpm_dir)/RPMS/*/*.rpm
