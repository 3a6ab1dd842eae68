/** HTTP/1.1 client connections (RFC 9112), with one exchange at a time. Start with {@code Http1ClientConnection}. */
@NullMarked
package io.weir.node.dataplane.http1;

import org.jspecify.annotations.NullMarked;
