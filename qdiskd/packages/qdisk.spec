# `make rpm` builds this on Debian. The resulting packages have never been tested on RHEL.
Name:           qdisk
Version:        @VERSION@
Release:        1%{?dist}
Summary:        Quorum disk for corosync 3
License:        BSD-3-Clause
Source0:        %{name}-%{version}.tar.gz
BuildRequires:  gcc make pkgconfig systemd-rpm-macros corosynclib-devel libqb-devel
BuildRequires:  libaio-devel libblkid-devel libxml2-devel json-c-devel libdeflate-devel openssl-devel
Requires:       corosync >= 3.0
Requires:       diffutils
Requires:       iproute
Requires:       iputils
Requires:       logrotate
Requires(post): policycoreutils-python-utils
Requires(postun): policycoreutils-python-utils
Recommends:     fence-agents-ipmilan
%{?systemd_requires}

%description
Two nodes and one shared LUN are a cluster, without a third machine. Every
node writes a heartbeat to the LUN, and through it the nodes elect a master,
who says which nodes get the votes of the quorum device. The daemon is
installed disabled: it needs a labelled LUN and a configuration first.

%package pcs
Summary:        Service and status of the quorum disk for pcs
Requires:       %{name} = %{version}-%{release}
Conflicts:      corosync-qdevice
BuildArch:      noarch

%description pcs
For every quorum device pcs starts, stops and enables the service
corosync-qdevice, and asks corosync-qdevice-tool for the status. This package
answers under these names for the quorum disk.

%package -n libcman3
Summary:        Client library of cman, over corosync 3

%description -n libcman3
Programs that were written for the cluster manager of Red Hat Cluster Suite ask
this library for nodes, votes and quorum.

%package -n libcman-devel
Summary:        Client library of cman, over corosync 3 - development
Requires:       libcman3%{?_isa} = %{version}-%{release}

%description -n libcman-devel
The header, the manual page, and what a linker needs for libcman.

%package -n cman-compat
Summary:        Commands of cman, over corosync 3
Requires:       %{name}%{?_isa} = %{version}-%{release}

%description -n cman-compat
cman_tool, fence_node and ccs_config_validate, as runbooks for the Red Hat
Cluster Suite use them.

%prep
%setup -q

%build
%make_build libdir=%{_libdir} unitdir=%{_unitdir} CFLAGS="%{optflags}" V=1

%install
%make_install install-pcs libdir=%{_libdir} unitdir=%{_unitdir} CFLAGS="%{optflags}"
chmod 755 %{buildroot}%{_libdir}/libcman.so.3.0	# rpm generates Provides only for executable files
install -d %{buildroot}%{_sysconfdir}/cluster %{buildroot}%{_localstatedir}/log/cluster %{buildroot}%{_localstatedir}/lib/qdisk

%post
# RHEL's SELinux policy still labels this path as CMAN's qdiskd, which is not allowed to connect to
# corosync. Use the label of corosync and Pacemaker instead.
semanage fcontext -a -t cluster_exec_t %{_sbindir}/qdiskd 2>/dev/null || :
restorecon %{_sbindir}/qdiskd 2>/dev/null || :
%systemd_post qdiskd.service

%preun
[ $1 -ne 0 ] || %{_libexecdir}/qdisk/qdisk-before-removal || exit 1
%systemd_preun qdiskd.service

# An upgrade leaves the daemon running.
%postun
%systemd_postun qdiskd.service
[ $1 -ne 0 ] || semanage fcontext -d %{_sbindir}/qdiskd 2>/dev/null || :

%post pcs
%systemd_post corosync-qdevice.service

# Only disable corosync-qdevice.service. Stopping it would also stop qdiskd.
%preun pcs
[ $1 -ne 0 ] || systemctl --no-reload disable corosync-qdevice.service || :
%systemd_preun corosync-qdevice-status.socket

%postun pcs
%systemd_postun corosync-qdevice.service

%files
%license LICENSE
%doc README
%attr(0700,root,root) %dir %{_sysconfdir}/cluster
%dir %{_sysconfdir}/qdisk
%dir %{_sysconfdir}/qdisk/events.d
%dir %{_localstatedir}/lib/qdisk
%ghost %{_localstatedir}/lib/qdisk/disk
%dir %{_localstatedir}/log/cluster
%config(noreplace) %{_sysconfdir}/logrotate.d/qdisk
%{_unitdir}/qdisk-metrics.service
%{_unitdir}/qdisk-metrics.timer
%{_unitdir}/qdisk-unfence.service
%{_unitdir}/qdiskd.service
%{_sbindir}/fence_qdisk
%{_sbindir}/mkqdisk
%{_sbindir}/qdisk-tool
%{_sbindir}/qdiskd
%{_libexecdir}/qdisk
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
%{_sbindir}/corosync-qdevice-tool
%{_mandir}/man8/corosync-qdevice-tool.8*

%files -n libcman3
%license LICENSE
%{_libdir}/libcman.so.3*

%files -n libcman-devel
%{_includedir}/libcman.h
%{_libdir}/libcman.so
%{_libdir}/pkgconfig/libcman.pc
%{_mandir}/man3/libcman.3*

%files -n cman-compat
%{_sbindir}/ccs_config_validate
%{_sbindir}/cman_tool
%{_sbindir}/fence_node
%{_datadir}/cluster
%{_mandir}/man8/ccs_config_validate.8*
%{_mandir}/man8/cman_tool.8*
%{_mandir}/man8/fence_node.8*

%changelog
* @DATE@ the qdisk authors <maintainers@qdisk.invalid> - @VERSION@-1
- Built from the tree. What is new in each version: qdiskd(8), NEWS.
