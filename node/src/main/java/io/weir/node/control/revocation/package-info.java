/** Cluster-wide credential revocation. Start with {@code ClusterRevocations}. */
@NullMarked
package io.weir.node.control.revocation;

import org.jspecify.annotations.NullMarked;
