/** Route matching. Pure. Start with {@code RouteTable}. */
@NullMarked
package io.weir.node.routing.decide;

import org.jspecify.annotations.NullMarked;
