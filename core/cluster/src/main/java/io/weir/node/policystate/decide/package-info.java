/** How a node reserves amounts of shared sums, without threads or a clock. */
@NullMarked
package io.weir.node.policystate.decide;

import org.jspecify.annotations.NullMarked;
