/** Aggregates the callers of each API version across nodes. Start with {@link io.weir.node.control.traffic.ClusterTraffic}. */
@NullMarked
package io.weir.node.control.traffic;

import org.jspecify.annotations.NullMarked;
