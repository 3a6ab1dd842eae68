/** Switches maintenance mode on all nodes. */
@NullMarked
package io.weir.node.maintenance;

import org.jspecify.annotations.NullMarked;
