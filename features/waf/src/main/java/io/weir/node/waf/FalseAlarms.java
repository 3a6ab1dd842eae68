package io.weir.node.waf;

import io.weir.node.state.RuleMatches;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the policies in the mode {@code detect} have seen on this node, for each client: how many of its requests were clean, and where
 * the others matched. It has no values, paths or addresses, and lasts as long as the process. Thread-safe.
 */
final class FalseAlarms {
    private static final int MAX_CLIENTS = 20_000;
    private static final int MAX_FINDINGS = 20_000;
    private static final int MAX_FINDINGS_OF_CLIENT = 200;

    private final Map<Long, Tally> clients = new HashMap<>();
    private int findings;

    /**
     * @param variable for a field, the target that excludes it
     * @param isField whether it is one of many that the rule reads. An exclusion of anything else would end the whole rule
     * @param rule 0 for a body above the limit
     * @param basis the {@linkplain WafPolicy#basis settings} under which it has matched
     */
    record Match(String policy, String route, String variable, boolean isField, int rule, String message, int basis) {
        static Match of(WafPolicy policy, String route, RuleMatches.Match match, RuleSet.Rule rule) {
            String[] parts = match.variable().split(":", 2);
            boolean isField = parts.length == 2 && rule.readsFields() && !Exclusions.isPattern(parts[1]);
            return new Match(
                    policy.name(),
                    route,
                    isField ? Exclusions.targetOf(match.variable()) : match.variable(),
                    isField,
                    match.rule(),
                    match.message(),
                    policy.basis(match.rule(), match.variable(), isField));
        }

        static Match ofOversize(WafPolicy policy, String route) {
            String message = "The body exceeds max-body. Raise that, or set oversize: partial";
            return new Match(policy.name(), route, "", false, 0, message, policy.basis(0, "", false));
        }
    }

    /**
     * @param detected whether the mode {@code block} would have denied it
     * @param accepted whether its status was below 400
     */
    record Request(String client, boolean detected, boolean accepted, List<Match> matches) {}

    /** So many accepted requests had exactly these matches. */
    record Finding(List<Match> matches, long requests) {}

    /**
     * @param id a hash of its address or consumer
     * @param clean accepted requests that were not detected
     * @param others all its other requests
     * @param detected those of the others that were detected
     */
    record Client(long id, long clean, long others, long detected, List<Finding> findings) {}

    record Clients(List<Client> all) {}

    private static final class Tally {
        long clean;
        long others;
        long detected;
        Map<List<Match>, Long> findings = Map.of();
    }

    synchronized void add(Request request) {
        Tally tally = clients.computeIfAbsent(
                ByteBuffer.wrap(Sha256.of(request.client())).getLong(), _ -> new Tally());
        if (request.accepted() && !request.detected()) {
            tally.clean++;
        } else {
            tally.others++;
            tally.detected += request.detected() ? 1 : 0;
        }
        if (request.accepted() && !request.matches().isEmpty()) {
            note(tally, request.matches());
        }
        if (clients.size() > MAX_CLIENTS || findings > MAX_FINDINGS) {
            forgetTheLeastClean();
        }
    }

    private void note(Tally tally, List<Match> matches) {
        if (tally.findings.isEmpty()) {
            tally.findings = new HashMap<>();
        }
        if (tally.findings.containsKey(matches) || tally.findings.size() < MAX_FINDINGS_OF_CLIENT) {
            findings += tally.findings.merge(matches, 1L, Long::sum) == 1 ? matches.size() : 0;
        }
    }

    /** So a scan from many addresses displaces only itself. */
    private void forgetTheLeastClean() {
        boolean tooMany = clients.size() > MAX_CLIENTS;
        List<Map.Entry<Long, Tally>> sorted = clients.entrySet().stream()
                .filter(client -> tooMany || !client.getValue().findings.isEmpty())
                .sorted(Comparator.comparingLong(client -> client.getValue().clean - client.getValue().others))
                .map(client -> Map.entry(client.getKey(), client.getValue()))
                .toList();
        for (Map.Entry<Long, Tally> client : sorted) {
            if ((!tooMany || clients.size() <= MAX_CLIENTS * 3 / 4) && findings <= MAX_FINDINGS * 3 / 4) {
                return;
            }
            clients.remove(client.getKey());
            findings -= client.getValue().findings.keySet().stream()
                    .mapToInt(List::size)
                    .sum();
        }
    }

    synchronized Clients clients() {
        return new Clients(clients.entrySet().stream()
                .map(client -> {
                    Tally tally = client.getValue();
                    return new Client(
                            client.getKey(),
                            tally.clean,
                            tally.others,
                            tally.detected,
                            tally.findings.entrySet().stream()
                                    .map(finding -> new Finding(finding.getKey(), finding.getValue()))
                                    .toList());
                })
                .toList());
    }

    synchronized void clear() {
        clients.clear();
        findings = 0;
    }
}
