# shellcheck shell=sh
# Removes the output that Maven would keep although it is out of date. checkout.sh sources this file.

# discard_stale_output: call in the root of the checkout, before Maven runs.
discard_stale_output() {
    for output in */target core/*/target features/*/target; do
        discard_deleted_resources "${output%/target}"
        discard_stale_classes "${output%/target}"
    done
}

# discard_deleted_resources MODULE: Maven only ever copies them. The libraries of the pages are built.
discard_deleted_resources() {
    find "$1"/target/classes "$1"/target/test-classes "$1"/target/lint/classes "$1"/target/lint/test-classes \
        -type f ! -name '*.class' ! -path '*/ui/vendor/*' 2>/dev/null | while IFS= read -r copied; do
        name=${copied#"$1"/target/}
        name=${name#lint/}
        case $name in classes/*) original=$1/src/main/resources ;; *) original=$1/src/test/resources ;; esac
        [ -e "$original/${name#*/}" ] || rm -f "$copied" "$1"/target/*.jar
    done
}

# discard_stale_classes MODULE: Maven compiles a module again after one that it uses, but only within the same run.
discard_stale_classes() {
    of_main=target/maven-status/maven-compiler-plugin/compile/default-compile/createdFiles.lst
    of_tests=target/maven-status/maven-compiler-plugin/testCompile/default-testCompile/createdFiles.lst
    [ -d "$1/target/maven-status" ] || return 0
    { echo "$1 test" && used_modules "$1"; } | while read -r used use; do
        compiled=$used/$of_main
        [ "$use" != test-jar ] || compiled=$used/$of_tests
        if [ "$use" = main ] && is_newer "$compiled" "$1/$of_main"; then rm -rf "$1/target/classes" "${1:?}/${of_main%/*}"; fi
        if is_newer "$compiled" "$1/$of_tests"; then rm -rf "$1/target/test-classes" "${1:?}/${of_tests%/*}"; fi
    done
}

# shellcheck disable=SC3013
is_newer() {
    [ -f "$1" ] && [ -f "$2" ] && [ "$1" -nt "$2" ]
}

# used_modules MODULE: a line with the folder of each, and main, test or test-jar. The POMs have one dependency on each line.
used_modules() {
    case $1 in */*) parent=${1%/*}/pom.xml ;; *) parent=/dev/null ;; esac
    awk 'match($0, /<dependency>.*<artifactId>weir-[a-z-]*/) {
        folder = substr($0, RSTART, RLENGTH)
        sub(/.*>weir-/, "", folder); sub(/^core-/, "core/", folder); sub(/^feature-/, "features/", folder)
        print folder, /<type>test-jar</ ? "test-jar" : /<scope>test</ ? "test" : "main"
    }' "$1/pom.xml" "$parent" 2>/dev/null || true
}
