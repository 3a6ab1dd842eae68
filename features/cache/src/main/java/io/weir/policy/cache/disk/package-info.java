/** The disk cache: a segmented log of checksummed records and its index. Start with {@code DiskLog}. */
@NullMarked
package io.weir.policy.cache.disk;

import org.jspecify.annotations.NullMarked;
