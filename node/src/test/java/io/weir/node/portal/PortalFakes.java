package io.weir.node.portal;

import io.weir.node.state.NodeServices;
import io.weir.node.testkit.FakeServices;
import io.weir.node.testkit.TestConsumers;
import java.time.InstantSource;
import java.util.List;

/** A portal whose customers are in memory. */
public final class PortalFakes implements FakeServices {
    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(PortalServices.class, new PortalServices(new TestConsumers().store(List::of), new ClusterReports(NodeServices.NONE), InstantSource.system()));
    }
}
