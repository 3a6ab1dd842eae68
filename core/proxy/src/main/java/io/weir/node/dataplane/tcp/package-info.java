/** TCP proxying of opaque byte streams. Start with {@link TcpConnection}. */
@NullMarked
package io.weir.node.dataplane.tcp;

import org.jspecify.annotations.NullMarked;
