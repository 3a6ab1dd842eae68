/** Chooses an endpoint among those that are available. Start with {@code BalancingPicker}. */
@NullMarked
package io.weir.node.balancing;

import org.jspecify.annotations.NullMarked;
