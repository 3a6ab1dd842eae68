# shellcheck shell=sh
# `./weir bench`. checkout.sh sources this file, which uses the functions and variables of that and of the launcher.

run_bench() {
    case ${1:--} in
    -*) ;;
    *) awk -F '  +' '/^  / { print $2 }' "$root/bench/usage.txt" | tr -s ', ' '\n' | grep -qxF -- "$1" ||
        misused "there is no benchmark '$1'" ;;
    esac
    [ "${1:-}" != regions ] || run_regions_bench "$@"
    missing=
    # Debian puts servers where the PATH of a user does not look.
    PATH=$PATH:/usr/sbin:/sbin
    export PATH
    command -v nginx >/dev/null || missing="$missing nginx-light"
    command -v haproxy >/dev/null || missing="$missing haproxy"
    command -v wrk >/dev/null || missing="$missing wrk"
    command -v h2load >/dev/null || missing="$missing nghttp2-client"
    command -v gtlsclient >/dev/null || missing="$missing ngtcp2-client"
    command -v nghttpd >/dev/null || missing="$missing nghttp2-server"
    case " $* " in *" cache "*) command -v varnishd >/dev/null || missing="$missing varnish" ;; esac
    case " $* " in *" protection "*) [ -d /usr/share/modsecurity-crs ] || missing="$missing libmodsecurity3 modsecurity-crs" ;; esac
    # shellcheck disable=SC2086
    [ -z "$missing" ] || install $missing
    find_java
    home=
    previous=
    for argument; do
        [ "$previous" != --dist ] || home=$(CDPATH='' cd -P -- "$argument" && pwd)
        previous=$argument
    done
    [ -n "$home" ] || find_home
    [ -d "$home/lib" ] || fail "$home/lib is missing; --dist needs the folder of a distribution."
    # No measurement may include the making of an archive.
    previous=
    for argument in --beside "$home" "$@"; do
        [ "$previous" != --beside ] || "$argument/weir" prepare 2>/dev/null || true
        previous=$argument
    done
    classes=$root/bench/.classes
    mkdir -p "$classes"
    "$(dirname -- "$(readlink -f -- "$java")")/javac" -nowarn -d "$classes" -cp "$home/lib/*" "$root"/bench/*.java ||
        fail "bench needs a JDK; $java has no compiler beside it."
    # The clients of the cluster's benchmark keep every result, and must leave the cores to the nodes.
    case " $* " in *" cluster "* | *" budget "* | *" sessions "* | *" customers "* | *" overload "* | *" policies "* | *" protection "* | *" rule-set "* | *" kubernetes "*) flags="-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1" ;; *) flags=-Xmx64m ;; esac
    # Pauses of the load generator would count as delays, so it gets a heap that needs no full collection.
    case " $* " in *" steady "* | *" warm-up "*) flags="-Xms512m -Xmx512m -Xmn32m -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -Dlogback.configurationFile=$root/bench/conf/quiet.xml" ;; esac
    isolated=
    case " $* " in *" kubernetes "*)
        find_kubernetes || fail "bench kubernetes needs kube-apiserver, etcd and helm, or micromamba to install them."
        # EndpointSlices reject loopback addresses, so the pods need a network namespace.
        isolated="unshare --map-root-user --net"
        flags="$flags -Dweir.outer-namespace=$(readlink /proc/self/ns/net)"
        ;;
    esac
    # shellcheck disable=SC2086
    exec $isolated "$java" $flags "-Dweir.root=$root" "-Dweir.home=$home" -cp "$classes:$home/lib/*" Bench \
        --date "$(date -u +%Y-%m-%dT%H%M%SZ)" "$@"
}
