package io.weir.node.certificates;

import io.weir.node.state.NodeCalls;
import io.weir.node.x509.decide.Deadline;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Asks all nodes about their certificates, because files differ between them. */
final class ClusterCertificateReports implements CertificateReports {
    private static final NodeCalls.Topic<Question, Reply> TOPIC =
            new NodeCalls.Topic<>("certificates", Question.class, Reply.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final NodeCalls calls;
    private final CertificateService own;
    private final NodeAcceptance acceptance;

    /** @param withDays a node may have thousands of certificates, so their days are sent only on request */
    record Question(boolean withDays) {}

    record Reply(List<Finding> findings, Map<String, Double> daysLeft, String nodeChain) {}

    ClusterCertificateReports(NodeCalls calls, CertificateService own, NodeAcceptance acceptance) {
        this.acceptance = acceptance;
        this.calls = calls;
        this.own = own;
        calls.serve(TOPIC, this::reply);
    }

    private CompletionStage<Reply> reply(Question question) {
        return own.listAll().thenApply(all -> {
            Instant now = calls.clock().instant();
            Map<String, Double> days = new HashMap<>();
            for (CertificateService.Status one : all) {
                if (question.withDays() && one.live()) {
                    Deadline.nextUnscheduled(one.deadlines(), now)
                            .ifPresent(next -> days.put(one.name(), next.daysLeft(now)));
                }
            }
            return new Reply(
                    all.stream()
                            .flatMap(one -> CertificateFindings.ofCertificate(one, now).stream())
                            .toList(),
                    days,
                    acceptance.ownChain());
        });
    }

    /** This node's own reply has no deadline, and is never missing. */
    private CompletionStage<Map<String, Reply>> ask(Question question) {
        List<String> others = calls.members().stream()
                .filter(node -> !node.equals(calls.self()))
                .toList();
        return calls.gather(others, node -> calls.call(node, TOPIC, question, TIMEOUT))
                .thenCombine(reply(question), (replies, here) -> {
                    Map<String, Reply> byNode = new TreeMap<>(replies.byNode());
                    byNode.put(calls.self(), here);
                    return byNode;
                });
    }

    @Override
    public CompletionStage<List<Finding>> findings() {
        return ask(new Question(false)).thenCompose(replies -> {
            Map<String, List<Finding>> byNode = new TreeMap<>();
            replies.forEach((node, reply) -> byNode.put(node, reply.findings()));
            Map<String, String> chains = new TreeMap<>();
            replies.forEach((node, reply) -> chains.put(node, reply.nodeChain()));
            return acceptance
                    .findings(chains)
                    .thenApply(
                            rejected -> Stream.concat(rejected.stream(), CertificateFindings.ofCluster(byNode).stream())
                                    .toList());
        });
    }

    @Override
    public CompletionStage<Map<String, Double>> daysLeft() {
        return ask(new Question(true)).thenApply(replies -> {
            Map<String, Double> fewest = new HashMap<>();
            replies.values()
                    .forEach(reply -> reply.daysLeft().forEach((name, days) -> fewest.merge(name, days, Math::min)));
            return fewest;
        });
    }
}
