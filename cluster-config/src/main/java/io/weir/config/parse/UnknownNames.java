package io.weir.config.parse;

import io.weir.config.model.AccessRule;
import io.weir.config.model.Alert;
import io.weir.config.model.Concurrency;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Finds names that are probably misspelled. They are not mistakes, because plans, groups and consumers need no declaration. */
public final class UnknownNames {
    private final Set<String> plans = new TreeSet<>();
    private final Set<String> groups = new TreeSet<>();

    /** Collects the names that policies use. */
    private UnknownNames(GatewayConfig config) {
        for (Policy policy : config.policies()) {
            if (policy instanceof Policy.RateLimit limit) {
                plans.addAll(limit.plans().keySet());
            } else if (policy instanceof Concurrency.PerKey limit) {
                plans.addAll(limit.plans().keySet());
            }
        }
        plans.addAll(config.defaults().importance().keySet());
        forEachCondition(config, (_, condition) -> {
            if (condition instanceof AccessRule.Plan plan) {
                plans.add(plan.name());
            } else if (condition instanceof AccessRule.Group group) {
                groups.add(group.name());
            }
        });
    }

    /** The plans and groups that a change gives to consumers, although neither a policy nor a consumer has had them. */
    public static List<String> introduced(GatewayConfig before, GatewayConfig after) {
        UnknownNames named = new UnknownNames(after);
        Set<String> plans = new HashSet<>(named.plans);
        Set<String> groups = new HashSet<>(named.groups);
        for (Consumer consumer : before.consumers()) {
            consumer.plan().ifPresent(plans::add);
            groups.addAll(consumer.groups());
        }
        List<String> lines = new ArrayList<>();
        for (Consumer consumer : after.consumers()) {
            consumer.plan()
                    .filter(plan -> !named.plans.isEmpty() && plans.add(plan))
                    .ifPresent(plan -> lines.add(unnamed("plan", plan, named.plans)));
            for (String group : consumer.groups()) {
                // Groups are often meant for backends alone.
                if (groups.add(group) && Suggestion.nearest(group, named.groups).isPresent()) {
                    lines.add(unnamed("group", group, named.groups));
                }
            }
        }
        return lines;
    }

    /** A sentence for each of these plans that the configuration does not name. If it names none, plans are only labels. */
    public static List<String> ofPlans(GatewayConfig config, Set<String> plans) {
        Set<String> known = new UnknownNames(config).plans;
        return plans.stream()
                .filter(plan -> !known.isEmpty() && !known.contains(plan))
                .map(plan -> config.plans().isEmpty()
                        ? unnamed("plan", plan, known)
                        : "there is no plan \"" + plan + "\", so its consumers get 403 on the routes of plans"
                                + Suggestion.didYouMean(plan, known))
                .toList();
    }

    static List<Warnings.Warning> warnings(GatewayConfig config, Predicate<String> isStored) {
        UnknownNames named = new UnknownNames(config);
        List<Warnings.Warning> found = new ArrayList<>();
        Set<String> seen = new HashSet<>(named.plans);
        Set<String> consumers = new HashSet<>();
        for (Consumer consumer : config.consumers()) {
            consumers.add(consumer.name());
            // One plan may be meant to have the default limit, so only a near miss is reported.
            consumer.plan()
                    .filter(plan -> seen.add(plan)
                            && Suggestion.nearest(plan, named.plans).isPresent())
                    .ifPresent(plan -> found.add(new Warnings.Warning(
                            "", "consumer \"" + consumer.name() + "\": " + unnamed("plan", plan, named.plans))));
        }
        if (admitsUndeclared(config)) {
            return found;
        }
        forEachCondition(config, (policy, condition) -> {
            if (condition instanceof AccessRule.ConsumerNamed consumer
                    && !consumers.contains(consumer.name())
                    && !isStored.test(consumer.name())) {
                found.add(new Warnings.Warning(policy, noConsumer("policy", policy, consumer.name(), consumers)));
            }
        });
        for (Alert alert : config.alerts()) {
            String subject = alert.when().subject();
            if (alert.when().scope() == Alert.Scope.CONSUMER
                    && !consumers.contains(subject)
                    && !isStored.test(subject)) {
                found.add(new Warnings.Warning("", noConsumer("alert", alert.name(), subject, consumers)));
            }
        }
        return found;
    }

    /** Whether a request can have a consumer that is not configured. */
    private static boolean admitsUndeclared(GatewayConfig config) {
        return config.policies().stream()
                .filter(Policy.Authenticate.class::isInstance)
                .flatMap(policy -> ((Policy.Authenticate) policy).requirement().credentials().stream())
                .anyMatch(credential -> !(credential instanceof Credential.ApiKey key
                                && key.keys().isEmpty()
                        || credential instanceof Credential.Signature
                        || credential instanceof Credential.Hmac
                        || credential instanceof Credential.Basic basic
                                && basic.users().isEmpty()));
    }

    private static String unnamed(String kind, String name, Set<String> known) {
        return "no policy names the " + kind + " \"" + name + "\"" + Suggestion.didYouMean(name, known);
    }

    private static String noConsumer(String kind, String owner, String name, Set<String> known) {
        return kind + " \"" + owner + "\": there is no consumer \"" + name + "\"" + Suggestion.didYouMean(name, known);
    }

    private static void forEachCondition(GatewayConfig config, BiConsumer<String, AccessRule> action) {
        for (Policy policy : config.policies()) {
            if (policy instanceof Policy.Authorize authorize) {
                authorize.rule().has(condition -> {
                    action.accept(policy.name(), condition);
                    return false;
                });
            }
        }
    }
}
