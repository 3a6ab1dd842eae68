# shellcheck shell=sh
# `./weir package`. checkout.sh sources this file, which uses the functions and variables of that and of the launcher.

# Makes $root a new copy of the sources. Jars record the modes of files, and earlier builds leave files that have no source.
copy_sources() {
    copy=$root/target/package
    rm -rf "$copy"
    mkdir -p "$copy"
    for part in "$root"/*/pom.xml; do
        part=${part%/*}
        set -- "$@" "${part##*/}"
    done
    (cd "$root" && tar -c --exclude=target --exclude=weir-data pom.xml weir .mvn ./*.md docs docker examples packaging "$@") |
        tar -x -C "$copy"
    chmod -R u=rwX,go=rX "$copy"
    root=$copy
}

run_package() {
    if [ "$*" = policy-api ]; then
        find_java
        prepare_maven
        cd "$root"
        maven -q -Ppublish -pl policy-api -am -DskipTests -Dmaven.install.skip "-DaltDeploymentRepository=weir::file:target/repository" deploy
        echo "$root/target/repository"
        return
    fi
    [ $# = 0 ] || fail "usage: weir package [policy-api]"
    find_java
    umask 022
    output=$root/node/target
    copy_sources
    find_home build -Psbom
    "$java" -cp "$home/lib/*" "$root/packaging/Sbom.java" "$root/node/target/maven-bom.json" "$home"
    "$root/packaging/build.sh" "$home" "$version" "$output"
    rm -rf "$copy"
    while read -r _ name; do echo "$output/$name"; done <"$output/SHA256SUMS"
    echo "$output/SHA256SUMS"
}
