# shellcheck shell=sh
# What the launcher does only in a checkout: it builds what is missing, and has the tasks for developers.
# The launcher sources this file, which replaces its find_version, find_home, task_usage and run_task.
scripts=$root/scripts

task_usage() {
    cat <<'USAGE'

Develop it
  docs [--update | --pictures]                build the documentation as a site; write its tables and schemas; its pictures
  build                                       build a checkout; the other commands do so when needed
  test                                        lint, and run all tests that need only a JDK and Maven
  test --all | --long                         also those with processes and other programs, which it installs; with more rounds
  test MODULE                                 run the unit and wire tests of one module, such as limits
  test CLASS...                               run these test classes, such as RolesTest
  test --fast                                 run those of the modules that have changed since the last commit
  test --faults [SEED [MINUTES [regions]]]    check a cluster of real processes under random faults, also its promised times
  test --soak [MINUTES]                       check that nothing keeps growing under constant change
  test --image                                build the container image, and run it as its user with a read-only root
  test --fuzz [TARGET] [MINUTES]              fuzz Weir's parsers
  test --mutate MODULE [CLASS]                change the conditions about access and money, and list those that no test notices
  test --invoice [REQUESTS]                   compare the spending with a model server's invoice, while a node is killed
  test --bill [CUSTOMERS]                     compare the bills of two months with a backend's counts
  package                                     build a tar.gz, a .deb, a .rpm, their SBOM and checksums in node/target
  package policy-api                          publish the API for plugins to a Maven repository in target/repository
  bench [KIND] [--quick] [--beside DIR]       compare with nginx, HAProxy and Varnish on this machine
  bench cluster [ROW...]                      measure clusters of 3, 9 and 25 nodes on this machine
  bench sessions [ROW...]                     measure sticky sessions on three nodes, beside HAProxy
  bench regions                               measure three regions that are 100 ms apart
  bench warm-up [--quick]                     measure the first seconds after readiness, beside HAProxy
  bench steady [--quick]                      measure delays under ordinary work, beside HAProxy
  bench changes [--quick]                     measure what one new route costs among many, and among few
  bench loops [--quick]                       find the writes that event loops share; compare two loops with one
  bench policies [ROW...]                     measure the CPU and the allocations of each policy
  bench kubernetes [ROW...]                   measure the controller beside a real API server
  bench overload [ROW...]                     measure balancing over failing, slow and overloaded servers
USAGE
}

run_task() {
    task=$1
    shift
    # The tasks would install or build before they read their arguments.
    case " $* " in *" --help "* | *" -h "*)
        [ "$task" != bench ] || exec cat "$root/bench/usage.txt"
        echo "usage: weir COMMAND [OPTION...]"
        task_usage | grep "^  $task "
        exit
        ;;
    esac
    for file in test docs bench package; do . "$scripts/$file.sh"; done
    case $task in
    test) run_tests "$@" ;;
    *) "run_$task" "$@" ;;
    esac
}

misused() {
    failure=2
    fail "$1 (see weir $task --help)"
}

find_version() {
    version=$(sed -n 's:^  <version>\(.*\)</version>.*:\1:p' "$root/pom.xml")
}

# find_home [BUILD-COMMAND...]
find_home() {
    find_version
    home=$root/node/target/weir-$version/weir-$version
    stamp=$root/node/target/built
    "${@:-build_if_changed}"
}

run_build() {
    [ $# = 0 ] || misused "build has no option '$1'"
    find_java
    find_home build_if_changed "$root/docs" "$root"/*.md
}

# build_if_changed [PATH...]: builds the distribution's folder if a source, or one of these paths, is newer than the last build.
build_if_changed() {
    if [ -f "$stamp" ] && [ -d "$home/lib" ] && [ -z "$(find "$root/pom.xml" "$root/weir" "$root/examples" \
        "$root"/*/pom.xml "$root"/*/src/main "$root"/core/*/pom.xml "$root"/core/*/src/main \
        "$root"/features/*/pom.xml "$root"/features/*/src/main "$@" \
        -newer "$stamp" -print | head -n 1)" ]; then
        return 0
    fi
    build
}

# build [MAVEN-ARGUMENT...]
build() {
    prepare_maven
    echo "weir: building (the first time downloads libraries) ..." >&2
    mkdir -p "$root/node/target"
    # A build that was interrupted may have left half a jar.
    [ ! -f "$stamp.begun" ] || rm -f "$root"/*/target/*.jar "$root"/*/*/target/*.jar
    touch "$stamp.begun"
    # Files that no longer have a source would stay there.
    rm -rf "${home:?}/lib" "$home/docs" "$home/examples" "$home"/jvm/*.args "$home"/*.md
    maven_steps "$root/node/target/build.log" -Dmaven.test.skip=true "$@" package || fail "the build failed."
    mv "$stamp.begun" "$stamp"
}

# Call before Maven builds anything.
prepare_maven() {
    command -v mvn >/dev/null || fail "building needs Maven 3.10 or newer (https://maven.apache.org/install.html)."
    command -v npm >/dev/null || fail "building needs Node.js 26 or newer, with npm (https://nodejs.org/en/download)."
    # Maven takes JAVA_HOME; let it be the Java that was found.
    JAVA_HOME=$(CDPATH='' cd -- "$(dirname -- "$(readlink -f -- "$java")")/.." && pwd)
    export JAVA_HOME
    . "$scripts/stale.sh"
    (cd "$root" && discard_stale_output)
}

maven() {
    mvn -B --no-transfer-progress -Dstyle.color=never "$@" </dev/null
}

# maven_steps LOG ARGUMENT...: runs Maven on all cores, and prints only the module that begins and the errors.
maven_steps() {
    log=$1
    shift
    rm -f "$log" "$log.passed"
    { (cd "$root" && maven -T 1C "$@" 2>&1) && : >"$log.passed"; } | tee "$log" | while IFS= read -r line; do
        case $line in
        '[INFO] Building Weir'*'['*/*']')
            name=${line#*Building }
            echo "weir: [${line##*[} ${name%% [0-9]*}" >&2
            ;;
        '[ERROR]'*) echo "$line" >&2 ;;
        esac
    done
    rm "$log.passed" 2>/dev/null || { grep -A 3 '^\[WARNING\] /' "$log" >&2; echo "weir: Maven's output is in $log" >&2 && return 1; }
}

# install PACKAGE...: through apt, from this machine's own release.
install() {
    command -v apt-get >/dev/null || fail "please install: $*"
    [ "$(id -u)" = 0 ] || fail "please install (as root: apt-get install --no-install-recommends $*)"
    echo "weir: installing $*" >&2
    export DEBIAN_FRONTEND=noninteractive
    apt-get -qq update >/dev/null
    apt-get -qq install --no-install-recommends "$@" >/dev/null
}

# Puts an API server, etcd and Helm on the PATH. They come from conda-forge, so without micromamba they may stay missing.
find_kubernetes() {
    programs=${XDG_CACHE_HOME:-$HOME/.cache}/weir/kubernetes
    PATH=$PATH:$programs/bin
    export PATH
    command -v kube-apiserver >/dev/null && command -v etcd >/dev/null && command -v helm >/dev/null && return
    command -v micromamba >/dev/null || return 1
    echo "weir: installing kube-apiserver, etcd and helm in $programs" >&2
    micromamba create -q -y -p "$programs" -c conda-forge kubernetes-server etcd kubernetes-helm >/dev/null
}
