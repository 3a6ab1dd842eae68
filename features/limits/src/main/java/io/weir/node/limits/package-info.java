/** Rate limits. Start with {@code RateLimitFilter}, then {@code ClusterLimits}. */
@NullMarked
package io.weir.node.limits;

import org.jspecify.annotations.NullMarked;
