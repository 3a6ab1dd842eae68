/** The policy {@code budget}: prices, reservations, and what responses have cost. */
@NullMarked
package io.weir.node.budget;

import org.jspecify.annotations.NullMarked;
