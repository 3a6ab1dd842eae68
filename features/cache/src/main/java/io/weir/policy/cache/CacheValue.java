package io.weir.policy.cache;

/** The value under a cache key: a response or a Vary index. */
sealed interface CacheValue permits CachedResponse, Variants {}
