%global __os_install_post %{nil}
%global _binary_payload w1.gzdio
%global _build_name_fmt %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm
# The package does not depend on when and where it is built.
%global _buildhost weir
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: weir
Version: %{weir_version}
Release: 1
Summary: Clustered API gateway and load balancer
License: NOASSERTION
BuildArch: noarch
AutoReqProv: no
Requires: jre-25-headless
Requires(post): /usr/sbin/useradd
Suggests: libmodsecurity, mod_security_crs

%description
Its nodes share rate limits, sessions and configuration without a database.

%install
cp -a "%{weir_tree}/." "%{buildroot}"

%post -f %{weir_scripts}/postinst

%preun -f %{weir_scripts}/prerm

%postun -f %{weir_scripts}/postrm

%transfiletriggerin -- /usr/lib/jvm
/usr/bin/weir prepare || true

%files
/usr/bin/weir
/usr/lib/weir
/usr/lib/systemd/system/weir.service
%dir /etc/weir
%config(noreplace) /etc/weir/*
