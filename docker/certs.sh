#!/bin/sh
# For compose.yaml: makes the certificates, and gives each service only its own keys. Those of the authorities stay in /authority.
set -eu

weir cert local --dir /authority/cluster --node node-1 --node node-2 --node node-3
weir cert local --dir /authority/admin --client prometheus

# give SERVICE FILE...
give() {
    service=$1
    shift
    install -o 10001 -m 0400 -t "/services/$service" "$@"
}

cd /authority
for node in node-1 node-2 node-3; do
    give $node cluster/cluster-ca.pem cluster/node-$node.pem cluster/node-$node.key admin/ca.pem admin/localhost.pem admin/localhost.key
done
give prometheus admin/ca.pem admin/client-prometheus.pem admin/client-prometheus.key
