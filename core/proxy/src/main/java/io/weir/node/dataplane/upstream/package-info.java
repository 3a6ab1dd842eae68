/**
 * Upstream connections: per-loop pools and probes. Start with {@link EndpointPool}, then {@link Http1UpstreamConnection} for
 * HTTP/1.1 and {@link Http2UpstreamConnection} for HTTP/2.
 */
@NullMarked
package io.weir.node.dataplane.upstream;

import org.jspecify.annotations.NullMarked;
