package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads {@code plans}, after the lists that they refer to, and adds their policies to routes and APIs. */
final class PlanReader {
    private static final int MAX_PLANS = 100;

    /** The name is a part of the key under which units are stored. */
    private static final int MAX_BILLED_NAME = 200;

    private final ConfigLists lists;
    private final boolean deniesWithoutRule;
    /** Made for the first plan, because a configuration without plans may have very many routes. */
    private @Nullable PlanSelection allRoutes;

    private @Nullable PlanSelection allApis;

    private PlanReader(ConfigLists lists, boolean deniesWithoutRule) {
        this.deniesWithoutRule = deniesWithoutRule;
        this.lists = lists;
    }

    static List<Plan> readAll(List<MappingReader> roots, ConfigLists lists, boolean deniesWithoutRule) {
        List<Plan> plans = new ArrayList<>();
        PlanReader reader = new PlanReader(lists, deniesWithoutRule);
        for (MappingReader root : roots) {
            plans.addAll(root.about("The offers for customers: which routes a consumer may"
                            + " use, and with which limits. There may be 100.")
                    .items("plans", "mappings", (item, path) -> reader.read(root.item(item, path, "a mapping"))));
            if (plans.size() > MAX_PLANS && root.has("plans")) {
                root.mistake("plans", "has " + plans.size() + " plans", "at most " + MAX_PLANS);
            }
        }
        reader.apply(plans);
        return plans;
    }

    private Plan read(MappingReader fields) {
        String name = fields.reading()
                .names()
                .declare(NameRegistry.Kind.PLAN, fields.about("The name that consumers have as their `plan`."));
        Opened opened = opened(fields);
        Plan plan = new Plan(
                name,
                fields.about("Text for customers.").valueOr("description", ValueTypes.DESCRIPTION, ""),
                opened.routes,
                opened.apis,
                RateLimitReader.ofPlan(fields),
                fields.about("What each consumer may spend. It applies on those routes of the plan that have a"
                                + " [budget](reference/policies/budget.md) policy, with that policy's prices.")
                        .child("budget", "a mapping such as { amount: 50, per: month }")
                        .map(PlanReader::budget),
                fields.about("What a month costs, in `defaults.currency`. It needs `fixed`, `unit` or both.")
                        .child("price", "a mapping such as { fixed: 49, included: 10000, unit: 0.002 }")
                        .map(PlanReader::price),
                fields.about("A sign-up for this plan waits until an operator has approved it.")
                        .flag("approval", false));
        fields.end();
        if (plan.price().isPresent() && plan.name().length() > MAX_BILLED_NAME) {
            fields.mistake("name", "is too long for a bill", "at most " + MAX_BILLED_NAME + " characters");
        }
        if (plan.budget().isPresent() && !opened.priced) {
            fields.mistake("budget", "has no prices", "a policy budget with prices on a route of the plan");
        }
        return plan;
    }

    private static Plan.Price price(MappingReader fields) {
        Plan.Price price = new Plan.Price(
                fields.about("The fee for a whole month.", "`0`").valueOr("fixed", ValueTypes.MONEY, 0L),
                fields.about("The units in a whole month that cost nothing extra.")
                        .integer("included", 0, 0, 2_000_000_000),
                fields.about("The price of each unit above `included`, or of `per` such units.", "`0`")
                        .valueOr("unit", ValueTypes.MONEY, 0L),
                fields.about("The number of units that `unit` pays for, such as 1000. Fewer cost their share.")
                        .integer("per", 1, 1, 1_000_000_000));
        if (!fields.has("unit") && (fields.has("included") || fields.has("per"))) {
            fields.missing("unit", "the price of further units, such as 0.002. To reject them, use quota");
        } else if (!fields.has("unit") && !fields.has("fixed")) {
            fields.missing("fixed", "a fee for the month, a price for each unit, or both");
        }
        fields.end();
        return price;
    }

    private static Plan.Budget budget(MappingReader fields) {
        Plan.Budget budget = new Plan.Budget(
                fields.about("The amount for each period.").required("amount", ValueTypes.MONEY, 0L),
                RateLimitReader.period(fields, 0),
                RateLimitReader.credit(fields, "at most 1 %, for 10 s"));
        ReachReader.rejectFor("a budget", fields).end();
        return budget;
    }

    /** @param priced whether one of them has a budget */
    private record Opened(List<String> routes, List<String> apis, boolean priced) {}

    private Opened opened(MappingReader fields) {
        List<String> routeEntries = fields.about(
                        "The routes that the plan opens, by name or by [pattern](reference/plans.md#which-routes-a-plan-opens)."
                                + " Each needs an [authenticate](reference/policies/authenticate.md) policy."
                                + " Consumers with another plan, or with none, then get 403 there.",
                        "required without `apis` and `tags`")
                .oneOrMore("routes", PlanSelection.NAME_OR_PATTERN);
        List<String> apiEntries = fields.about("The APIs that the plan opens, in the same way as `routes`.")
                .oneOrMore("apis", PlanSelection.NAME_OR_PATTERN);
        List<String> tags = fields.about("The plan also opens the routes that have one of these `tags`.")
                .oneOrMore("tags", ValueTypes.TAG);
        List<String> except = fields.about("The routes and APIs that the plan does not open, although it selects them.")
                .oneOrMore("except", PlanSelection.NAME_OR_PATTERN);
        if (routeEntries.isEmpty() && apiEntries.isEmpty() && tags.isEmpty()) {
            fields.missing("routes", "the routes or apis that the plan opens, or their tags");
        }
        if (allRoutes == null || allApis == null) {
            allRoutes = PlanSelection.ofRoutes(lists);
            allApis = PlanSelection.ofApis(lists);
        }
        for (String pattern : except) {
            if (!allRoutes.has(pattern) && !allApis.has(pattern)) {
                fields.mistake(
                        "except",
                        "\"" + pattern + "\" matches no route and no API",
                        "a declared name, or a pattern for one");
            }
        }
        List<String> routes = allRoutes.select(fields, routeEntries, tags, except);
        List<String> apis = allApis.select(fields, apiEntries, List.of(), except);
        return new Opened(routes, apis, allRoutes.hasPrices(routes) || allApis.hasPrices(apis));
    }

    /** Whether plans have added this policy. */
    static boolean isOwn(String policy) {
        return policy.equals(Plan.POLICY) || Plan.isAccess(policy);
    }

    /** Routes that are reused from an earlier configuration still have the policies of its plans. */
    private void apply(List<Plan> plans) {
        Map<String, List<String>> ofRoutes = new HashMap<>();
        Map<String, List<String>> ofApis = new HashMap<>();
        for (Plan plan : plans) {
            plan.routes()
                    .forEach(route -> ofRoutes.computeIfAbsent(route, _ -> new ArrayList<>())
                            .add(plan.name()));
            plan.apis()
                    .forEach(api ->
                            ofApis.computeIfAbsent(api, _ -> new ArrayList<>()).add(plan.name()));
        }
        Map<String, Policy> added = new TreeMap<>();
        Policy unsold = Plan.exclusionOf(plans.stream().map(Plan::name).toList());
        lists.routes.items.replaceAll(route -> {
            List<String> own = withoutPlans(route.policies());
            Optional<Policy> access = access(ofRoutes.get(route.name()), allRoutes, route.name(), unsold);
            List<String> policies = with(own, access, added);
            return policies.equals(route.policies()) ? route : route.withPolicies(policies);
        });
        lists.apis.items.replaceAll(api -> {
            List<String> own = withoutPlans(api.policies());
            Optional<Policy> access = access(ofApis.get(api.name()), allApis, api.name(), unsold);
            return new Api(
                    api.name(), api.hosts(), api.path(), with(own, access, added), api.versioning(), api.versions());
        });
        if (!plans.isEmpty()) {
            lists.policies.items.add(Plan.limitOf(plans));
            lists.policies.items.addAll(added.values());
        }
    }

    /** @param opening the plans that open the route or the API */
    private Optional<Policy> access(
            @Nullable List<String> opening, @Nullable PlanSelection all, String name, Policy unsold) {
        if (opening != null) {
            return Optional.of(Plan.accessOf(opening));
        }
        // Where a missing rule denies everybody, a first rule would open the route.
        return all != null && all.isExcepted(name) && (!deniesWithoutRule || all.hasRule(name))
                ? Optional.of(unsold)
                : Optional.empty();
    }

    private static List<String> withoutPlans(List<String> policies) {
        return policies.contains(Plan.POLICY) || policies.contains(Plan.UNSOLD)
                ? policies.stream().filter(name -> !isOwn(name)).toList()
                : policies;
    }

    private static List<String> with(List<String> own, Optional<Policy> access, Map<String, Policy> added) {
        if (access.isEmpty()) {
            return own;
        }
        String name = access.get().name();
        added.put(name, access.get());
        return Stream.concat(own.stream(), name.equals(Plan.UNSOLD) ? Stream.of(name) : Stream.of(name, Plan.POLICY))
                .toList();
    }
}
