#!/bin/sh
# Builds a .deb and a .rpm from an unpacked distribution. Run it as ./weir package.
# usage: build.sh DISTRIBUTION VERSION OUTPUT-FOLDER
set -eu
umask 022

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
version=$2
mkdir -p "$3"
output=$(CDPATH='' cd -- "$3" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree

mkdir -p "$tree/usr/lib" "$tree/usr/bin"
cp -RL "$1" "$tree/usr/lib/weir"
rm -f "$tree"/usr/lib/weir/jvm/*.jsa "$tree"/usr/lib/weir/jvm/*.jar
printf '#!/bin/sh\nexec /usr/lib/weir/weir "$@"\n' >"$tree/usr/bin/weir"
install -D -m 644 "$here/weir.service" "$tree/usr/lib/systemd/system/weir.service"
install -D -m 644 -t "$tree/etc/weir" "$here/node.conf" "$here/weir.yaml" "$here/environment"
chmod -R u=rwX,go=rX "$tree"
chmod 755 "$tree/usr/bin/weir" "$tree/usr/lib/weir/weir"
chmod 600 "$tree/etc/weir/environment"

rpmbuild --quiet -bb --define "_topdir $work/rpm" --define "_dbpath $work/db" --define "_rpmdir $output" \
    --define "weir_version $version" --define "weir_tree $tree" --define "weir_scripts $here" "$here/weir.spec"

size=$(du -sk "$tree" | cut -f 1)
install -D -m 755 -t "$tree/DEBIAN" "$here/postinst" "$here/prerm" "$here/postrm"
(cd "$tree" && find etc -type f | sed 's:^:/:') >"$tree/DEBIAN/conffiles"
cat >"$tree/DEBIAN/control" <<CONTROL
Package: weir
Version: $version
Architecture: all
Maintainer: The Weir project
Installed-Size: $size
Depends: openjdk-17-jre-headless | java17-runtime-headless, passwd
Section: httpd
Priority: optional
Description: clustered API gateway and load balancer
 Its nodes share rate limits, sessions and configuration without a database.
CONTROL
# Jars are compressed already.
dpkg-deb --root-owner-group -Zgzip -z1 --build "$tree" "$output/weir_${version}_all.deb" >/dev/null
