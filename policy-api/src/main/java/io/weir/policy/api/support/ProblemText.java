package io.weir.policy.api.support;

import io.weir.config.adapt.JsonBody;
import io.weir.policy.api.RequestIds;
import io.weir.protocol.http.Problem;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Serializes problems that replace a response, in the gateway's usual format. */
public final class ProblemText {
    private ProblemText() {}

    public static ObjectNode tree(Problem problem, RequestIds ids) {
        ObjectNode tree = JsonNodeFactory.instance
                .objectNode()
                .put("type", "urn:weir:problem:" + problem.type())
                .put("title", problem.title())
                .put("status", problem.status());
        if (!problem.detail().isEmpty()) {
            tree.put("detail", problem.detail());
        }
        tree.put("requestId", ids.requestId());
        return ids.traceId().isEmpty() ? tree : tree.put("traceId", ids.traceId());
    }

    public static byte[] json(Problem problem, RequestIds ids) {
        return JsonBody.bytes(tree(problem, ids));
    }
}
