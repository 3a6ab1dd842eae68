package io.weir.node.routing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.state.Compilation;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.support.NodeClock;
import io.weir.node.testkit.FakePorts;
import io.weir.policy.api.StagingException;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class FilterChainTest {
    @Test
    void webhooksAreRejectedWithoutAFeatureThatCallsThem() {
        GatewayConfig document = ConfigReader.read("weir: 1\nwebhooks: [{ name: list }]", "test.yaml")
                .orThrow();

        assertThatThrownBy(() -> new FilterChain(
                        document,
                        FakePorts.compiler(new EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE),
                        new HashMap<>(),
                        new CompiledCache(NodeClock.SYSTEM),
                        new Compilation(),
                        List.of()))
                .isInstanceOf(StagingException.class)
                .hasMessage("the configuration needs Webhook, and no feature of this build of Weir has it");
    }
}
