/**
 * The distributed rate limit protocol: leases, incarnations and standing shares ({@code docs/limits.md}). Pure: the
 * caller supplies monotonic nanoseconds, and messages are records. {@code OwnerState} and {@code OwnerBucket} are the owner's
 * side, {@code NodeLeases} and {@code LimitCell} the node's. Event loops touch only {@code LimitCell}, {@code Lease} and {@code
 * LimitCellTable}. Start with {@code OwnerBucket}.
 */
@NullMarked
package io.weir.node.decide.limit;

import org.jspecify.annotations.NullMarked;
