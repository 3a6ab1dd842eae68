package io.weir.policy.cache;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;

/** Lets a route without a cache invalidate entries that other routes store for the same URLs. */
public final class InvalidationFilter implements Filter {
    private final CacheStores stores;
    private final SameResource same;

    public InvalidationFilter(CacheStores stores, SameResource same) {
        this.stores = stores;
        this.same = same;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Invalidation.watch(stores, same, exchange);
        return Outcome.CONTINUE;
    }
}
