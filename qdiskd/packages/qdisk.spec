# SPDX-License-Identifier: BSD-3-Clause
# These packages have been built only on Debian. They have never been built or run on a real RHEL.

# The code is tested without link-time optimization, so it is shipped without it.
%global _lto_cflags %{nil}
%global settings sbindir=%{_sbindir} libdir=%{_libdir} unitdir=%{_unitdir} CFLAGS="%{optflags}" LDFLAGS="%{?build_ldflags}" PACKAGE=1 V=1

Name:           qdisk
Version:        @VERSION@
Release:        1%{?dist}
Summary:        Quorum disk for corosync 3
License:        BSD-3-Clause
Source0:        %{name}-%{version}.tar.gz
BuildRequires:  gcc make pkgconfig systemd-rpm-macros corosynclib-devel >= 3.1.1 libqb-devel
BuildRequires:  libaio-devel libblkid-devel libxml2-devel json-c-devel zlib-devel
BuildRequires:  pacemaker-libs-devel glib2-devel
# The unit tests need these.
BuildRequires:  libcmocka-devel util-linux
Requires:       corosync >= 3.1.1
Requires:       diffutils
Requires:       findutils
Requires:       gawk
Requires:       iproute
Requires:       iputils
Requires:       logrotate
Requires:       tar
Requires:       util-linux
Requires(post): policycoreutils-python-utils
Requires(postun): policycoreutils-python-utils
Recommends:     fence-agents-ipmilan
%{?systemd_requires}

%description
qdisk is a quorum device for corosync 3 that uses a shared disk as the
tie-breaker, so a two-node cluster needs no third machine. After a network
partition, only one side keeps quorum. It replaces CMAN's qdiskd.

This package contains the daemon qdiskd, the tools qdisk-tool and mkqdisk,
heuristics, and agents for Pacemaker. The daemon stays disabled until you set
up a quorum disk; see qdisk-setup(7).

%package pcs
Summary:        Quorum disk for corosync 3 - pcs integration
Requires:       %{name} = %{version}-%{release}
Requires:       corosync-qdevice
BuildArch:      noarch

%description pcs
pcs manages every quorum device through the service corosync-qdevice and the
program corosync-qdevice-tool. This package makes both work with a quorum
disk, so that pcs can start and query qdiskd. A cluster that uses a qnetd
server is not affected.

%package -n libcman3
Summary:        CMAN client library for corosync 3

%description -n libcman3
This library lets programs that were written for CMAN, the cluster manager of
Red Hat Cluster Suite, query nodes, votes and quorum on corosync 3. It has the
same binary interface as CMAN's libcman.

%package -n libcman-devel
Summary:        CMAN client library for corosync 3 - development files
Requires:       libcman3%{?_isa} = %{version}-%{release}

%description -n libcman-devel
This package contains the header, the manual page and the other files that are
needed to build programs with libcman, the CMAN client library for corosync 3.

%package -n cman-compat
Summary:        CMAN commands for corosync 3
Requires:       %{name}%{?_isa} = %{version}-%{release}

%description -n cman-compat
This package provides cman_tool, fence_node and ccs_config_validate for scripts
and procedures that were written for Red Hat Cluster Suite. The commands work
with cluster.conf, corosync 3 and the quorum disk.

%prep
%setup -q

%build
%make_build %{settings}

%install
%make_install install-pcs %{settings}
chmod 755 %{buildroot}%{_libdir}/libcman.so.3.0	# rpm generates Provides only for executable files
install -d %{buildroot}%{_sysconfdir}/cluster %{buildroot}%{_localstatedir}/log/cluster %{buildroot}%{_localstatedir}/lib/qdisk

%check
%make_build check-build %{settings}

%post
# RHEL's SELinux policy still labels this path as CMAN's qdiskd, which is not allowed to connect to
# corosync. Use the label of corosync and Pacemaker instead.
semanage fcontext -a -t cluster_exec_t %{_sbindir}/qdiskd 2>/dev/null || :
restorecon %{_sbindir}/qdiskd 2>/dev/null || :
%systemd_post qdiskd.service

%preun
[ "$1" -ne 0 ] || %{_libexecdir}/qdisk/qdisk-package-hook stop || exit 1
%systemd_preun qdiskd.service

# An upgrade restarts the daemon if that cannot cost quorum.
%postun
%systemd_postun qdiskd.service
[ "$1" -eq 0 ] || %{_libexecdir}/qdisk/qdisk-package-hook restart || :
[ "$1" -ne 0 ] || semanage fcontext -d %{_sbindir}/qdiskd 2>/dev/null || :

# systemd's own file triggers reload the units that this package extends.
%preun pcs
%systemd_preun corosync-qdevice-status.socket

%files
%license LICENSE
%doc README qdiskd/NEWS
%attr(0700,root,root) %dir %{_sysconfdir}/cluster
%dir %{_sysconfdir}/qdisk
%dir %{_sysconfdir}/qdisk/events.d
%dir %{_localstatedir}/lib/qdisk
%ghost %{_localstatedir}/lib/qdisk/corosync-left
%ghost %{_localstatedir}/lib/qdisk/disk
%dir %{_localstatedir}/log/cluster
%config(noreplace) %{_sysconfdir}/logrotate.d/qdisk
%dir %{_unitdir}/corosync.service.d
%{_unitdir}/corosync.service.d/qdisk-hold.conf
%{_unitdir}/qdisk-metrics.service
%{_unitdir}/qdisk-metrics.timer
%{_unitdir}/qdisk-unfence.service
%{_unitdir}/qdiskd.service
%{_sbindir}/fence_qdisk
%{_sbindir}/mkqdisk
%{_sbindir}/qdisk-tool
%{_sbindir}/qdiskd
%{_libexecdir}/qdisk
%{_datadir}/bash-completion
%{_datadir}/qdisk
%{_prefix}/lib/nagios/plugins/check_qdisk
%{_prefix}/lib/ocf/resource.d/qdisk
%{_mandir}/man5/*.5*
%{_mandir}/man7/*.7*
%{_mandir}/man8/check_qdisk.8*
%{_mandir}/man8/fence_qdisk.8*
%{_mandir}/man8/mkqdisk.8*
%{_mandir}/man8/qdisk*.8*

%files pcs
%{_unitdir}/corosync-qdevice*
%{_unitdir}/corosync.service.d/qdisk.conf
%{_unitdir}/qdisk-pcs.service
%{_sbindir}/qdisk-pcs

%files -n libcman3
%license LICENSE
%{_libdir}/libcman.so.3*

%files -n libcman-devel
%{_includedir}/libcman.h
%{_libdir}/libcman.so
%{_libdir}/pkgconfig/libcman.pc
%{_mandir}/man3/libcman.3*

%files -n cman-compat
%{_unitdir}/corosync.service.d/cman-compat.conf
%{_sbindir}/ccs_config_validate
%{_sbindir}/cman_tool
%{_sbindir}/fence_node
%{_datadir}/cluster
%{_mandir}/man8/ccs_config_validate.8*
%{_mandir}/man8/cman_tool.8*
%{_mandir}/man8/fence_node.8*

%changelog
* @DATE@ the qdisk authors <maintainers@qdisk.invalid> - @VERSION@-1
- The file NEWS in the package qdisk lists the changes.
