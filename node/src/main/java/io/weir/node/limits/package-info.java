/** Rate limits and quotas. Start with {@code RateLimitFilter}, then {@code ClusterLimits} and {@code ClusterQuotas}. */
@NullMarked
package io.weir.node.limits;

import org.jspecify.annotations.NullMarked;
