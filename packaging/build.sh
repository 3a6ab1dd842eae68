#!/bin/sh
# Builds a tar.gz, a .deb, a .rpm and their checksums from an unpacked distribution. Run it as ./weir package.
# It leaves out a package whose tool is missing, and says so.
# The result depends only on the content of the files, and on the versions of tar, gzip, dpkg and rpm.
# usage: build.sh DISTRIBUTION VERSION OUTPUT-FOLDER
set -eu
umask 022
export LC_ALL=C TZ=UTC

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
version=$2
# All files get the time that the entries of the jars have.
timestamp=$(sed -n 's:.*<project.build.outputTimestamp>\(.*\)</.*:\1:p' "$here/../pom.xml")
SOURCE_DATE_EPOCH=$(date -d "$timestamp" +%s)
export SOURCE_DATE_EPOCH
mkdir -p "$3"
output=$(CDPATH='' cd -- "$3" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree

mkdir -p "$tree/usr/lib" "$tree/usr/bin"
cp -RL "$1" "$tree/usr/lib/weir"
# Class archives differ each time, and fit only one Java.
find "$tree/usr/lib/weir/jvm" -mindepth 1 -maxdepth 1 ! -name '*.args' -exec rm -rf {} +
install -D -m 644 -t "$tree/usr/lib/weir/monitoring/grafana" "$here"/../docker/grafana/boards/*.json
install -D -m 644 -t "$tree/usr/lib/weir/monitoring/prometheus" "$here/../docker/prometheus/rules.yml"
cp "$tree/usr/lib/weir/sbom.cdx.json" "$output/weir-$version.cdx.json"
printf '#!/bin/sh\nexec /usr/lib/weir/weir "$@"\n' >"$tree/usr/bin/weir"
install -D -m 644 "$here/weir.service" "$tree/usr/lib/systemd/system/weir.service"
install -D -m 644 -t "$tree/etc/weir" "$here/node.conf" "$here/weir.yaml" "$here/environment"
chmod -R u=rwX,go=rX,a-s "$tree"
chmod 755 "$tree/usr/bin/weir" "$tree/usr/lib/weir/weir"
chmod 600 "$tree/etc/weir/environment"

find "$tree" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +

tar -c -f "$work/tar" -C "$tree/usr/lib" --format=gnu --sort=name --owner=0 --group=0 --numeric-owner \
    --transform "s:^weir:weir-$version:" weir
gzip -n <"$work/tar" >"$output/weir-$version.tar.gz"

build_rpm() {
    rpmbuild --quiet -bb --define "_topdir $work/rpm" --define "_dbpath $work/db" --define "_rpmdir $output" \
        --define "weir_version $version" --define "weir_tree $tree" --define "weir_scripts $here" "$here/weir.spec"
}

# It adds its own files to the tree, so it comes last.
build_deb() {
    # The result of du would depend on the file system.
    size=$(find "$tree" -type f -printf '%s\n' | awk '{ kib += int(($1 + 1023) / 1024) } END { print kib }')
    install -D -m 755 -t "$tree/DEBIAN" "$here/postinst" "$here/prerm" "$here/postrm"
    (cd "$tree" && find etc -type f | sort | sed 's:^:/:') >"$tree/DEBIAN/conffiles"
    echo 'interest-noawait /usr/lib/jvm' >"$tree/DEBIAN/triggers"
    # Java is only recommended, because Debian 12 has no package of version 25.
    cat >"$tree/DEBIAN/control" <<CONTROL
Package: weir
Version: $version
Architecture: all
Maintainer: The Weir project
Installed-Size: $size
Depends: passwd
Recommends: openjdk-25-jre-headless | java25-runtime-headless | temurin-25-jre
Suggests: libmodsecurity3, modsecurity-crs
Section: httpd
Priority: optional
Description: clustered API gateway and load balancer
 Its nodes share rate limits, sessions and configuration without a database.
CONTROL
    find "$tree" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
    # Jars are compressed already.
    dpkg-deb --root-owner-group -Zgzip -z1 --build "$tree" "$output/weir_${version}_all.deb" >/dev/null
}

# build FILE TOOL FUNCTION
build() {
    rm -f "$output/$1"
    if command -v "$2" >/dev/null; then
        "$3"
        echo "$1" >>"$work/built"
    else
        echo "weir: $1 is left out, because $2 is not installed" >&2
    fi
}

echo "weir-$version.tar.gz" >"$work/built"
build "weir-$version-1.noarch.rpm" rpmbuild build_rpm
build "weir_${version}_all.deb" dpkg-deb build_deb
echo "weir-$version.cdx.json" >>"$work/built"

cd "$output"
xargs sha256sum <"$work/built" >SHA256SUMS
