package io.weir.node.idempotency;

import io.weir.config.model.RequestKey;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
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
                        PolicyKind.Rule.FOLLOWS_ADAPTATION,
                        PolicyKind.Rule.ONCE_PER_ROUTE,
                        PolicyKind.Rule.NEEDS_UPSTREAM)
                .about("Forwards the requests with the same `Idempotency-Key` at most once.")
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
                fields.about("The header with the key, which has 1 to 255 printable ASCII"
                                + " characters, with or without quotes. The backend gets it too.")
                        .valueOr("header", ValueTypes.HEADER, "Idempotency-Key"),
                fields.about("A request with one of `methods` gets 400 if it has no key.")
                        .flag("required", false),
                methods(fields),
                fields.about(
                                "The [key](reference/configuration.md#keys) by which [the clients' keys"
                                        + " are kept apart](reference/policies/idempotency.md#whose-keys).",
                                "`consumer`")
                        .valueOr("scope", ValueTypes.KEY, RequestKey.CONSUMER),
                fields.about("How long a key is kept after its request has ended.")
                        .valueOr(
                                "lifetime",
                                ValueType.duration(Duration.ofMinutes(1), Duration.ofDays(90)),
                                Duration.ofDays(1)),
                fields.about("How long a request waits for a running one with the same key, before it gets 409.")
                        .valueOr("wait", ValueType.duration(Duration.ZERO, Duration.ofMinutes(5)), Duration.ZERO),
                (int) fields.about("The body of a request with a key is read before it is"
                                + " forwarded. A body that is larger than this gets 413.")
                        .size("max-request", 1 << 20, 1 << 10, 64 << 20),
                (int) fields.about("The largest response that is stored, counting"
                                + " headers, trailers and the uncompressed body.")
                        .size("max-response", 64 << 10, 1 << 10, 256 << 10),
                fields.about("The space for [all"
                                + " keys](reference/policies/idempotency.md#the-store) of this policy."
                                + " All policies together may have 4GiB.")
                        .size("max-store", 512 << 20, 4 << 10, MAX_STORE_BYTES),
                fields.about("The part of `max-store` that one consumer may use. Without"
                                + " a consumer, it applies to each value of `scope`.")
                        .share("client-share", 0.25));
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
        List<String> methods = fields.about("The methods to which the policy applies. Other requests pass. `GET`,"
                        + " `HEAD`, `OPTIONS`, `TRACE` and `CONNECT` are not allowed.")
                .wordsOr(
                        "methods",
                        ValueTypes.METHOD.parsedBy(
                                text -> ValueParsers.method(text).filter(method -> !SAFE_METHODS.contains(method)),
                                expected),
                        List.of("POST", "PATCH"));
        if (fields.isEmptyList("methods")) {
            fields.mistake("methods", "is empty", expected);
        }
        return List.copyOf(methods);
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
