package io.weir.node.concurrency;

import io.weir.node.state.NodeServices;
import io.weir.node.testkit.FakeServices;

/** Concurrency limits without a cluster. */
public final class ConcurrencyFakes implements FakeServices {
    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(ConcurrencyLimits.class, new ConcurrencyLimits(() -> {}));
    }
}
