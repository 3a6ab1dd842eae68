package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.access.Condition.Value;
import io.weir.config.expression.Variables;
import io.weir.config.model.AccessRule;
import io.weir.protocol.http.value.Unicode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns access rules into alternatives without nesting. */
final class RuleGrants {
    /** Rules with more alternatives count as one expression. */
    static final int MAX = 256;

    private final Map<String, Object> context;

    /** @param context by variable: what decides its value, apart from the request and the caller */
    RuleGrants(Map<String, Object> context) {
        this.context = context;
    }

    /** The terms of such a condition. */
    record Expression(AccessRule.Cel rule, Map<String, Object> context) {}

    /**
     * @param names it can name a portal customer
     * @param authenticated it needs a credential
     */
    record Alternative(Grant grant, boolean names, boolean authenticated) {
        static final Alternative ALWAYS = new Alternative(Grant.ANYONE, false, false);

        Optional<Alternative> and(Alternative other) {
            return grant.and(other.grant)
                    .map(both -> new Alternative(both, names || other.names, authenticated || other.authenticated));
        }
    }

    /** @param known the alternatives of the route's other rules */
    List<Alternative> and(List<Alternative> known, AccessRule rule, String policy) {
        List<Alternative> own = of(rule, false, true);
        return product(
                known,
                (own.size() * known.size() > MAX ? opaque(rule, false) : own)
                        .stream()
                                .map(one -> new Alternative(one.grant.by(policy), one.names, one.authenticated))
                                .toList());
    }

    private static List<Alternative> opaque(AccessRule rule, boolean negated) {
        return single(Condition.of(Kind.EXPRESSION, "a rule with many alternatives allows it", rule), negated, true);
    }

    private static List<Alternative> product(List<Alternative> some, List<Alternative> others) {
        return some.stream()
                .flatMap(one -> others.stream().flatMap(other -> one.and(other).stream()))
                .toList();
    }

    /** @param names false below {@code not} */
    private List<Alternative> of(AccessRule rule, boolean negated, boolean names) {
        return switch (rule) {
            case AccessRule.Not not -> of(not.item(), !negated, false);
            case AccessRule.AllOf all -> negated ? any(all.items(), true, names) : all(rule, all.items(), false, names);
            case AccessRule.AnyOf any -> negated ? all(rule, any.items(), true, names) : any(any.items(), false, names);
            case AccessRule.Anyone _ -> negated ? List.of() : List.of(new Alternative(Grant.ANYONE, names, false));
            case AccessRule.Authenticated _ ->
                negated ? List.of() : List.of(new Alternative(Grant.ANYONE, false, true));
            case AccessRule.Cel cel -> {
                boolean ofCaller = cel.variables().stream()
                        .anyMatch(variable -> Variables.isOfConsumer(variable)
                                && !variable.equals(Variables.CLAIMS)
                                && !variable.equals(Variables.CREDENTIAL));
                Map<String, Object> read = new HashMap<>(context);
                read.keySet().retainAll(cel.variables());
                yield single(
                        Condition.of(Kind.EXPRESSION, "an expression is true", new Expression(cel, read)),
                        negated,
                        names && ofCaller);
            }
            case AccessRule.Group _,
                    AccessRule.Scope _,
                    AccessRule.Claim _,
                    AccessRule.ConsumerNamed _,
                    AccessRule.Plan _,
                    AccessRule.Method _,
                    AccessRule.Certificate _ -> {
                Condition condition = conditionOf(rule);
                yield single(
                        condition,
                        negated,
                        names
                                && List.of(Kind.CONSUMER, Kind.GROUP, Kind.PLAN, Kind.SCOPE)
                                        .contains(condition.kind()));
            }
        };
    }

    private static List<Alternative> single(Condition condition, boolean negated, boolean names) {
        return List.of(new Alternative(Grant.of(negated ? condition.not() : condition), names, false));
    }

    private static Condition conditionOf(AccessRule rule) {
        return switch (rule) {
            case AccessRule.Group group -> Condition.of(Kind.GROUP, List.of(group.name()));
            case AccessRule.Plan plan -> Condition.of(Kind.PLAN, List.of(plan.name()));
            case AccessRule.ConsumerNamed consumer ->
                Condition.of(Kind.CONSUMER, List.of(Unicode.normalize(consumer.name())));
            case AccessRule.Scope scope -> Condition.of(Kind.SCOPE, List.of(scope.name()));
            case AccessRule.Claim claim -> claim(claim.name(), claim.value());
            case AccessRule.Method method -> methods(method.names(), false);
            case AccessRule.AllOf _,
                    AccessRule.AnyOf _,
                    AccessRule.Not _,
                    AccessRule.Anyone _,
                    AccessRule.Authenticated _,
                    AccessRule.Certificate _,
                    AccessRule.Cel _ -> {
                AccessRule.Certificate certificate = (AccessRule.Certificate) rule;
                yield Condition.of(
                        Kind.CERTIFICATE,
                        Stream.of(
                                        certificate.san(),
                                        certificate.subject(),
                                        certificate.issuer().map(issuer -> "an issuer " + issuer))
                                .flatMap(Optional::stream)
                                .collect(Collectors.joining(" and ", "a client certificate of ", "")),
                        certificate);
            }
        };
    }

    static Condition claim(String name, String value) {
        return Condition.of(Kind.CLAIM, List.of(name + "=" + value));
    }

    /** @param strict GET does not include HEAD */
    static Condition methods(List<String> names, boolean strict) {
        return Condition.of(
                Kind.METHOD,
                strict || !names.contains("GET")
                        ? names
                        : Stream.concat(names.stream(), Stream.of("HEAD")).toList());
    }

    private List<Alternative> all(AccessRule whole, List<AccessRule> items, boolean negated, boolean names) {
        List<Alternative> all = List.of(Alternative.ALWAYS);
        for (AccessRule item : items) {
            List<Alternative> next = of(item, negated, names);
            if (all.size() * next.size() > MAX) {
                return opaque(whole, negated);
            }
            all = product(all, next);
        }
        return all;
    }

    /** Alternatives that are one condition of the same kind become one, so that a list of 1,000 consumers stays small. */
    private List<Alternative> any(List<AccessRule> items, boolean negated, boolean names) {
        Map<Map.Entry<Kind, Boolean>, List<Value>> merged = new LinkedHashMap<>();
        List<Alternative> others = new ArrayList<>();
        for (AccessRule item : items) {
            for (Alternative one : of(item, negated, names)) {
                List<Condition> conditions = List.copyOf(one.grant.conditions());
                if (conditions.size() == 1
                        && !conditions.getFirst().negated()
                        && !one.authenticated
                        && conditions.getFirst().kind() != Kind.EXPRESSION) {
                    merged.computeIfAbsent(Map.entry(conditions.getFirst().kind(), one.names), _ -> new ArrayList<>())
                            .addAll(conditions.getFirst().values());
                } else {
                    others.add(one);
                }
            }
        }
        return Stream.concat(
                        merged.entrySet().stream()
                                .flatMap(kind -> single(
                                        Condition.ofValues(kind.getKey().getKey(), kind.getValue()),
                                        false,
                                        kind.getKey().getValue())
                                        .stream()),
                        others.stream())
                .toList();
    }
}
