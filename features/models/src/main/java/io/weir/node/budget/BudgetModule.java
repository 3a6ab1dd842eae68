package io.weir.node.budget;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.ChangeChecks;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.models.ModelErrors;
import io.weir.node.models.ModelsPolicy;
import io.weir.node.state.NetworkCounts;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.RouteLimit;
import io.weir.node.state.Spending;
import io.weir.node.usage.SpendReports;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Stage;
import io.weir.protocol.admin.SpendReport;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The policy {@code budget}. */
public final class BudgetModule implements NodeModule {
    private static final List<RequestKey> BY_ROUTE = List.of(RequestKey.ROUTE);

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "budget",
                        BudgetPolicy.class,
                        "a mapping such as { key: consumer, amount: 50, per: month, prices: { my-model: { input: 2.50, output: 10 } } }",
                        BudgetReader::read,
                        Rule.GUARDS,
                        Rule.ONLY_LIMITS,
                        Rule.CHARGES,
                        Rule.FOLLOWS_ADAPTATION,
                        Rule.NEEDS_UPSTREAM,
                        Rule.NOT_WITH_GRPC)
                .about("Caps the spending on model APIs and tools.")
                .checkRoutes(BudgetModule::check)
                .uses((policy, uses) -> uses.at(Stage.BUDGET).judges(policy.keys())));
    }

    private static void check(BudgetPolicy policy, PolicyKind.RouteCheck route) {
        if (terms(policy, route.policies()).isEmpty()) {
            route.mistake(
                    "the budget \"" + policy.name() + "\" has no prices",
                    "prices or tools in this budget, or in another of the route");
        }
        // Otherwise this would only show when the first provider fails.
        route.policies().stream()
                .filter(other ->
                        other instanceof ModelsPolicy && !policy.prices().isEmpty())
                .flatMap(other -> ((ModelsPolicy) other).routes().values().values().stream())
                .flatMap(List::stream)
                .flatMap(provider -> provider.model().stream())
                .filter(model -> !model.endsWith("*") && !policy.hasPrice(model))
                .distinct()
                .sorted()
                .forEach(model -> route.mistake(
                        "the budget \"" + policy.name() + "\" has no price for the model " + model,
                        "a price for each model of a provider"));
    }

    @Override
    public List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        List<String> warnings = new ArrayList<>(ofRouteKeys(routes));
        for (Policy policy : config.policies()) {
            if (policy instanceof BudgetPolicy budget) {
                new TreeMap<>(budget.prices().values()).forEach((model, price) -> {
                    if (price.limits().ofPattern() && price.limits().maxInput() > 0) {
                        warnings.add("the budget \"" + budget.name() + "\" has one max-input for all models " + model
                                + ", so files and images for one with a larger context can exceed it; name each model");
                    }
                });
            }
        }
        return warnings;
    }

    /** A budget with the key {@code key: route} alone is usually meant as one ceiling. */
    private static List<String> ofRouteKeys(List<RouteDescription> routes) {
        Map<String, List<String>> users = new TreeMap<>();
        for (RouteDescription route : routes) {
            for (Policy policy : route.allPolicies()) {
                if (policy instanceof BudgetPolicy budget && budget.keys().equals(BY_ROUTE)) {
                    users.computeIfAbsent(budget.name(), _ -> new ArrayList<>()).add(route.name());
                }
            }
        }
        return users.entrySet().stream()
                .filter(budget -> budget.getValue().size() > 1)
                .map(budget -> "the budget \"" + budget.getKey() + "\" has key: route, so each of its "
                        + budget.getValue().size()
                        + " routes can spend the whole amount; for one ceiling, set `key: all`")
                .toList();
    }

    /** The policy itself if it has prices, or else the first budget of the route that has some. */
    private static Optional<BudgetPolicy> terms(BudgetPolicy policy, List<? extends Policy> ofRoute) {
        return Stream.concat(
                        Stream.of(policy),
                        ofRoute.stream().filter(BudgetPolicy.class::isInstance).map(BudgetPolicy.class::cast))
                .filter(BudgetPolicy::hasPrices)
                .findFirst();
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.optional(
                Stage.ERROR_PAGES,
                route -> gateway.policies(route.policiesAt(Stage.BUDGET), BudgetPolicy.class).stream()
                        .filter(policy -> !policy.prices().isEmpty())
                        .findAny()
                        .map(_ -> ModelErrors.INSTANCE));
        filters.limits(BudgetPolicy.class, route -> limits(route, gateway));
    }

    private static List<RouteLimit> limits(CoreRoute route, CoreGateway gateway) {
        List<BudgetPolicy> ofRoute = gateway.policies(route.policiesAt(Stage.BUDGET), BudgetPolicy.class);
        List<RouteLimit> limits = new ArrayList<>();
        for (BudgetPolicy policy : ofRoute) {
            limits.add(new RouteLimit(
                    policy,
                    Stage.BUDGET,
                    () -> new BudgetFilter(policy, terms(policy, ofRoute).orElse(policy), route, gateway)));
        }
        if (route.policies().contains(Plan.POLICY)) {
            // The budgets of plans apply where a route has prices.
            for (Plan plan : gateway.configuration().plans()) {
                BudgetPolicy.of(plan)
                        .ifPresent(budget -> terms(budget, ofRoute)
                                .ifPresent(terms -> limits.add(ofPlan(
                                        plan.name(), budget, () -> new BudgetFilter(budget, terms, route, gateway)))));
            }
        }
        return limits;
    }

    private static RouteLimit ofPlan(String plan, BudgetPolicy budget, Supplier<Filter> filter) {
        return new RouteLimit(
                budget,
                Stage.BUDGET,
                exchange -> hasPlan(exchange, plan),
                () -> new PlanBudgetFilter(plan, filter.get()));
    }

    private static boolean hasPlan(FilterContext exchange, String plan) {
        ConsumerPlan consumer = exchange.consumer();
        return consumer != null && consumer.plan().equals(plan);
    }

    private record PlanBudgetFilter(String plan, Filter budget) implements Filter {
        @Override
        public Outcome onRequest(FilterContext exchange) {
            return hasPlan(exchange, plan) ? budget.onRequest(exchange) : Outcome.CONTINUE;
        }
    }

    @Override
    public void start(NodeContext node) {
        node.provide(BudgetCounters.class, new BudgetCounters(node.get(Spending.class), node.clock()))
                .registerMetrics(node.metrics());
    }

    @Override
    public void addAdmin(AdminParts admin) {
        Budgets budgets = new Budgets(admin.get(PolicyStates.class), admin.clock());
        BudgetDirectory directory =
                new BudgetDirectory(admin.config(), admin.get(StoredConsumers.class), admin.get(NetworkCounts.class));
        BudgetStatus status = new BudgetStatus(
                directory, budgets, admin.get(BudgetCounters.class).notices, admin.get(NodeCalls.class));
        admin.add(new BudgetResource(directory, budgets, status, admin.get(SpendReports.class), admin.blocking()));
        admin.status().add("budgets", status::findings);
        admin.changes()
                .addCounts(kept(
                        budgets,
                        view -> Stream.concat(spending(view).stream(), topUp(view).stream())
                                .toList()));
        admin.changes().addBalances(kept(budgets, BudgetModule::topUp));
    }

    private static ChangeChecks.Counts kept(Budgets budgets, Function<SpendReport.Budget, List<String>> phrases) {
        return (consumer, config) -> {
            String plan = consumer.plan().orElse("");
            byte[] key = consumer.key().getBytes(StandardCharsets.UTF_8);
            return Stream.concat(
                            config.plan(plan).flatMap(BudgetPolicy::of).stream(),
                            config.policies().stream()
                                    .filter(BudgetPolicy.class::isInstance)
                                    .map(BudgetPolicy.class::cast))
                    .filter(budget -> budget.keys().equals(RequestKey.BY_CONSUMER))
                    .map(budget ->
                            budgets.view(budget, key, consumer.name(), plan).thenApply(phrases));
        };
    }

    private static List<String> spending(SpendReport.Budget view) {
        return new BigDecimal(view.spent()).signum() > 0
                ? List.of("spending of the budget " + view.policy())
                : List.of();
    }

    private static List<String> topUp(SpendReport.Budget view) {
        return new BigDecimal(view.added()).signum() > 0
                ? List.of("a top-up of the budget " + view.policy())
                : List.of();
    }
}
