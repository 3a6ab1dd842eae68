/**
 * HTTP/3 client connections (RFC 9114), with one exchange per stream. Netty handles QUIC, the control streams, and the
 * decoding of QPACK. Start with {@link Http3Listener}, then {@link Http3ClientConnection} and {@link Http3ClientStream}.
 * Nothing here is loaded unless a listener has {@code h3}.
 */
@NullMarked
package io.weir.node.dataplane.http3;

import org.jspecify.annotations.NullMarked;
