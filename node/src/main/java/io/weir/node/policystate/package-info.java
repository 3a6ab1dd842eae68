/** The state that policy modules share over all nodes: limits, sums and values. */
@NullMarked
package io.weir.node.policystate;

import org.jspecify.annotations.NullMarked;
