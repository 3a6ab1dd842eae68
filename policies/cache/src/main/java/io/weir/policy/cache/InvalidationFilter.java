package io.weir.policy.cache;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;

/** For a route without a cache whose requests change what another one, of the same URLs, has stored. */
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
