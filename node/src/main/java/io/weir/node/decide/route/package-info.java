/** Route matching. Pure. Start with {@code RouteTable}. */
@NullMarked
package io.weir.node.decide.route;

import org.jspecify.annotations.NullMarked;
