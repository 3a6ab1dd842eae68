/** The state that policy modules share over all nodes: limits, sums, values and records. */
@NullMarked
package io.weir.node.policystate;

import org.jspecify.annotations.NullMarked;
