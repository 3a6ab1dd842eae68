/** Admin API access control: cluster-wide tokens and TLS. Start with {@code ClusterTokens}. */
@NullMarked
package io.weir.node.control.access;

import org.jspecify.annotations.NullMarked;
