/** Cluster-wide cache purges and peer discovery. Start with {@code ClusterPurges}. */
@NullMarked
package io.weir.node.control.cache;

import org.jspecify.annotations.NullMarked;
