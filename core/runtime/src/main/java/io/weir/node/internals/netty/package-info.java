/** All uses of private members and internal classes of Netty. Start with {@code NettyInternals}. */
@NullMarked
package io.weir.node.internals.netty;

import org.jspecify.annotations.NullMarked;
