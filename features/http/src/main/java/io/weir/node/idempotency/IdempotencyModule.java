package io.weir.node.idempotency;

import io.weir.config.model.RequestKey;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.ValueParsers;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Reads and registers the policy {@code idempotency}. */
public final class IdempotencyModule implements PolicyModule {
    /** All policies share one table of at most 16 GiB, whose pages may be half empty. */
    private static final long MAX_STORE_BYTES = 4L << 30;

    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS", "TRACE", "CONNECT");

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "idempotency",
                        IdempotencyPolicy.class,
                        "a mapping such as {} or { required: true, lifetime: 24h }",
                        IdempotencyModule::read,
                        PolicyKind.Rule.GUARDS,
                        PolicyKind.Rule.ONLY_LIMITS,
                        PolicyKind.Rule.ONCE_PER_ROUTE,
                        PolicyKind.Rule.NEEDS_UPSTREAM)
                .needsConsumer(policy -> policy.scope().requiresConsumer())
                .checkRoutes(IdempotencyModule::check)
                .uses((policy, uses) -> uses.at(Stage.IDEMPOTENCY).judges(List.of(policy.scope()))));
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.VALIDATE, IdempotencyPolicy.class, FingerprintFilter::new);
        filters.perPolicy(
                Stage.IDEMPOTENCY,
                IdempotencyPolicy.class,
                policy -> new IdempotencyFilter(
                        policy, gateway.clusterState(policy).records(policy.terms())));
    }

    private static IdempotencyPolicy read(String name, MappingReader fields) {
        IdempotencyPolicy policy = new IdempotencyPolicy(
                name,
                fields.value("header", ValueParsers::headerName, ValueParsers.FIELD)
                        .orElse("Idempotency-Key"),
                fields.flag("required", false),
                methods(fields),
                fields.value("scope", ValueParsers::requestKey, ValueParsers.KEY)
                        .orElse(RequestKey.CONSUMER),
                duration(fields, "lifetime", Duration.ofDays(1), Duration.ofMinutes(1), Duration.ofDays(90), "90d"),
                duration(fields, "wait", Duration.ZERO, Duration.ZERO, Duration.ofMinutes(5), "5m"),
                (int) fields.size("max-request", 1 << 20, 1 << 10, 64 << 20),
                (int) fields.size("max-response", 64 << 10, 1 << 10, 256 << 10),
                fields.size("max-store", 512 << 20, 4 << 10, MAX_STORE_BYTES),
                fields.share("client-share", 0.25));
        fields.end();
        if (policy.terms().maxBytesOfOwner() < policy.terms().maxValueBytes() + ClusterRecords.OVERHEAD_BYTES) {
            fields.mistakes()
                    .add(
                            fields.place(),
                            "leaves a client no room for one response",
                            "a larger max-store or client-share, or a smaller max-response");
        }
        return policy;
    }

    private static List<String> methods(MappingReader fields) {
        String expected = "a method that changes something, such as POST, PUT, PATCH or DELETE";
        List<String> methods = fields.words("methods", expected, text -> ValueParsers.method(text)
                .filter(method -> !SAFE_METHODS.contains(method)));
        if (fields.isEmptyList("methods")) {
            fields.mistake("methods", "is empty", expected);
        }
        return methods.isEmpty() ? List.of("POST", "PATCH") : List.copyOf(methods);
    }

    private static Duration duration(
            MappingReader fields, String field, Duration normal, Duration min, Duration max, String maxText) {
        Duration value = fields.duration(field, normal, min);
        if (value.compareTo(max) > 0) {
            fields.mistake(field, "is too long", "at most " + maxText);
            return normal;
        }
        return value;
    }

    private static void check(IdempotencyPolicy policy, PolicyKind.RouteCheck route) {
        long all = route.allPolicies().stream()
                .mapToLong(other -> other instanceof IdempotencyPolicy same ? same.maxStoreBytes() : 0)
                .sum();
        if (all > MAX_STORE_BYTES) {
            route.mistake(
                    "\"" + policy.name() + "\" and the other idempotency policies may store too much",
                    "a max-store of at most 4GiB for all of them together");
        }
    }
}
