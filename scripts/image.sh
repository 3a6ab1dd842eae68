# shellcheck shell=sh
# `./weir test --image`: builds docker/Dockerfile with buildah, and runs the image without a container engine.
# test.sh sources this file, which uses its functions and variables.

max_image_mb=640

builder() {
    buildah --storage-driver vfs --root "$work/store" --runroot "$work/run" "$@"
}

# setting TEMPLATE: a part of the image's configuration.
setting() {
    builder inspect --type image --format "{{with .Docker.Config}}$1{{end}}" weir
}

# check WHAT COMMAND...
check() {
    what=$1
    shift
    "$@" >"$work/output" 2>&1 || { tail -n 20 "$work/output" "$work/node.log" >&2; fail "not true: $what"; }
    echo "ok: $what"
}

build_image() {
    echo "weir: making the base from Debian's packages, and building the image ..." >&2
    mmdebstrap --quiet --variant=apt --include=passwd trixie "$work/base.tar"
    base=$(builder from scratch)
    builder add --quiet "$base" "$work/base.tar" / >/dev/null
    builder config --env PATH=/usr/sbin:/usr/bin "$base"
    builder commit --quiet --rm "$base" debian:trixie-slim >/dev/null
    mkdir -p "$work/sources/node/target"
    cp -R "$root/pom.xml" "$root/docker" "$work/sources"
    cp "$root/node/target/weir-$version.tar.gz" "$work/sources/node/target"
    # Checkouts keep the archives of earlier versions.
    tar -c -z -f "$work/sources/node/target/weir-0.1.0.tar.gz" -C "$root" --transform 's:^:weir-0.1.0/:' pom.xml
    check "the Dockerfile builds" builder build --pull-never --isolation chroot --format docker \
        -f "$work/sources/docker/Dockerfile" -t weir "$work/sources"
    files=$(builder mount "$(builder from --pull-never weir)")
}

# A classic BPF program that fails the three calls of io_uring with EPERM, as Docker's default profile does.
write_filter() {
    printf '\040\0\0\0\0\0\0\0\065\0\0\2\251\1\0\0\045\0\1\0\253\1\0\0\6\0\0\0\1\0\5\0\6\0\0\0\0\0\377\177'
}

write_configuration() {
    cat <<'YAML'
weir: 1
listeners: [{ name: public, address: "0.0.0.0:8080" }]
policies: [{ name: firewall, waf: {} }, { name: small, compress: {} }]
routes: [{ name: all, policies: [firewall, small], respond: { body: welcome } }]
YAML
}

# start_container ARGUMENT...: as the image's user, with a read-only root, no capabilities, and a network of its own.
start_container() {
    # shellcheck disable=SC2016,SC2046,SC2086
    unshare --mount --net --pid --fork --kill-child sh -ec '
        files=$1 work=$2
        shift 2
        ip link set lo up
        mount --bind "$files" "$files"
        mount -t proc proc "$files/proc"
        mount --rbind /dev "$files/dev"
        mount --bind "$work/volume" "$files/var/lib/weir"
        mount --bind "$work/etc" "$files/etc/weir"
        mount -o remount,bind,ro "$files"
        exec chroot "$files" "$@"' sh "$files" "$work" $as_user $(setting '{{range .Entrypoint}}{{.}} {{end}}') "$@" \
        >"$work/node.log" 2>&1 &
    container=$!
    for _ in $(seq 600); do
        node=$(pgrep -P $container) && inside sh -c "$health_check" >/dev/null 2>&1 && break
        kill -0 $container || break
        sleep 1
    done
    check "the health check passes, with another admin port and a proxy" inside sh -c "$health_check"
}

inside() {
    # shellcheck disable=SC2086
    nsenter --target "$node" --mount --net --pid --root $as_user "$@"
}

responds() {
    [ "$(inside curl -so /dev/null -w '%{http_code}' --noproxy '*' -H 'Host: example.com' "http://127.0.0.1:8080$2")" = "$1" ]
}

stop_container() {
    kill "$node"
    wait $container
}

makes_certificates() {
    mkdir -p "$files/services/node-1" "$files/services/node-2" "$files/services/node-3" "$files/services/prometheus"
    cp "$root/docker/certs.sh" "$files"
    # shellcheck disable=SC2016,SC2086
    unshare --mount --net --pid --fork sh -ec 'mount -t proc proc "$1/proc" && mount --rbind /dev "$1/dev" && exec chroot "$@"' \
        sh "$files" env -i $variables sh /certs.sh &&
        [ "$(cd "$files/services" && echo node-2/*.key prometheus/*.key)" = \
            "node-2/localhost.key node-2/node-node-2.key prometheus/client-prometheus.key" ]
}

run_image() {
    failure=2
    [ $# = 0 ] || fail "usage: weir test --image"
    [ "$(id -u)" = 0 ] || fail "test --image needs root, for mounts and namespaces."
    PATH=$PATH:/usr/sbin:/sbin
    command -v buildah >/dev/null && command -v mmdebstrap >/dev/null && command -v ip >/dev/null && command -v pgrep >/dev/null ||
        install buildah mmdebstrap iproute2 procps
    "$self" package >/dev/null
    find_version
    work=$(mktemp -d)
    chmod 755 "$work"
    container=
    trap '[ -z "$container" ] || kill -s KILL $container 2>/dev/null; rm -rf "$work"' EXIT
    trap 'exit 1' HUP INT TERM
    : >"$work/node.log"
    failure=1
    build_image
    size=$(du -sm --apparent-size "$files" | cut -f 1)
    check "it has $size MB, and at most $max_image_mb" [ "$size" -le $max_image_mb ]

    cp -a "$files/var/lib/weir" "$work/volume"
    echo http://127.0.0.1:1 >"$work/volume/admin-url-earlier"
    mkdir "$work/etc"
    write_configuration >"$work/etc/weir.yaml"
    write_filter >"$work/etc/seccomp"
    variables=$(setting '{{range .Env}}{{.}} {{end}}')
    health_check=$(setting '{{index .Healthcheck.Test 1}}')
    as_user="setpriv --reuid $(setting '{{.User}}') --regid 0 --clear-groups --no-new-privs --bounding-set=-all
        --seccomp-filter /etc/weir/seccomp env -i -C $(setting '{{.WorkingDir}}') $variables
        WEIR_ADMIN_PORT=28180 WEIR_NODE_WARM_UP=never http_proxy=http://127.0.0.1:1"

    start_container node /etc/weir/weir.yaml
    check "it uses epoll where io_uring is forbidden" grep -q 'transport epoll' "$work/node.log"
    check "it serves" responds 200 /
    check "the firewall denies an attack" responds 403 '/?file=/etc/passwd'
    check "it uses its class archive" inside sh -c 'weir doctor | grep "class-archive.* ok "'
    check "weir status finds the node, and no problem" inside weir status
    check "jcmd is there" inside jcmd -h
    check "SIGTERM ends it with the status 0" stop_container

    sed -i 's/body: welcome/status: 204/' "$work/etc/weir.yaml"
    start_container node /etc/weir/weir.yaml
    check "a restart on its volume applies the changed file" eventually responds 204 /
    check "SIGTERM ends it again" stop_container
    check "the services of compose.yaml get only their own keys" makes_certificates
    exit 0
}

eventually() {
    for _ in $(seq 60); do
        "$@" && return
        sleep 1
    done
    return 1
}
