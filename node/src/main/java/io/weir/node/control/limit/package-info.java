/**
 * The actors around {@code decide.limit}: partitions that own buckets, and a per-node agent that requests leases and
 * sends pings. They only move messages. Start with {@code ClusterLimits}.
 */
@NullMarked
package io.weir.node.control.limit;

import org.jspecify.annotations.NullMarked;
