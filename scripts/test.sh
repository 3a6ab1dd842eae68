# shellcheck shell=sh
# `./weir test`. The launcher sources this file, which uses its functions and variables.

# quick_tests FIND-ARGUMENT...: the test classes there that start no cluster or process.
quick_tests() {
    find "$@" -name '*Test.java' -exec grep -LE '^@Tag\("(cluster|process)"\)' {} + || true
}

# named_tests CLASS...: the files of these test classes.
named_tests() {
    for name in "$@"; do
        find -- */src/test core/*/src/test features/*/src/test -name "$name.java"
    done
}

# The changed test classes, and the quick tests in the packages of all changed sources.
changed_tests() {
    { git diff --name-only HEAD; git ls-files --others --exclude-standard; } | grep '/src/' | while read -r file; do
        case $file in *Test.java) [ ! -f "$file" ] || echo "$file" ;; esac
        package=$(dirname -- "$file" | sed 's:/src/main/:/src/test/:')
        case $file in *.java) found=$(quick_tests "$package" -maxdepth 1 2>/dev/null) ;; *) found= ;; esac
        echo "${found:-$(quick_tests "${file%%/src/*}/src")}"
    done
}

run_fast_tests() {
    cd "$root"
    if [ $# = 0 ]; then
        tests=$(changed_tests | sort -u)
    elif [ "${1%Test}" != "$1" ]; then
        for class in "$@"; do
            [ -n "$(named_tests "$class")" ] || fail "there is no test class '$class' (expected a name such as RolesTest)"
        done
        tests=$(named_tests "$@")
    else
        [ $# = 1 ] || fail "usage: weir test MODULE, or weir test CLASS..."
        for module in "${1%/}" "core/$1" "features/$1" ''; do
            [ ! -d "$module/src/test" ] || break
        done
        [ -n "$module" ] ||
            fail "there is no module '$1' with tests. Modules: $(echo */src/test core/*/src/test features/*/src/test | sed 's:/src/test::g; s:core/::g; s:features/::g')"
        tests=$(quick_tests "$module/src")
    fi
    if [ -z "$tests" ]; then
        echo "weir: no tests to run: no source has changed since the last commit." >&2
        exit 0
    fi
    find_java
    find_maven
    remove_reports
    status=0
    maven -Punlinted -Dweir.specs.phase=none -DforkCount=2 \
        -am -pl "$(echo "$tests" | sed 's:/src/.*::' | sort -u | paste -s -d , -)" \
        "-Dtest=$(echo "$tests" | sed 's:.*/src/test/java/::' | paste -s -d , -)" test || status=1
    summarize 5
    exit $status
}

# reports COMMAND...: runs it with the reports of all test classes.
reports() {
    find . -path '*/target/unlinted/surefire-reports/TEST-*.xml' -exec "$@" {} +
}

remove_reports() {
    rm -rf ./*/target/unlinted/surefire-reports core/*/target/unlinted/surefire-reports \
        features/*/target/unlinted/surefire-reports node/target/faults/*/report.txt
}

# summarize COUNT: that many of the slowest test classes, and the tests that were skipped or have failed, with the reason.
summarize() {
    reports cat | awk -v count="$1" '
        function attribute(name) {
            return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
        }
        function short(name) { sub(/.*\./, "", name); return name }
        function list(title, lines) { printf "\n%s:%s\n", title, lines == "" ? " none" : lines }
        /<testsuite / { seconds[short(attribute("name"))] += attribute("time") }
        /^  <testcase / { test = "\n  " short(attribute("classname")) "." attribute("name") }
        /^    <skipped/ {
            reason = attribute("message")
            if (reason == "") { reason = $0; sub(/.*Exception: (Assumption failed: )?/, "", reason) }
            skipped = skipped test ": " reason
        }
        # The first lines of the message, and the line of the test.
        /^    <(failure|error)/ { failed = failed test; left = 24; inside = 1; sub(/^    <[^>]*>(<!\[CDATA\[)?/, "") }
        inside && /^\tat / { left = 0 }
        inside && /^\tat .*Test\.java:/ { sub(/.*\(/, "at "); sub(/\).*/, ""); left = 1; inside = 0 }
        left > 0 && NF > 0 { failed = failed "\n    " substr($0, 1, 200); left-- }
        /<\/(failure|error)>/ { left = inside = 0 }
        END {
            print "\nSlowest test classes:"
            fflush()
            slowest = "sort -rn | head -n " count
            for (name in seconds) printf "%7.1f s  %s\n", seconds[name], name | slowest
            close(slowest)
            list("Skipped", skipped)
            list("Failed", failed)
        }'
}

# The linters, the formatter and the distribution. At a low priority, they use the CPU while tests wait.
lint() {
    MAVEN_OPTS="-Xms1g -Xmn600m ${MAVEN_OPTS:-}" nice -n 7 mvn -B --no-transfer-progress -Dstyle.color=never -DskipTests -Dweir.specs.phase=none "$@" verify \
        </dev/null >target/lint.log 2>&1
}

# Two runs of Maven must not download at once. If the linters lack a library, they wait until the tests have all of theirs.
lint_beside_tests() {
    ! lint --offline || return 0
    until [ -d node/target/unlinted/surefire-reports ] || [ -f target/tested ]; do sleep 1; done
    lint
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

# run_faults [SEED [MINUTES [adapted|regions]]], or run_faults SCENARIO
run_faults() {
    failure=2
    scenarios=$(sed -n 's/^    \([A-Z_]*\) {$/\1/p' "$root/node/src/test/java/io/weir/node/faults/Scenario.java" | tr 'A-Z_\n' 'a-z- ')
    seed=${1:-$(($(od -An -N4 -tu4 /dev/urandom) % 1000000))}
    minutes=${2:-5}
    if [ $# = 1 ] && echo " $scenarios" | grep -qF -- " $1 "; then
        request=$1
        folder=node/target/faults/$1
    else
        [ $# -le 2 ] || [ "$# $3" = "3 adapted" ] || [ "$# $3" = "3 regions" ] ||
            fail "usage: weir test --faults [SEED [MINUTES [adapted|regions]]], or weir test --faults SCENARIO"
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
    find_java
    find_maven
    cd "$root"
    remove_reports
    mkdir -p target
    status=0
    maven -Punlinted -Dweir.specs.phase=none -am -pl node -Dtest=RequestedRun "-Dweir.faults=$request" test \
        >target/faults.log 2>&1 || status=1
    if [ -f "$folder/report.txt" ]; then
        cat "$folder/report.txt"
        echo
        echo "The whole history and the logs of the nodes are in $folder."
    elif [ $status = 0 ]; then
        summarize 0 | sed -n '/^Skipped/,/^$/p'
        status=2
    else
        tail -n 40 target/faults.log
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
    find_java
    find_maven
    cd "$root"
    mkdir -p target
    rm -f node/target/regions.txt
    echo "weir: three regions for about 4 min, after the build" >&2
    status=0
    maven -Punlinted -Dweir.specs.phase=none -am -pl node -Dtest=RegionsBench test >target/regions.log 2>&1 || status=1
    if [ -f node/target/regions.txt ]; then
        cat node/target/regions.txt
    else
        tail -n 40 target/regions.log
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
    find_java
    find_maven
    cd "$root"
    mkdir -p target
    rm -f node/target/soak.txt
    echo "weir: soak test for $minutes min, after the build. The samples appear in node/target/soak.txt" >&2
    status=0
    maven -Punlinted -Dweir.specs.phase=none -am -pl node -Dtest=ProcessSoakTest "-Dweir.soak=$minutes" test \
        >target/soak.log 2>&1 || status=1
    [ $status = 0 ] || tail -n 40 target/soak.log
    [ ! -f node/target/soak.txt ] || cat node/target/soak.txt
    exit $status
}

# Libraries and the files of the nodes lie beside a copy of the scripts.
enter_invoice_folder() {
    command -v npm >/dev/null || install nodejs npm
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

# run_all_modules MAVEN-ARGUMENT...: Maven would test a module only after those that it uses, and node has the tests that wait most.
# So one run of Maven tests node, and a second one the other modules beside it.
run_all_modules() {
    # Compiles everything. The one test makes Maven download what it needs for the others.
    maven -T 2 -Dtest=TestKindTest "$@" test || return 1
    maven -Pcompiled -pl '!node' "$@" test >target/modules.log 2>&1 &
    others=$!
    status=0
    maven -Pcompiled,only-node -Dweir.faults.phase=none "$@" test || status=1
    wait $others || status=1
    others=
    cat target/modules.log
    return $status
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
    --fuzz)
        shift
        . "$root/scripts/fuzz.sh"
        run_fuzz "$@"
        exit
        ;;
    esac
    mode=
    if [ "${1:-}" = --long ]; then
        shift
        mode=-Plong
    fi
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
    PATH=$PATH:/usr/sbin command -v nginx >/dev/null || missing="$missing nginx-light"
    PATH=$PATH:/usr/sbin command -v haproxy >/dev/null || missing="$missing haproxy"
    need_fault_tools
    need_site_tools
    # A client of HTTP/3 that is not built on Netty.
    command -v gtlsclient >/dev/null || missing="$missing ngtcp2-client"
    command -v chromium >/dev/null || missing="$missing chromium"
    command -v chromedriver >/dev/null || missing="$missing chromium-driver"
    # shellcheck disable=SC2086
    [ -z "$missing" ] || install $missing
    find_kubernetes || echo "weir: kube-apiserver, etcd or helm is missing, so the tests with Kubernetes are skipped" >&2
    find_java
    find_maven
    cd "$root"
    began=$(date +%s)
    remove_reports
    mkdir -p target
    rm -f target/tested
    lint_beside_tests &
    linting=$!
    # The shell shields background jobs from Ctrl-C.
    trap 'for job in $linting ${others:-}; do kill "$job" $(pgrep -P "$job"); done; exit 130' INT TERM
    make_scratch
    tests=passed
    # The modules after a failed test run too. Maven still fails if a test JVM crashes.
    set -- -Punlinted $mode -Dmaven.test.failure.ignore "-Dweir.test.tmp=$scratch" "$@"
    case " $* " in *" -Dtest="*) chosen=yes ;; *) chosen= ;; esac
    if [ -n "$chosen" ]; then
        maven "$@" test || tests=FAILED
    else
        run_all_modules "$@" || tests=FAILED
    fi
    touch target/tested
    linters=passed
    wait $linting || { linters=FAILED; cat target/lint.log; }
    build_site >target/site.log 2>&1 || { linters=FAILED; cat target/site.log; }
    # The promises of a cluster under faults include times, so it gets the whole machine.
    [ -n "$chosen" ] || maven -Pcompiled -Dtest=ProcessFaultsTest,ProcessPartitionTest "$@" test || tests=FAILED
    [ -z "$(reports grep -lE '^    <(failure|error)')" ] || tests=FAILED
    summarize 30
    printf '\nClusters under faults (node/target/faults):\n'
    awk 'FNR == 1 || /^  Skipped/ { print "  " $0 }' node/target/faults/*/report.txt 2>/dev/null || echo "  none has run"
    took=$(($(date +%s) - began))
    printf '\nTests %s, linters %s, in %d min %d s.\n' $tests $linters $((took / 60)) $((took % 60))
    [ $tests = passed ] && [ $linters = passed ]
}
