/** Whether a rollout waits, goes on or goes back. Pure. */
@NullMarked
package io.weir.node.rollouts.decide;

import org.jspecify.annotations.NullMarked;
