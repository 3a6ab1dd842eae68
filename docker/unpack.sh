#!/bin/sh
# A step of the Dockerfile: unpacks the archive of the sources' version, without the native libraries of other platforms.
set -eu

version=$(sed -n 's:^  <version>\(.*\)</version>.*:\1:p' /tmp/pom.xml)
mkdir /opt/weir
tar -x -f "/tmp/weir-$version.tar.gz" -C /opt/weir --strip-components 1
cd /opt/weir/lib

case $(uname -m) in
x86_64) own='x86_64|amd64|linux64' other='aarch*64' ;;
aarch64) own=aarch64 other=x86_64 ;;
*) exit 0 ;;
esac
# Corretto's jar has its classes too.
find . \( -name '*-osx-*' -o -name '*-windows-*' -o -name "*-linux-$other*" \) ! -name 'Amazon*' -delete
for jar in *.jar; do
    libraries=$(unzip -Z1 "$jar" | grep -E '\.(so|dll|dylib|jnilib)$') || continue
    needed=$(echo "$libraries" | grep -i linux | grep -E "$own" | grep -v musl) || continue
    echo "$libraries" | grep -vxF "$needed" | xargs -r zip -q -d "$jar"
done
