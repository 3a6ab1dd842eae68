/** The policy {@code websocket}. The tunnels are in the data plane. */
@NullMarked
package io.weir.node.websocket;

import org.jspecify.annotations.NullMarked;
