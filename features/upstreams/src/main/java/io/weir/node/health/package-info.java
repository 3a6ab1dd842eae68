/** Assigns probes to nodes and merges observations into the same health status on every node. */
@NullMarked
package io.weir.node.health;

import org.jspecify.annotations.NullMarked;
