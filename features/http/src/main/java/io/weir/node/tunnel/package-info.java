/** The policy {@code upgrade}, which allows upgrades to other protocols than WebSocket. */
@NullMarked
package io.weir.node.tunnel;

import org.jspecify.annotations.NullMarked;
