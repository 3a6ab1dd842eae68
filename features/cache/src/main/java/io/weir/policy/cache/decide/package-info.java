/** Shared cache rules (RFC 9111, 5861, 9211, 9213) as pure functions. Start with {@code CacheReuse}. */
@NullMarked
package io.weir.policy.cache.decide;

import org.jspecify.annotations.NullMarked;
