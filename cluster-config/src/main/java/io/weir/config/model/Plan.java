package io.weir.config.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the consumers with this {@code plan} may use. The reader turns all plans into policies of their routes, whose names begin with
 * {@code @}.
 *
 * @param routes their names, with patterns and tags resolved; like {@code apis}
 * @param approval whether an operator must approve a sign-up
 */
public record Plan(
        String name,
        String description,
        List<String> routes,
        List<String> apis,
        Policy.Allowance allowance,
        Optional<Budget> budget,
        Optional<Price> price,
        boolean approval) {
    /** The name of the {@link Policy.RateLimit} with the limits of all plans, and of their budget. Every route of a plan has it. */
    public static final String POLICY = "@plan";

    private static final String ACCESS = "@plans:";

    /** The name of the rule from {@link #exclusionOf}. */
    public static final String UNSOLD = "@unsold";

    public Plan {
        routes = List.copyOf(routes);
        apis = List.copyOf(apis);
    }

    /**
     * @param amount in millionths
     * @param period its number of requests is not used
     * @param credit see {@link Policy#sumCredit}
     */
    public record Budget(long amount, Policy.Quota period, double credit) {}

    /**
     * What a month costs. Money is in millionths.
     *
     * @param included the units that {@code fixed} pays for
     * @param unit the price of {@code per} further units
     */
    public record Price(long fixed, long included, long unit, long per) {
        public static final Price FREE = new Price(0, 0, 0, 1);
    }

    /** Whether there are bills. They cover all plans as soon as one has a price. */
    public static boolean areBilled(List<Plan> plans) {
        return plans.stream().anyMatch(plan -> plan.price.isPresent());
    }

    /** By the name of each plan; empty unless they {@link #areBilled}. */
    public static Map<String, Price> prices(List<Plan> plans) {
        return areBilled(plans)
                ? plans.stream()
                        .collect(Collectors.toMap(
                                Plan::name, plan -> plan.price().orElse(Price.FREE)))
                : Map.of();
    }

    /** The limit that counts its rate and quota, by consumer. */
    public Policy.RateLimit limit() {
        return limitOf(List.of(this)).ofPlan(name);
    }

    public static Policy.RateLimit limitOf(List<Plan> plans) {
        Map<String, Policy.Allowance> allowances = new LinkedHashMap<>();
        plans.forEach(plan -> allowances.put(plan.name, plan.allowance));
        return new Policy.RateLimit(
                POLICY,
                RequestKey.BY_CONSUMER,
                Policy.Allowance.of(0, 0),
                Policy.WhenOwnerLost.SHARE,
                allowances,
                Policy.Cost.ONE,
                false);
    }

    /** The access rule of the routes that exactly these plans open. */
    public static Policy.Authorize accessOf(List<String> plans) {
        return new Policy.Authorize(
                ACCESS + String.join("+", plans),
                new AccessRule.AnyOf(
                        plans.stream().<AccessRule>map(AccessRule.Plan::new).toList()));
    }

    /** The access rule of the routes that a plan excepts and none opens: they are only for callers without one of these plans. */
    public static Policy.Authorize exclusionOf(List<String> plans) {
        return new Policy.Authorize(UNSOLD, new AccessRule.Not(accessOf(plans).rule()));
    }

    /** Whether this is the name of one of those rules. */
    public static boolean isAccess(String policy) {
        return policy.startsWith(ACCESS) || policy.equals(UNSOLD);
    }

    /** Whether the policy is one that the gateway adds to a route that serves customers, such as that of a plan or a portal. */
    public static boolean admitsCustomers(Policy policy) {
        return Policy.isImplied(policy.name()) && !policy.name().equals(UNSOLD);
    }

    /** The plans that such a rule admits; empty for any other policy. */
    public static List<String> admittedBy(String policy) {
        return policy.startsWith(ACCESS)
                ? List.of(policy.substring(ACCESS.length()).split("\\+"))
                : List.of();
    }
}
