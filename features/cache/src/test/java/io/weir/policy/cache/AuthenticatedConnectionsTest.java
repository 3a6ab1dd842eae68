package io.weir.policy.cache;

import io.weir.node.dataplane.UpstreamConnectionsTest;
import io.weir.node.testkit.NoLeaks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
@Tag("wire")
class AuthenticatedConnectionsTest {
    @Test
    void theResponsesOfAnAuthenticatedConnectionReachNoOtherClient() {
        UpstreamConnectionsTest.assertConnectionsBelongToClients(
                "NTLM",
                documents -> documents.route("policies: [cache]").more("policies: [{ name: cache, cache: {} }]"));
    }
}
