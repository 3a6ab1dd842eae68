# shellcheck shell=sh disable=SC2034,SC2154
# `./weir test --mutate`. test.sh sources this file, which uses its functions and variables. See docs/dev/tests.md.

mutate_list=$scripts/mutate/classes.txt

# listed KEYWORD: the names that the list has for $module, one a line.
listed() {
    awk -v module="$module" -v keyword="$1" '$1 == module && $2 == keyword { for (i = 3; i <= NF; i++) print $i }' "$mutate_list"
}

# class_names: turns the paths of sources into names of classes.
class_names() {
    sed 's:.*/src/[a-z]*/java/::; s:\.java$::; s:/:.:g'
}

# choose_mutants MODULE [CLASS]: sets $module, and $sources and $tests to the files of the classes to mutate and of their tests.
choose_mutants() {
    modules=$(awk '$2 == "mutate" { print $1 }' "$mutate_list" | sort -u)
    module=$(echo "$modules" | grep -xF -e "${1%/}" -e "core/$1" -e "features/$1") ||
        fail "there is no module '$1' with classes to mutate. Modules: $(echo "$modules" | sed 's:.*/::' | paste -s -d ' ' -)"
    sources=
    for name in ${2:-$(listed mutate)}; do
        source=$(find "$module/src/main/java" -name "$name.java")
        [ -n "$source" ] || fail "there is no class '$name' in $module (expected a name such as $(listed mutate | head -n 1))"
        sources="$sources $source"
    done
    for name in $(listed with) $(listed only); do
        [ -n "$(named_tests "$name")" ] || fail "there is no test class '$name', which $mutate_list names"
    done
    # shellcheck disable=SC2046
    tests=$(named_tests $(listed with) $(listed only) && { [ -n "$(listed only)" ] || quick_tests "$module/src/test"; })
}

# pit FOLDER: mutates $sources, and runs $tests from $class_path. The folder gets mutations.xml and pit.log.
pit() {
    plugin=$root/target/mutate/plugin
    mkdir -p "$plugin/META-INF/services"
    echo io.weir.mutate.TestMethods >"$plugin/META-INF/services/org.pitest.testapi.TestPluginFactory"
    "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -d "$plugin" -cp "$pit_jars:$class_path" "$scripts/mutate/TestMethods.java" || return
    echo "$class_path" | tr : '\n' >"$1/classpath"
    # shellcheck disable=SC2086
    targets=$(printf '%s\n' $sources | class_names | sed 's:.*:&,&$*:' | paste -s -d , -)
    # A mutant counts as caught if a test takes 40 s more than twice its usual time. On a busy machine, a new JVM needs half of that.
    (cd "$root/node" && exec "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$pit_jars:$plugin:$class_path" \
        org.pitest.mutationtest.commandline.MutationCoverageReport \
        --classPathFile "$1/classpath" --includeLaunchClasspath=false \
        --mutableCodePaths "$(echo "$class_path" | tr : '\n' | grep "/$module/target/classes$")" \
        --sourceDirs "$root/$module/src/main/java" --targetClasses "$targets" \
        --targetTests "$(echo "$tests" | class_names | paste -s -d , -)" \
        --mutators NEGATE_CONDITIONALS,CONDITIONALS_BOUNDARY,TRUE_RETURNS,FALSE_RETURNS \
        --jvmArgs "@$root/.mvn/test-jvm.args,-Xmx512m,-Djava.io.tmpdir=$scratch,-Dweir.without=$(listed without | paste -s -d : -)" \
        --threads 1 --timeoutConst 40000 --timeoutFactor 2 --verbosity NO_SPINNER \
        --outputFormats XML --reportDir "$1" </dev/null >"$1/pit.log" 2>&1)
}

# report_mutants FILE: prints the survivors in PIT's XML, and the share of the others.
report_mutants() {
    awk -v module="$module" '
        function element(name) { return match($0, "<" name ">[^<]*") ? substr($0, RSTART + length(name) + 2, RLENGTH - length(name) - 2) : "" }
        /^<mutation / { all++ }
        /^<mutation detected=.true/ { caught++ }
        /^<mutation detected=.false/ {
            folder = element("mutatedClass")
            sub(/[^.]*$/, "", folder)
            gsub(/\./, "/", folder)
            change = element("description")
            sub(/ for io\/.*/, "", change)
            printf "%s/src/main/java/%s%s:%s: %s%s\n", module, folder, element("sourceFile"), element("lineNumber"), change,
                /status=.NO_COVERAGE/ ? " (no test runs it)" : "" | "sort -t : -k 1,1 -k 2,2n"
        }
        END {
            close("sort -t : -k 1,1 -k 2,2n")
            printf "%s: the tests catch %d of %d mutants (%d %%)\n", module, caught, all, all ? 100 * caught / all : 100
        }' "$1"
}

# run_mutate MODULE [CLASS]
run_mutate() {
    failure=2
    case $# in 1 | 2) ;; *) fail "usage: weir test --mutate MODULE [CLASS]" ;; esac
    cd "$root" || exit 2
    choose_mutants "$@"
    prepare_tests
    work=$root/target/mutate/${module##*/}
    rm -rf "$work"
    mkdir -p "$work"
    maven -q -Pmutate -pl suite dependency:build-classpath -DincludeScope=provided "-Dmdep.outputFile=$work/pit.classpath" ||
        fail "PIT could not be fetched."
    pit_jars=$(cat "$work/pit.classpath")
    modules=$(printf '%s\n' "$module" "$tests" suite | sed 's:/src/.*::' | sort -u)
    maven_for_tests target -am -pl "$(echo "$modules" | paste -s -d , -)" || exit 2
    # shellcheck disable=SC2086
    find_class_path $modules
    echo "weir: mutating $module, with PIT's log in $work/pit.log" >&2
    pit "$work" || { tail -n 40 "$work/pit.log" >&2 && fail "PIT has failed. All tests must pass without a mutation."; }
    report_mutants "$work/mutations.xml"
}
