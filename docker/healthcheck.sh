#!/bin/sh
# The image's health check. It prints what the node waits for.

# A volume can also have the files of nodes with earlier host names.
# shellcheck disable=SC2012
file=$(ls -t "${WEIR_NODE_DATA_DIR:-/var/lib/weir}"/admin-url-* 2>/dev/null | head -n 1)
if [ -n "$file" ]; then
    urls=$(head -n 1 "$file")
else
    urls="http://127.0.0.1:${WEIR_ADMIN_PORT:-8180} https://127.0.0.1:${WEIR_ADMIN_PORT:-8180}"
fi
set -f
for url in $urls; do
    curl --silent --show-error --fail-with-body --insecure --globoff --noproxy '*' "$url/health/ready" && exit 0
done
exit 1
