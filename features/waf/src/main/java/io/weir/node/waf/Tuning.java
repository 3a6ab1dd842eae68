package io.weir.node.waf;

import io.weir.node.waf.FalseAlarms.Client;
import io.weir.node.waf.FalseAlarms.Finding;
import io.weir.node.waf.FalseAlarms.Match;
import io.weir.protocol.admin.WafTuning;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Proposes exclusions from the {@link FalseAlarms} of all nodes. Pure. */
final class Tuning {
    /** A scanner may fetch a few pages before it attacks. */
    private static final int MIN_CLEAN = 5;

    private static final int CLEAN_PER_OTHER = 2;
    private static final int MAX_PROPOSALS = 200;

    /** A field in which so many rules have matched holds any text, so others will match too. */
    private static final int RULES_OF_FREE_TEXT = 3;

    private final Map<String, WafPolicy> policies;
    private final Map<Field, Evidence> fields = new HashMap<>();
    private long considered;

    private record Field(String policy, String route, String target, boolean isField) {}

    private static final class Evidence {
        final Map<Integer, String> rules = new TreeMap<>();
        final Set<Long> clients = new HashSet<>();
        long requests;
    }

    private Tuning(List<WafPolicy> live) {
        policies = live.stream().collect(Collectors.toMap(WafPolicy::name, policy -> policy));
    }

    static WafTuning of(List<WafPolicy> live, Collection<FalseAlarms.Clients> nodes, List<String> missing) {
        List<Client> all = nodes.stream().flatMap(node -> node.all().stream()).toList();
        Tuning tuning = new Tuning(live);
        all.stream().collect(Collectors.groupingBy(Client::id)).values().stream()
                .filter(Tuning::isMostlyClean)
                .flatMap(List::stream)
                .forEach(client -> client.findings().forEach(finding -> tuning.add(client.id(), finding)));
        return new WafTuning(
                live.stream()
                        .filter(policy -> !policy.blocks())
                        .map(WafPolicy::name)
                        .toList(),
                all.stream()
                        .mapToLong(client -> client.clean() + client.others())
                        .sum(),
                all.stream().mapToLong(Client::detected).sum(),
                tuning.considered,
                tuning.proposals(true),
                tuning.proposals(false),
                missing);
    }

    /** @param onNodes one client as each node has seen it */
    private static boolean isMostlyClean(List<Client> onNodes) {
        long clean = onNodes.stream().mapToLong(Client::clean).sum();
        return clean >= MIN_CLEAN
                && clean
                        >= CLEAN_PER_OTHER
                                * onNodes.stream().mapToLong(Client::others).sum();
    }

    private void add(long client, Finding finding) {
        considered += finding.requests();
        finding.matches().stream()
                .filter(this::isOpen)
                .collect(Collectors.groupingBy(
                        match -> new Field(match.policy(), match.route(), match.variable(), match.isField())))
                .forEach((field, matches) -> {
                    Evidence evidence = fields.computeIfAbsent(field, _ -> new Evidence());
                    evidence.requests += finding.requests();
                    evidence.clients.add(client);
                    matches.forEach(match -> evidence.rules.put(match.rule(), match.message()));
                });
    }

    /** Whether its policy still has these rules, and no exclusion for it. One with tags may not cover it. */
    private boolean isOpen(Match match) {
        WafPolicy policy = policies.get(match.policy());
        return policy != null
                && match.basis() == policy.basis(match.rule(), match.variable(), match.isField())
                && policy.exclusions().stream()
                        .filter(exclusion -> exclusion.appliesTo(match.route(), WafPolicy.ALL_PATHS))
                        .filter(exclusion -> exclusion.targets().isEmpty()
                                || exclusion.targets().stream()
                                        .anyMatch(target -> Exclusions.covers(target, match.variable())))
                        .noneMatch(exclusion -> exclusion.selects(match.rule(), List.of()));
    }

    /** The rules that earlier rounds have excluded count too. */
    private boolean isFreeText(Field field, Evidence evidence) {
        long excluded = Objects.requireNonNull(policies.get(field.policy())).exclusions().stream()
                .filter(exclusion -> exclusion.appliesTo(field.route(), WafPolicy.ALL_PATHS)
                        && exclusion.targets().stream().anyMatch(target -> Exclusions.covers(target, field.target())))
                .mapToLong(exclusion -> exclusion.rules().size())
                .sum();
        return excluded + evidence.rules.size() >= RULES_OF_FREE_TEXT;
    }

    private List<WafTuning.Proposal> proposals(boolean ofFields) {
        return fields.entrySet().stream()
                .filter(field -> field.getKey().isField() == ofFields)
                .map(field -> new WafTuning.Proposal(
                        field.getKey().policy(),
                        field.getKey().route(),
                        field.getKey().target(),
                        field.getValue().rules.entrySet().stream()
                                .map(rule -> new WafTuning.Rule(rule.getKey(), rule.getValue()))
                                .toList(),
                        field.getValue().requests,
                        field.getValue().clients.size(),
                        ofFields && isFreeText(field.getKey(), field.getValue())))
                .sorted(Comparator.comparingLong((WafTuning.Proposal proposal) -> -proposal.requests())
                        .thenComparing(WafTuning.Proposal::route)
                        .thenComparing(WafTuning.Proposal::target))
                .limit(MAX_PROPOSALS)
                .toList();
    }
}
