package io.weir.policy.cache;

import io.weir.node.state.NodeServices;
import io.weir.node.testkit.FakeServices;
import io.weir.policy.api.Caches;

/** Caches in memory. */
public final class CacheFakes implements FakeServices {
    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(Caches.class, new CacheStores());
    }
}
