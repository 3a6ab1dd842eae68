package io.weir.node.waf;

import java.util.List;
import java.util.Optional;

/**
 * What the engine checks.
 *
 * @param targets the forms in which a backend may see path and query. Usually there is one; each must pass
 * @param version such as {@code 1.1}
 * @param status of the response, if there is one
 */
record Transaction(
        String id,
        String client,
        int port,
        String method,
        List<String> targets,
        String version,
        Message request,
        int status,
        Optional<Message> response) {
    Transaction withResponse(int newStatus, Message message) {
        return new Transaction(id, client, port, method, targets, version, request, newStatus, Optional.of(message));
    }

    Transaction decoded(WafPolicy policy) {
        return new Transaction(
                id,
                client,
                port,
                method,
                targets,
                version,
                request.decoded(policy.maxBody()).withPlainBoundary().closed(),
                status,
                response.map(message -> message.decoded(policy.maxResponseBody())));
    }

    long size() {
        return targets.stream().mapToLong(String::length).sum()
                + request.size()
                + response.map(Message::size).orElse(0L);
    }
}
