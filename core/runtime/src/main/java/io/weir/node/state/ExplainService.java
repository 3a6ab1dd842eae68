package io.weir.node.state;

import io.weir.config.model.GatewayConfig;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.admin.WhatIfReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Decides requests without sending or counting them. Thread-safe, never blocks. */
public interface ExplainService {
    /**
     * @param listener the name of an HTTP listener
     * @param headers lines without their ends
     * @param client an IP address
     * @param consumer taken as authenticated; if empty, the credentials in the request are used
     */
    record Request(
            String listener,
            String method,
            String authority,
            String target,
            List<String> headers,
            String body,
            String client,
            String consumer) {}

    /** The ports that this node's listeners have, by name. */
    Map<String, Integer> ports();

    CompletionStage<ExplainReport> explain(Request request);

    /** Fails with a {@code StagingException} if the candidate cannot be compiled. */
    CompletionStage<WhatIfReport> whatIf(GatewayConfig candidate);
}
