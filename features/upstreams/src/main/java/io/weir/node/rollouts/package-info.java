/** Rollouts: moves a route to another upstream in steps, and goes back if that one is worse. */
@NullMarked
package io.weir.node.rollouts;

import org.jspecify.annotations.NullMarked;
