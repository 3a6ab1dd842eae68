# shellcheck shell=sh
# `./weir test --fuzz`. test.sh sources this file, which uses its functions and variables. See docs/dev/fuzzing.md.

# Name, module and class of each target.
fuzz_targets='http1 core/proxy io.weir.node.dataplane.http1.Http1FuzzTest
path node io.weir.node.routing.decide.PathFuzzTest
proxy core/proxy io.weir.node.dataplane.decide.ProxyHeaderFuzzTest
client-hello core/proxy io.weir.node.dataplane.decide.ClientHelloFuzzTest
qpack core/proxy io.weir.node.dataplane.http3.QpackFuzzTest
messages node io.weir.node.limits.MessagesFuzzTest
body features/transform io.weir.policy.transform.format.BodyFuzzTest'

fuzz_max_corpus_bytes=100000

# Detectors of injections, which slow the start and every call of the JDK. The one for network connections stays.
fuzz_unused_detectors='ClojureLangHooks Deserialization ExpressionLanguageInjection FilePathTraversal LdapInjection
NamingContextLookup OsCommandInjection ReflectiveCall RegexInjection RegexRoadblocks ScriptEngineInjection SqlInjection
TemplateInjection UnsafeSanitizer XPathInjection XmlParserSsrfGuidance'

# jazzer ARGUMENT...: runs $class from $class_path in $work, with 640 MB of heap, 64 MB of direct memory and 1.5 GB in all.
# Jazzer needs more than 256 MB of that heap to scan the class path at its start.
jazzer() {
    # shellcheck disable=SC2086
    unused=$(printf 'com.code_intelligence.jazzer.sanitizers.%s\n' $fuzz_unused_detectors | paste -s -d : -)
    # Jazzer's child processes get their flags from here.
    (cd "$work" && JAVA_TOOL_OPTIONS="-Xmx640m -XX:MaxDirectMemorySize=64m -XX:+UseSerialGC $jit -Dio.netty.leakDetection.level=disabled" \
        "$java" -cp "$class_path" com.code_intelligence.jazzer.Jazzer "--target_class=$class" \
        '--instrumentation_includes=io.weir.**' '--custom_hook_includes=io.weir.**' \
        "--instrumentation_excludes=$class:io.weir.policy.api.testkit.**" \
        "--disabled_hooks=$unused" -rss_limit_mb=1536 -max_len=4096 -timeout=60 "$@" </dev/null)
}

# unpack_corpus FILE FOLDER
unpack_corpus() {
    mkdir -p "$2"
    [ -f "$1" ] || return 0
    number=0
    while read -r line; do
        number=$((number + 1))
        echo "$line" | base64 -d >"$2/stored-$number"
    done <"$1"
}

# pack_corpus FOLDER FILE: one input a line. If they do not all fit, the longest are left out.
pack_corpus() {
    mkdir -p "$(dirname -- "$2")"
    for input in "$1"/*; do
        base64 <"$input" | tr -d '\n'
        echo
    done | awk 'NF { print length($0), $0 }' | LC_ALL=C sort -n |
        awk -v max="$fuzz_max_corpus_bytes" '(size += $1 + 1) <= max { print $2 }' | LC_ALL=C sort -u >"$2"
}

# fuzz_target NAME CORPUS-FILE SECONDS: fuzzes $class, and replaces the corpus unless there is a finding.
fuzz_target() {
    work=$root/target/fuzz/$1
    rm -rf "$work/minimal"
    mkdir -p "$work/minimal"
    unpack_corpus "$2" "$work/corpus"
    echo "weir: fuzzing $1 for $3 s, with its log in $work/fuzz.log" >&2
    jit=
    if ! jazzer "-max_total_time=$3" -print_final_stats=1 corpus >"$work/fuzz.log" 2>&1; then
        tail -n 60 "$work/fuzz.log" >&2
        echo "$1: FAILED"
        return 1
    fi
    jit=-XX:TieredStopAtLevel=1
    if ! jazzer -merge=1 -use_counters=0 minimal corpus >"$work/merge.log" 2>&1 || [ -z "$(ls "$work/minimal")" ]; then
        echo "$1: the corpus was not minimized; see $work/merge.log"
        return 1
    fi
    pack_corpus "$work/minimal" "$2"
    awk -v name="$1" -v inputs="$(wc -l <"$2")" \
        '$2 == "DONE" { printf "%s: no finding in %s executions; %s edges, %d inputs kept\n", name, substr($1, 2), $4, inputs }' \
        "$work/fuzz.log"
}

# run_fuzz [TARGET] [MINUTES]
run_fuzz() {
    wanted=all
    case ${1:-0} in *[!0-9]*) wanted=$1 && shift ;; esac
    minutes=${1:-10}
    case $#:$minutes in [01]:*[!0-9]* | [01]:0* | [!01]*) fail "usage: weir test --fuzz [TARGET] [MINUTES]" ;; esac
    chosen=$(echo "$fuzz_targets" | awk -v wanted="$wanted" 'wanted == "all" || $1 == wanted')
    [ -n "$chosen" ] ||
        fail "there is no fuzz target '$wanted'. Targets: $(echo "$fuzz_targets" | cut -d ' ' -f 1 | paste -s -d ' ' -)"
    find_java
    prepare_maven
    cd "$root"
    jazzer_version=$(sed -n 's:.*<jazzer.version>\(.*\)</jazzer.version>.*:\1:p' pom.xml)
    jars=$root/target/fuzz/jazzer-$jazzer_version
    for artifact in jazzer jazzer-api; do
        [ -f "$jars/$artifact-$jazzer_version.jar" ] ||
            maven -q -N dependency:copy "-Dartifact=com.code-intelligence:$artifact:$jazzer_version" "-DoutputDirectory=$jars" ||
            fail "Jazzer could not be fetched."
    done
    maven -q -Dweir.specs.phase=none -am -pl "$(echo "$chosen" | cut -d ' ' -f 2 | sort -u | paste -s -d , -)" \
        test-compile dependency:build-classpath -Dmdep.outputFile=target/fuzz.classpath || fail "the build failed."
    status=0
    while read -r name module class; do
        built=$root/$module/target
        class_path=$jars/*:$built/test-classes:$built/classes:$(cat "$built/fuzz.classpath")
        fuzz_target "$name" "$root/$module/src/test/resources/fuzz/$name.base64" $((minutes * 60)) || status=1
    done <<TARGETS
$chosen
TARGETS
    exit $status
}
