# shellcheck shell=sh
# `./weir test`. checkout.sh sources this file, which uses the functions and variables of that and of the launcher.

# quick_tests FIND-ARGUMENT...: the test classes there that start no cluster or process.
quick_tests() {
    find "$@" -name '*Test.java' -exec grep -LE '^@Tag\("(cluster|process)"\)' {} + || true
}

# named_tests CLASS...: the files of these test classes.
named_tests() {
    for name in "$@"; do
        find -- */src/test core/*/src/test features/*/src/test -name "${name%%#*}.java"
    done
}

# The changed test classes, and the quick tests that protect each changed module.
changed_tests() {
    changed=$({ git diff --name-only --no-renames HEAD; git ls-files --others --exclude-standard; } | sed 's:/pom\.xml$:/src/pom.xml:' | grep '/src/' || true)
    for file in $(echo "$changed" | grep '/src/test/.*Test\.java$'); do
        [ ! -f "$file" ] || echo "$file"
    done
    for module in $(echo "$changed" | grep -v '/src/test/.*Test\.java$' | sed 's:/src/.*::' | sort -u); do
        protecting_tests "$module"
    done
}

# protecting_tests MODULE: its quick tests, and those of its packages that lie in node because they need several features.
protecting_tests() {
    [ ! -d "$1/src/test" ] || quick_tests "$1/src/test"
    [ -d "$1/src/main/java" ] || return 0
    find "$1/src/main/java" -name package-info.java | sed 's:.*/src/main/:node/src/test/:; s:/package-info.java::' | while read -r package; do
        [ ! -d "$package" ] || quick_tests "$package" -maxdepth 1
    done
}

run_fast_tests() {
    cd "$root"
    if [ $# = 0 ]; then
        tests=$(changed_tests | sort -u)
    elif case $1 in [A-Z]*) true ;; *) false ;; esac then
        for class in "$@"; do
            [ -n "$(named_tests "$class")" ] || fail "there is no test class '$class' (expected a name such as RolesTest)"
        done
        run_classes "$(named_tests "$@")" "$@"
        exit
    else
        [ $# = 1 ] || fail "usage: weir test MODULE, or weir test CLASS..."
        for module in "${1%/}" "core/$1" "features/$1" ''; do
            [ ! -d "$module/src/test" ] || break
        done
        [ -n "$module" ] ||
            fail "there is no module '$1' with tests. Modules: $(echo */src/test core/*/src/test features/*/src/test | sed 's:/src/test::g; s:core/::g; s:features/::g')"
        tests=$(quick_tests "$module/src/test")
    fi
    if [ -z "$tests" ]; then
        echo "weir: no tests to run: no file of a module with quick tests has changed since the last commit." >&2
        exit 0
    fi
    # shellcheck disable=SC2046
    run_classes "$tests" --without=process $(echo "$tests" | sed 's:.*/::; s:\.java$::')
    exit
}

# run_classes FILES SUITE-ARGUMENT...: compiles the modules of these files without the linters, and runs tests with only their class path.
run_classes() {
    modules=$(echo "$1" | sed 's:/src/.*::' | sort -u)
    shift
    prepare_tests
    # shellcheck disable=SC2086
    maven_for_tests target -am -pl "$(echo $modules suite | tr ' ' ,)" && find_class_path $modules suite && suite "$@"
}

prepare_tests() {
    find_java
    prepare_maven
    cd "$root"
    reject_misnamed_tests
    reports=$root/target/test-reports
    rm -rf "$reports" node/target/faults/*/report.txt
    mkdir -p "$reports"
    make_scratch
}

# Tests are found by the name of their class, so those in any other would never run.
reject_misnamed_tests() {
    # shellcheck disable=SC2013
    for file in $(grep -rlE --include='*.java' --exclude='*Test.java' '^ +@(EveryTransport|(Parameterized|Repeated)?Test|TestFactory|TestTemplate)\b' \
        -- */src/test core/*/src/test features/*/src/test); do
        grep -qE '^(@Tag\("on-request"\)|(public )?(abstract class|interface) )' "$file" ||
            fail "$file has tests that would never run (expected a name that ends with Test, or @Tag(\"on-request\"))"
    done
}

# maven_for_tests FOLDER ARGUMENT...: builds into that folder of each module, and writes the class path of its tests there.
maven_for_tests() {
    built=$1
    shift
    maven_steps "$root/target/compile.log" -Dweir.specs.phase=none "$@" test-compile dependency:build-classpath "-Dmdep.outputFile=$built/test.classpath"
}

# find_class_path MODULE...: sets $class_path to that of their tests. Jars come first, because to ask a folder for a class costs a system call.
find_class_path() {
    class_path=$(for module; do
        printf '%s\n' "$root/$module/$built/test-classes" "$root/$module/$built/classes"
        tr : '\n' <"$module/$built/test.classpath"
        echo
    done | awk 'NF && !seen[$0]++ { if (/\.jar$/) print; else folders = folders $0 "\n" } END { printf "%s", folders }' | paste -s -d : -)
}

# suite ARGUMENT...: see Suite.java. WEIR_TEST_OPTS has more flags for the JVMs, such as -Dweir.seed=7.
suite() {
    # shellcheck disable=SC2086
    (cd "$root/node" && exec "$java" "@$root/.mvn/test-jvm.args" "-Djava.io.tmpdir=$scratch" ${property:+"$property"} ${WEIR_TEST_OPTS:-} \
        -cp "$class_path" io.weir.suite.Suite "$reports" "$@" </dev/null)
}

# run_in_node CLASS [FLAG]: for the runs that take too long for a suite. Its output goes to target/run.log.
run_in_node() {
    prepare_tests
    maven_for_tests target || exit 2
    find_class_path node suite
    property=${2:-}
    suite "$1" >target/run.log 2>&1
}

# Sets $scratch, a new folder for the files of tests. Nodes sync much of what they write, so it is in memory if 4 GB are free there.
make_scratch() {
    if [ -z "${TMPDIR:-}" ] && [ "$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print ($4 > 4000000) }')" = 1 ] &&
        ! grep -q ' /dev/shm .*noexec' /proc/mounts; then
        scratch=$(mktemp -d /dev/shm/weir.XXXX)
    else
        scratch=$(mktemp -d "${TMPDIR:-/tmp}/weir.XXXX")
    fi
    trap 'rm -rf "$scratch"' EXIT
    # After a signal, no trap runs. A trap for the signal would wait for the end of the tests.
    (
        trap '' HUP TERM
        while [ -d "$scratch" ] && kill -0 $$; do sleep 1; done
        [ ! -d "$scratch" ] || { sleep 2 && rm -rf "$scratch"; }
    ) </dev/null >/dev/null 2>&1 &
}

faketime_library() {
    find /usr/lib /usr/lib64 -maxdepth 3 -name libfaketime.so.1 2>/dev/null | head -n 1
}

# Adds to $missing what clusters under faults need: namespaces, disks that lose power, and clocks that can be stepped.
need_fault_tools() {
    PATH=$PATH:/usr/sbin:/sbin
    command -v ip >/dev/null || missing="$missing iproute2"
    command -v socat >/dev/null || missing="$missing socat"
    # Only root can mount such a disk.
    if [ "$(id -u)" = 0 ]; then
        command -v mkfs.ext4 >/dev/null || missing="$missing e2fsprogs"
        command -v xfs_io >/dev/null || missing="$missing xfsprogs"
    fi
    [ -n "$(faketime_library)" ] || missing="$missing libfaketime"
}

# run_faults [SEED [MINUTES [regions]]], or run_faults SCENARIO
run_faults() {
    failure=2
    scenarios=$(sed -n 's/^    \([A-Z_]*\) {$/\1/p' "$root/node/src/test/java/io/weir/node/faults/Scenario.java" | tr 'A-Z_\n' 'a-z- ')
    seed=${1:-$(($(od -An -N4 -tu4 /dev/urandom) % 1000000))}
    minutes=${2:-5}
    if [ $# = 1 ] && echo " $scenarios" | grep -qF -- " $1 "; then
        request=$1
        folder=node/target/faults/$1
    else
        [ $# -le 2 ] || [ "$# $3" = "3 regions" ] ||
            fail "usage: weir test --faults [SEED [MINUTES [regions]]], or weir test --faults SCENARIO"
        echo "$seed" | grep -qxE '[0-9]{1,18}' || fail "'$seed' is no seed (expected a whole number, or alone one of: ${scenarios% })"
        echo "$minutes" | grep -qxE '[1-9][0-9]{0,1}' || fail "'$minutes' is no number of minutes (expected 1 to 99)"
        request="schedule $seed $minutes${3:+ $3}"
        folder=node/target/faults/schedule-$seed
        echo "weir: faults of seed $seed for $minutes min, after the build" >&2
    fi
    missing=
    need_fault_tools
    # shellcheck disable=SC2086
    [ -z "$missing" ] || install $missing
    status=0
    run_in_node RequestedRun "-Dweir.faults=$request" || status=1
    if [ -f "$folder/report.txt" ]; then
        cat "$folder/report.txt"
        echo
        echo "The whole history and the logs of the nodes are in $folder."
    elif [ $status = 0 ]; then
        sed -n '/^Skipped/,/^$/p' target/run.log
        status=2
    else
        tail -n 40 target/run.log
        status=2
    fi
    exit $status
}

# The benchmark of regions uses the network namespaces of the tests.
run_regions_bench() {
    failure=2
    [ $# = 1 ] || fail "usage: weir bench regions"
    missing=
    need_fault_tools
    # shellcheck disable=SC2086
    [ -z "$missing" ] || install $missing
    rm -f "$root"/node/target/regions.txt
    echo "weir: three regions for about 4 min, after the build" >&2
    status=0
    run_in_node RegionsBench || status=1
    if [ -f node/target/regions.txt ]; then
        cat node/target/regions.txt
    else
        tail -n 40 target/run.log
        status=2
    fi
    exit $status
}

# run_soak [MINUTES]
run_soak() {
    failure=2
    [ $# -le 1 ] || fail "usage: weir test --soak [MINUTES]"
    minutes=${1:-60}
    echo "$minutes" | grep -qxE '[1-9][0-9]{0,2}' || fail "'$minutes' is no number of minutes (expected 1 to 999)"
    rm -f "$root"/node/target/soak.txt
    echo "weir: soak test for $minutes min, after the build. The samples appear in node/target/soak.txt" >&2
    status=0
    run_in_node ProcessSoakTest "-Dweir.soak=$minutes" || status=1
    [ $status = 0 ] || tail -n 40 target/run.log
    [ ! -f node/target/soak.txt ] || cat node/target/soak.txt
    exit $status
}

# Libraries and the files of the nodes lie beside a copy of the scripts.
enter_invoice_folder() {
    "$root/weir" build
    rm -rf "$root/target/invoice/run"
    mkdir -p "$root/target/invoice/run"
    cp "$root"/scripts/invoice/* "$root/target/invoice"
    cd "$root/target/invoice"
}

# run_bill [CUSTOMERS]
run_bill() {
    failure=2
    [ $# -le 1 ] || fail "usage: weir test --bill [CUSTOMERS]"
    echo "${1:-100000}" | grep -qxE '[1-9][0-9]{2,5}' || fail "'$1' is no number of customers (expected 100 to 999999)"
    [ -n "$(faketime_library)" ] || install libfaketime
    enter_invoice_folder
    exec node bill.mjs "$root/weir" "${1:-100000}" "$(faketime_library)"
}

# run_invoice [REQUESTS]
run_invoice() {
    failure=2
    [ $# -le 1 ] || fail "usage: weir test --invoice [REQUESTS]"
    echo "${1:-10000}" | grep -qxE '[1-9][0-9]{2,6}' || fail "'$1' is no number of requests (expected 100 to 9999999)"
    enter_invoice_folder
    npm install --no-audit --no-fund --ignore-scripts --silent
    exec node invoice.mjs "$root/weir" "${1:-10000}"
}

# Installs what the tests with the tag process need.
install_test_programs() {
    missing=
    command -v curl >/dev/null || missing="$missing curl"
    command -v openssl >/dev/null || missing="$missing openssl"
    command -v rpmbuild >/dev/null || missing="$missing rpm"
    # An ACME server for tests, with its DNS.
    command -v pebble >/dev/null && command -v pebble-challtestsrv >/dev/null || missing="$missing pebble"
    PATH=$PATH:/usr/sbin command -v knotd >/dev/null || missing="$missing knot"
    command -v prometheus >/dev/null || missing="$missing prometheus"
    PATH=$PATH:/usr/sbin:/sbin ldconfig -p | grep -qF libmodsecurity.so.3 || missing="$missing libmodsecurity3"
    [ -d /usr/share/modsecurity-crs/rules ] || missing="$missing modsecurity-crs"
    # With php-cgi, the package needs no web server.
    [ -d /usr/share/dokuwiki ] && command -v php >/dev/null || missing="$missing php-cgi php-cli dokuwiki"
    PATH=$PATH:/usr/sbin command -v nginx >/dev/null || missing="$missing nginx-light"
    PATH=$PATH:/usr/sbin command -v haproxy >/dev/null || missing="$missing haproxy"
    PATH=$PATH:/usr/sbin command -v keepalived >/dev/null || missing="$missing keepalived"
    PATH=$PATH:/usr/sbin command -v sysctl >/dev/null || missing="$missing procps"
    need_fault_tools
    need_site_tools
    # A client of HTTP/3 that is not built on Netty.
    command -v gtlsclient >/dev/null || missing="$missing ngtcp2-client"
    command -v chromium >/dev/null || missing="$missing chromium"
    command -v chromedriver >/dev/null || missing="$missing chromium-driver"
    # shellcheck disable=SC2086
    [ -z "$missing" ] || install $missing
    find_kubernetes || echo "weir: kube-apiserver, etcd or helm is missing, so the tests with Kubernetes are skipped" >&2
}

# Sets $cpu to the CPU seconds of all programs that this shell has waited for. In a subshell, times would print zero.
measure_cpu() {
    times >"$scratch/times"
    cpu=$(awk -F '[ms ]+' 'NR == 2 { printf "%d", ($1 + $3) * 60 + $2 + $4 }' "$scratch/times")
}

# step NAME JVMS COMMAND...: runs it, and adds a row to $steps. The command may set $jvms if it knows better.
step() {
    step_name=$1
    jvms=$2
    shift 2
    echo "weir: $step_name ..." >&2
    measure_cpu
    cpu_before=$cpu
    began=$(date +%s)
    result=passed
    "$@" || result=FAILED
    measure_cpu
    steps="$steps$step_name|$result|$(($(date +%s) - began))|$((cpu - cpu_before))|$jvms
"
    [ $result = passed ]
}

# all_modules: those that have sources, but for the suite. The node comes first, because it has the libraries of the distribution.
all_modules() {
    echo node */src core/*/src features/*/src | sed 's:suite/src::; s: node/src::; s:/src::g'
}

all_sources() {
    find -- */src core/*/src features/*/src -name '*.java'
}

# The sources that differ from the main branch of the origin. All, if git cannot tell or the linters themselves have changed.
changed_sources() {
    if base=$(git merge-base HEAD origin/HEAD 2>/dev/null || git merge-base HEAD main 2>/dev/null) && git diff --quiet "$base" -- .mvn/lint.args pom.xml; then
        all_sources | grep -Fx "$(git diff --name-only "$base"; git ls-files --others --exclude-standard)" || true
    else
        all_sources
    fi
}

# The file $linted lists the sources for Error Prone and the formatter.
compile_with_linters() {
    # The exports are those that the formatter needs too. The optimizing compiler only pays if this JVM runs for minutes.
    level=1
    [ "$(wc -l <"$linted")" -lt 500 ] || level=4
    # shellcheck disable=SC2046
    maven_for_tests target/lint -q -Plint &&
        "$java" $(cat .mvn/jvm.config) -XX:TieredStopAtLevel=$level -Xms2g -Xmn1g -Xmx3g -cp "$(cat suite/target/lint/main.classpath)" \
            suite/src/test/java/io/weir/suite/LintingCompiler.java "$linted" $(all_modules) suite &&
        maven -q -Plint -am -pl features/limits -Dweir.specs.phase=test-compile test-compile &&
        find_class_path $(all_modules) &&
        class_path=$class_path:$root/suite/target/lint/test-classes
}

check_format() {
    if [ $level = 1 ]; then
        maven -q -T 1C spotless:check "-DspotlessFiles=$(sed 's:^:.*/:' "$linted" | paste -s -d , -)"
    else
        MAVEN_OPTS="-XX:TieredStopAtLevel=4 -Xms1g ${MAVEN_OPTS:-}" maven -q -T 1C spotless:check
    fi
}

check_site() {
    build_site >target/site.log 2>&1 || { cat target/site.log && false; }
}

run_suite() {
    outcome=0
    suite "$@" || outcome=1
    jvms=$(cat "$reports/jvms.txt" 2>/dev/null || echo 0)
    return $outcome
}

# run_all_tests [--all | --long]
run_all_tests() {
    without=--without=process
    if [ $# = 1 ]; then
        without=
        install_test_programs
        [ "$1" != --long ] || property=-Dweir.long=true
    fi
    prepare_tests
    linted=$scratch/linted
    if [ $# = 1 ]; then all_sources; else changed_sources; fi >"$linted"
    echo "weir: the linters read $(wc -l <"$linted") of $(all_sources | wc -l) sources${without:+; --all lints all of them}" >&2
    steps=
    status=0
    step "compile and lint" 4 compile_with_linters || status=2
    [ $status != 0 ] || [ ! -s "$linted" ] || step format 1 check_format || status=1
    [ $status = 2 ] || [ -n "$without" ] || step site 0 check_site || status=1
    [ $status = 2 ] || step tests 0 run_suite $without || status=1
    printf %s "$steps" | awk -F '|' '
        function row(name, result, seconds, cpu, jvms) { printf "%-18s %-8s %3d min %2d s %8d %6d\n", name, result, seconds / 60, seconds % 60, cpu, jvms }
        BEGIN { printf "\n%-18s %-8s %12s %8s %6s\n", "step", "result", "time", "CPU s", "JVMs" }
        { row($1, $2, $3, $4, $5); seconds += $3; cpu += $4; jvms += $5; if ($2 != "passed") failed = 1 }
        END { row("all", failed ? "FAILED" : "passed", seconds, cpu, jvms) }'
    [ $status = 2 ] || echo "The output and the time of each class are in target/test-reports."
    [ $status = 0 ]
}

run_tests() {
    case ${1:-} in
    [!-]*) run_fast_tests "$@" ;;
    --fast)
        shift
        run_fast_tests "$@"
        ;;
    --faults)
        shift
        run_faults "$@"
        ;;
    --soak)
        shift
        run_soak "$@"
        ;;
    --invoice)
        shift
        run_invoice "$@"
        ;;
    --bill)
        shift
        run_bill "$@"
        ;;
    --image)
        shift
        . "$scripts/image.sh"
        run_image "$@"
        ;;
    --mutate)
        shift
        . "$scripts/mutate.sh"
        run_mutate "$@"
        exit
        ;;
    --fuzz)
        shift
        . "$scripts/fuzz.sh"
        run_fuzz "$@"
        exit
        ;;
    esac
    case $* in
    '' | --all | --long) run_all_tests "$@" ;;
    *) misused "test has no option '$*'" ;;
    esac
}
