/** Tokens for the admin API, valid on all nodes. Start with {@code ClusterTokens}. */
@NullMarked
package io.weir.node.tokens;

import org.jspecify.annotations.NullMarked;
