package io.weir.node.certificates;

import io.weir.node.membership.ClusterTls;
import io.weir.node.state.NodeCalls;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Asks each node whether it still accepts the certificates of the others, which open connections do not show. Thread-safe. */
final class NodeAcceptance {
    private static final NodeCalls.Topic<Chains, Rejections> TOPIC =
            new NodeCalls.Topic<>("node-certificates", Chains.class, Rejections.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final NodeCalls calls;
    private final Supplier<Optional<ClusterTls>> tls;

    /** @param byNode in PEM */
    record Chains(Map<String, String> byNode) {}

    /** @param byNode the reason, for each node that is rejected */
    record Rejections(Map<String, String> byNode) {}

    /** @param blocking verifies signatures, which takes milliseconds */
    NodeAcceptance(NodeCalls calls, Supplier<Optional<ClusterTls>> tls, Executor blocking) {
        this.calls = calls;
        this.tls = tls;
        calls.serve(TOPIC, chains -> CompletableFuture.supplyAsync(() -> judge(chains), blocking));
    }

    /** Empty if cluster traffic is not encrypted. */
    String ownChain() {
        return tls.get().map(ClusterTls::chainPem).orElse("");
    }

    private Rejections judge(Chains chains) {
        Map<String, String> reasons = new TreeMap<>();
        chains.byNode().forEach((node, chain) -> {
            if (!node.equals(calls.self())) {
                tls.get().flatMap(own -> own.rejection(chain)).ifPresent(reason -> reasons.put(node, reason));
            }
        });
        return new Rejections(reasons);
    }

    /** @param chains the {@link #ownChain} of each node */
    CompletionStage<List<Finding>> findings(Map<String, String> chains) {
        if (tls.get().isEmpty() || chains.size() < 2) {
            return CompletableFuture.completedFuture(List.of());
        }
        Chains question = new Chains(chains);
        return calls.gather(List.copyOf(chains.keySet()), node -> calls.call(node, TOPIC, question, TIMEOUT))
                .thenApply(replies -> chains.keySet().stream()
                        .flatMap(node -> findings(node, new TreeMap<>(replies.byNode())).stream())
                        .toList());
    }

    private static List<Finding> findings(String node, Map<String, Rejections> replies) {
        Map<String, List<String>> byReason = new TreeMap<>();
        replies.forEach((other, rejections) -> Optional.ofNullable(
                        rejections.byNode().get(node))
                .ifPresent(reason ->
                        byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(other)));
        return byReason.entrySet().stream()
                .map(one -> new Finding(
                        Finding.CRITICAL,
                        "certificate",
                        "weir.cluster.tls.certificate",
                        "the certificate of " + node + " is no longer accepted by " + String.join(", ", one.getValue())
                                + ", so a restart or a new connection splits the cluster: it " + one.getKey(),
                        "",
                        ""))
                .toList();
    }
}
