/** The policy {@code cache}. Start with {@code CacheModule}. */
@NullMarked
package io.weir.policy.cache;

import org.jspecify.annotations.NullMarked;
