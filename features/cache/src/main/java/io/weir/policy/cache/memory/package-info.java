/** Off-heap cache memory: slabs, blocks and multi-block bodies. Start with {@code SlabAllocator}. */
@NullMarked
package io.weir.policy.cache.memory;

import org.jspecify.annotations.NullMarked;
