/** Cluster-wide credential revocation. Start with {@code ClusterRevocations}. */
@NullMarked
package io.weir.node.auth.revocation;

import org.jspecify.annotations.NullMarked;
