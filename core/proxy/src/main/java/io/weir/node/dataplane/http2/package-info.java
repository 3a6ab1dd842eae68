/**
 * HTTP/2 client connections, with one exchange per stream. Netty handles frame parsing, HPACK and stream states; output
 * goes through {@link io.weir.node.dataplane.http2.OutboundFlowController}. Start with {@link Http2ClientConnection}, then {@link
 * Http2ClientStream}.
 */
@NullMarked
package io.weir.node.dataplane.http2;

import org.jspecify.annotations.NullMarked;
