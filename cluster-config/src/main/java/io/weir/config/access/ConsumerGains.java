package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.expression.Variables;
import io.weir.config.model.AccessRule;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.protocol.admin.AccessReport.Gain;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The gains from changed consumers, and from who can become one. What a changed rule gives an unchanged consumer is reported with the rule. */
final class ConsumerGains {
    private static final Set<Login.CredentialType> KEYS = Set.of(Login.CredentialType.API_KEY);

    private final AccessGains gains;
    private final Instant now;
    private final Map<List<Grant>, List<String>> byGrants = new LinkedHashMap<>();
    private final Set<String> named;
    /** Whether an expression or a list of models can tell consumers by their names, so that another name may be a gain. */
    private final boolean readsNames;

    /** The names of those that are now the first caller, and were the others. */
    private final Map<List<Caller>, List<String>> alike = new LinkedHashMap<>();

    private ConsumerGains(AccessGains gains, Instant now) {
        this.gains = gains;
        this.now = now;
        gains.after
                .routes()
                .forEach(route -> byGrants.computeIfAbsent(gains.after.exact(route), _ -> new ArrayList<>())
                        .add(route.name()));
        named = byGrants.keySet().stream()
                .flatMap(List::stream)
                .flatMap(grant -> grant.conditions().stream())
                .filter(condition -> condition.kind() == Kind.CONSUMER)
                .flatMap(condition -> condition.values().stream())
                .map(Condition.Value::text)
                .collect(Collectors.toSet());
        readsNames = gains.after.config().policies().stream()
                .anyMatch(policy -> policy.allowedByCaller().keySet().stream()
                                .anyMatch(caller -> caller.startsWith(Policy.OF_CONSUMER))
                        || policy instanceof Policy.Authorize authorize
                                && authorize
                                        .rule()
                                        .has(rule -> rule instanceof AccessRule.Cel cel
                                                && cel.variables().contains(Variables.CONSUMER)));
    }

    static void compare(AccessGains gains, Instant now) {
        GatewayConfig before = gains.before.config();
        GatewayConfig after = gains.after.config();
        if (!before.consumers().equals(after.consumers())) {
            new ConsumerGains(gains, now).compare(before.consumers(), after.consumers());
        }
        for (Plan plan : after.plans()) {
            if (isOpenToAll(after, plan)
                    && !before.plan(plan.name())
                            .filter(former -> isOpenToAll(before, former))
                            .isPresent()) {
                gains.add(
                        "whoever can log in to a portal",
                        false,
                        "the plan " + plan.name() + " is offered without approval",
                        Stream.concat(plan.routes().stream(), plan.apis().stream())
                                .toList());
            }
        }
    }

    private static boolean isOpenToAll(GatewayConfig config, Plan plan) {
        return !plan.approval()
                && config.policies().stream()
                        .anyMatch(policy -> policy.offeredPlans().contains(plan.name()));
    }

    private void compare(List<Consumer> before, List<Consumer> after) {
        Map<String, Consumer> known = before.stream()
                .collect(Collectors.toMap(Consumer::name, Function.identity(), (one, _) -> one, LinkedHashMap::new));
        Map<String, Consumer> holders = new HashMap<>();
        before.forEach(consumer -> consumer.apiKeys().forEach(key -> holders.put(key.sha256(), consumer)));
        Map<Object, Consumer> signers = new HashMap<>();
        before.forEach(consumer -> consumer.signatureKeys().forEach(key -> signers.put(key.material(), consumer)));
        for (Consumer consumer : after) {
            Consumer former = known.remove(consumer.name());
            if (consumer.equals(former)) {
                continue;
            }
            Caller caller = Caller.of(consumer, now);
            Caller stranger = Caller.undeclared(consumer.name());
            Optional<Consumer> renamed =
                    former == null && !readsNames ? holderOfAllKeys(consumer, holders) : Optional.empty();
            Optional.ofNullable(former).or(() -> renamed).ifPresent(earlier -> compareKeys(consumer, earlier));
            Stream.ofNullable(former)
                    .filter(Consumer::disabled)
                    .flatMap(old -> old.tokens().stream())
                    .filter(token -> !consumer.tokens().contains(token))
                    .forEach(token -> note(token.subject(), Caller.undeclared(token.subject()), Caller.ANONYMOUS));
            if (renamed.isPresent()) {
                note(consumer.name(), caller.withOnly(KEYS), Caller.of(renamed.get(), now));
                note(consumer.name(), caller.withOnly(EnumSet.complementOf(EnumSet.copyOf(KEYS))), stranger);
            } else {
                note(consumer.name(), caller, former == null ? stranger : Caller.of(former, now));
            }
            // A subject or a certificate belongs to somebody, and so does the key of another consumer.
            if (former != null
                    && !(former.tokens().containsAll(consumer.tokens())
                            && former.certificates().containsAll(consumer.certificates()))) {
                note(consumer.name(), caller.withOnly(Set.of(Login.CredentialType.CERTIFICATE)), stranger.unnamed());
            }
            if (former != null && !former.plan().equals(consumer.plan())) {
                former.plan()
                        .ifPresent(plan -> addOnRoutes(
                                consumer,
                                "its plan had a list of models",
                                policy -> policy.allowedByCaller().containsKey(Policy.OF_PLAN + plan)));
            }
            Stream.concat(
                            consumer.apiKeys().stream().map(key -> holders.get(key.sha256())),
                            consumer.signatureKeys().stream()
                                    .filter(key -> former == null
                                            || !former.signatureKeys().contains(key))
                                    .map(key -> signers.get(key.material())))
                    .filter(Objects::nonNull)
                    .filter(holder -> former != null && !holder.name().equals(consumer.name()))
                    .forEach(holder -> note(consumer.name(), caller, Caller.of(holder, now)));
        }
        // Its name is free for the subject of a token.
        known.values()
                .forEach(removed -> note(removed.name(), Caller.undeclared(removed.name()), Caller.of(removed, now)));
        known.values().stream()
                .filter(Consumer::disabled)
                .forEach(removed -> addOnRoutes(
                        removed, "the name is no longer that of a disabled consumer", ConsumerGains::asksForName));
        alike.forEach((callers, names) -> byGrants.forEach((grants, reached) -> {
            for (Grant gained : AccessGains.subtract(left(callers.get(0), grants), left(callers.get(1), grants))) {
                String who = (names.size() == 1 ? "the consumer " : "the consumers ") + Gain.some(names) + " "
                        + gained.how();
                gains.add(
                        who,
                        !gained.isCertain(),
                        callers.get(0).role() == Caller.Role.UNDECLARED ? "the name is no longer a consumer's" : "",
                        reached);
            }
        }));
    }

    private void addOnRoutes(Consumer consumer, String reason, Predicate<Policy> affected) {
        Set<Policy> policies =
                gains.after.config().policies().stream().filter(affected).collect(Collectors.toSet());
        if (!policies.isEmpty()) {
            gains.add(
                    "the consumer " + consumer.name(),
                    true,
                    reason,
                    gains.after.routes().stream()
                            .filter(route -> route.allPolicies().stream().anyMatch(policies::contains))
                            .map(RouteDescription::name)
                            .toList());
        }
    }

    private static boolean asksForName(Policy policy) {
        return policy instanceof Policy.Authenticate authenticate
                && authenticate.requirement().credentials().stream()
                        .anyMatch(one -> one instanceof Credential.ForwardAuth forward
                                && forward.consumerField().isPresent());
    }

    /** Whoever has one key does not have the others. */
    private void compareKeys(Consumer consumer, Consumer former) {
        if (consumer.disabled() || former.disabled()) {
            return;
        }
        Map<List<?>, Key> earlier = keys(former);
        keys(consumer).forEach((id, key) -> {
            Key old = earlier.getOrDefault(id, key);
            if (!old.equals(key)) {
                boolean sooner = old.notBefore.isAfter(now) && old.notBefore.isAfter(key.notBefore);
                note(
                        consumer.name(),
                        Caller.of(consumer, now).withKey(key.type, key.scopes),
                        sooner ? Caller.ANONYMOUS : Caller.of(former, now).withKey(old.type, old.scopes));
            }
        });
    }

    private record Key(Login.CredentialType type, List<String> scopes, Instant notBefore) {}

    private static Map<List<?>, Key> keys(Consumer consumer) {
        Map<List<?>, Key> all = new HashMap<>();
        consumer.apiKeys()
                .forEach(key -> all.put(
                        List.of(key.sha256()),
                        new Key(
                                Login.CredentialType.API_KEY,
                                key.scopes(),
                                key.notBefore().orElse(Instant.MIN))));
        consumer.signatureKeys()
                .forEach(key -> all.put(
                        List.of(key.id(), key.material()),
                        new Key(
                                Login.CredentialType.SIGNATURE,
                                key.scopes(),
                                key.notBefore().orElse(Instant.MIN))));
        return all;
    }

    /** The one consumer that had all its API keys. Whoever has them gains only what that consumer lacked. */
    private static Optional<Consumer> holderOfAllKeys(Consumer consumer, Map<String, Consumer> holders) {
        List<Optional<Consumer>> all = consumer.apiKeys().stream()
                .map(key -> Optional.ofNullable(holders.get(key.sha256())))
                .distinct()
                .toList();
        return all.size() == 1 ? all.getFirst() : Optional.empty();
    }

    private void note(String name, Caller next, Caller former) {
        List<String> names = alike.computeIfAbsent(
                Stream.of(next, former)
                        .map(caller -> named.contains(caller.name()) ? caller : caller.unnamed())
                        .toList(),
                _ -> new ArrayList<>());
        if (names.isEmpty() || !names.getLast().equals(name)) {
            names.add(name);
        }
    }

    /** Whether a token has the consumer's name or a subject that it declares makes no difference here. */
    private static List<Grant> left(Caller caller, List<Grant> grants) {
        return caller.left(grants).stream()
                .map(grant -> grant.with(grant.conditions().stream()
                        .filter(condition -> !condition.equals(Condition.BY_NAME))
                        .toList()))
                .toList();
    }
}
