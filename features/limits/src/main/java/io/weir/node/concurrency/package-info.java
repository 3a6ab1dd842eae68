/** Concurrency limits and holds. Start with {@code ConcurrencyFilter}, then {@code ClusterConcurrency}. */
@NullMarked
package io.weir.node.concurrency;

import org.jspecify.annotations.NullMarked;
