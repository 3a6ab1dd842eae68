package io.weir.node.waf;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.cluster.NodeScope;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.state.DataSources;
import io.weir.node.state.NodeCalls;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Stage;
import io.weir.policy.api.StagingException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Registers the policy {@code waf}. */
public final class WafModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "waf",
                        WafPolicy.class,
                        "a mapping such as { mode: detect }, {} with the defaults",
                        WafReader::read,
                        Rule.GUARDS,
                        Rule.ONLY_LIMITS,
                        Rule.VARIES_RESPONSES,
                        Rule.ONCE_PER_ROUTE)
                .about("Checks requests with ModSecurity rules, such as the OWASP Core Rule Set.")
                // It judges what the client has sent. What later policies write is the operator's own.
                .usesNothing());
    }

    @Override
    public void start(NodeContext node) {
        Firewall firewall = new Firewall(
                EngineProcess.LIBRARY,
                () -> node.snapshots().current().document().policies());
        NodeScope.of(node.system()).onClose(firewall::close);
        firewall.reportTo(node.metrics());
        node.snapshots().onRemoval(_ -> firewall.revisionChanged());
        node.addWarning(firewall::warning);
        node.provide(Firewall.class, firewall);
        TuningResource.serve(node.calls(), firewall.falseAlarms, node.blocking());
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        if (policies(gateway.configuration()).isEmpty()) {
            return;
        }
        RuleFiles files = new RuleFiles(gateway.files(), gateway::compiled);
        if (gateway.service(DataSources.class).isForReplays()) {
            // Replays pass unchecked, and the engines belong to the live revision.
            filters.perPolicy(
                    Stage.FIREWALL,
                    WafPolicy.class,
                    policy -> staged(policy, () -> {
                        files.of(policy);
                        return NO_FILTER;
                    }));
            return;
        }
        Map<String, WafFilter> made = new HashMap<>();
        Function<WafPolicy, WafFilter> filter = policy -> made.computeIfAbsent(
                policy.name(),
                _ -> staged(policy, () -> new WafFilter(policy, files::of, gateway.service(Firewall.class))));
        filters.perPolicy(Stage.FIREWALL, WafPolicy.class, filter::apply);
        filters.perPolicy(
                Stage.FIREWALL_RESPONSE,
                WafPolicy.class,
                policy -> policy.responses() ? new ResponseCheck.WafResponseFilter(filter.apply(policy)) : NO_FILTER);
    }

    private static <T> T staged(WafPolicy policy, Supplier<T> compile) {
        try {
            return compile.get();
        } catch (RulesException | StagingException | InvalidPathException e) {
            throw new StagingException("policy " + policy.name() + ": " + e.getMessage());
        }
    }

    @Override
    public List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        return policies(config).stream()
                .flatMap(policy -> Stream.concat(
                                PolicyRules.bodyExemption(String.join("\n", policy.rules())).stream(),
                                otherRoutes(policy, routes))
                        .map(text -> "policy " + policy.name() + ": " + text))
                .toList();
    }

    private static Stream<String> otherRoutes(WafPolicy policy, List<RouteDescription> routes) {
        return policy.exclusions().stream()
                .flatMap(exclusion -> exclusion.routes().stream())
                .distinct()
                .filter(name -> routes.stream()
                        .noneMatch(route ->
                                route.name().equals(name) && route.policyNames().contains(policy.name())))
                .map(name -> "exclude: no route \"" + name + "\" has this policy");
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new TuningResource(admin.config(), admin.get(NodeCalls.class), admin.blocking()));
        admin.changes().addWarnings((_, next) -> {
            List<WafPolicy> policies = policies(next);
            return policies.isEmpty() ? List.of() : admin.get(Firewall.class).warningsOf(policies);
        });
    }

    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        return check(policies(configuration), files, EngineProcess.LIBRARY);
    }

    /** What is missing is only a warning, because the machine that checks a configuration need not be a node. */
    static ConfigChecker.Findings check(List<WafPolicy> policies, ConfigFiles files, String library) {
        List<String> mistakes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        if (!policies.isEmpty()) {
            RuleFiles rules = new RuleFiles(files);
            try (Firewall firewall = new Firewall(library, List::of)) {
                for (WafPolicy policy : policies) {
                    try {
                        RuleSet all = rules.of(policy);
                        firewall.pool().prepare(policy.withOneWorker(), all);
                        all.parts().stream()
                                // The Core Rule Set 3 has it in exclusions that are switched off.
                                .filter(part -> !part.isOfCoreRuleSet()
                                        && policy.rules().stream()
                                                .noneMatch(inline -> inline.strip()
                                                        .equals(part.text().strip())))
                                .flatMap(part -> PolicyRules.bodyExemption(part.text()).stream()
                                        .map(text -> "policy " + policy.name() + ": " + part.name() + ": " + text))
                                .forEach(warnings::add);
                        warnings.addAll(doubts(policy, all));
                    } catch (RulesException | StagingException | InvalidPathException e) {
                        String text = "policy " + policy.name() + ": " + e.getMessage();
                        if (e instanceof RulesException cause && cause.missing) {
                            warnings.add(text + ", so the rules were not checked; each node needs it");
                        } else {
                            mistakes.add(text);
                        }
                    }
                }
            }
        }
        return new ConfigChecker.Findings(mistakes, warnings);
    }

    static List<String> doubts(WafPolicy policy, RuleSet rules) {
        return Stream.concat(RuleFiles.ambiguity(policy).stream(), Exclusions.doubtful(policy, rules).stream())
                .map(text -> "policy " + policy.name() + ": " + text)
                .toList();
    }

    static List<WafPolicy> policies(GatewayConfig configuration) {
        List<WafPolicy> found = new ArrayList<>();
        for (Policy policy : configuration.policies()) {
            if (policy instanceof WafPolicy waf) {
                found.add(waf);
            }
        }
        return found;
    }
}
