package io.weir.node.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.controller.ControllerHost.Result;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import org.junit.jupiter.api.Test;

class ControllerRunTest {
    private static final String PART = """
            {"weir":1,"policies":[
            {"name":"plain","authenticate":{"any-of":[{"api-key":{"header":"X-Key"}}]}},
            {"name":"listed","authenticate":{"all-of":[{"any-of":[{"api-key":{"header":"X-Key","keys":"secret:a/b/@keys@1"}}]}]}}
            ]}""";

    @Test
    void onlyAPolicyOfThePartWithAKeyListWaitsForTheUpdate() {
        GatewayConfig document = ConfigReader.read(PART, "part.json").orThrow();

        assertThat(ControllerRun.tooNew(document, PART).map(Result.Rejected::reason))
                .contains(
                        "policy listed: API keys from a Secret need release 0.7.0 on all nodes, so finish the update first");
        assertThat(ControllerRun.tooNew(document, "{\"weir\":1}")).isEmpty();
    }
}
