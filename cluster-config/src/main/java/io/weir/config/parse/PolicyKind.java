package io.weir.config.parse;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.BrowserPolicy;
import io.weir.config.model.CodingPolicy;
import io.weir.config.model.Concurrency;
import io.weir.config.model.ExtAuthzPolicy;
import io.weir.config.model.FaultPolicy;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.HttpsPolicy;
import io.weir.config.model.NginxHeadersPolicy;
import io.weir.config.model.Policy;
import io.weir.config.model.ProtectionPolicy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.WebSocketPolicy;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kind of policy, as the configuration sees it. The core kinds are listed here; policy modules add theirs as a {@link Provider}.
 *
 * @param word names it in the configuration
 * @param reader from the name and the fields of an item of {@code policies}; empty when it is of another kind
 * @param needsConsumer whether the route of such a policy must identify the consumer
 * @param routeCheck runs for each route that has such a policy
 */
public record PolicyKind<P extends Policy>(
        String word,
        Class<P> type,
        BiFunction<String, MappingReader, Optional<P>> reader,
        Predicate<P> needsConsumer,
        BiConsumer<P, RouteCheck> routeCheck,
        Set<Rule> rules) {
    /** Per-route constraints of a kind. */
    public enum Rule {
        /** Rejects requests: a route with it is stricter than one without it. */
        GUARDS,
        ONCE_PER_ROUTE,
        /** Not allowed on routes where the gateway responds itself. */
        NEEDS_UPSTREAM,
        /** Cannot be combined with {@code grpc-web} or {@code transcode}. */
        NOT_WITH_GRPC,
        /** Calls the backend with gRPC, which needs HTTP/2. */
        CALLS_GRPC,
        /** Can change response bodies. Its {@code toString} becomes part of cache keys and entity tags. */
        CHANGES_BODIES
    }

    /** Found with {@link ServiceLoader}. */
    public interface Provider {
        List<PolicyKind<?>> kinds();
    }

    /** A route, or a version of an API, while a configuration is checked. */
    public interface RouteCheck {
        List<Policy> policies();

        /** Of the version that the backend has, if this one is adapted to it. */
        List<Policy> backendPolicies();

        /** Of the whole configuration. */
        Collection<Policy> allPolicies();

        /** The route's own edits of request and response headers. */
        List<FieldEdits> headerEdits();

        void mistake(String message, String expected);
    }

    private static final List<PolicyKind<?>> CORE = List.of(
            of(
                            "rate-limit",
                            Policy.RateLimit.class,
                            "a mapping such as { key: address, rate: 100/s }",
                            RateLimitReader::read,
                            Rule.GUARDS)
                    .needsConsumer(limit -> limit.keys().stream().anyMatch(RequestKey::requiresConsumer)
                            || !limit.plans().isEmpty()),
            of(
                            "concurrency",
                            Concurrency.PerKey.class,
                            "a mapping such as { key: consumer, max: 20 }",
                            ConcurrencyReader::policy,
                            Rule.GUARDS)
                    .needsConsumer(limit -> limit.keys().stream().anyMatch(RequestKey::requiresConsumer)
                            || !limit.plans().isEmpty()),
            of(
                    "authenticate",
                    Policy.Authenticate.class,
                    "a mapping with any-of or all-of",
                    AuthenticateReader::read,
                    Rule.GUARDS,
                    Rule.ONCE_PER_ROUTE),
            of(
                            "authorize",
                            Policy.Authorize.class,
                            "a mapping such as { group: gold }",
                            AuthorizeReader::read,
                            Rule.GUARDS)
                    .needsConsumer(policy -> policy.rule().requiresIdentity()),
            of(
                    "ext-authz",
                    ExtAuthzPolicy.class,
                    "a mapping such as { upstream: opa }",
                    ExtAuthzReader::read,
                    Rule.GUARDS),
            of("fault", FaultPolicy.class, "a mapping such as { abort: 503, share: 10% }", FaultReader::read),
            of("headers", Policy.Headers.class, "a mapping with request and response", HeaderEditsReader::policy),
            of(
                    "add-headers",
                    AddHeadersPolicy.class,
                    "a mapping with response",
                    RewriteReader::addHeaders,
                    Rule.ONCE_PER_ROUTE),
            of(
                    "nginx-headers",
                    NginxHeadersPolicy.class,
                    "a mapping such as { client-certificate: names }, or {}",
                    NginxHeadersReader::read,
                    Rule.ONCE_PER_ROUTE),
            of("errors", Policy.Errors.class, "a mapping with pages", ErrorPolicyReader::errors, Rule.ONCE_PER_ROUTE),
            of(
                    "maintenance",
                    Policy.Maintenance.class,
                    "a mapping such as { allow: [10.0.0.0/8] }, or {}",
                    ErrorPolicyReader::maintenance,
                    Rule.GUARDS),
            of(
                    "address",
                    ProtectionPolicy.Address.class,
                    "a mapping such as { allow: [10.0.0.0/8] }",
                    AddressPolicyReader::read,
                    Rule.GUARDS),
            of(
                    "request-limits",
                    ProtectionPolicy.RequestLimits.class,
                    "a mapping such as { body: 1MiB }",
                    RequestLimitsReader::read,
                    Rule.GUARDS),
            of(
                    "hsts",
                    HttpsPolicy.Hsts.class,
                    "a mapping such as { max-age: 365d }",
                    HttpsPolicyReader::hsts,
                    Rule.ONCE_PER_ROUTE),
            of(
                    "https-redirect",
                    HttpsPolicy.Redirect.class,
                    "a mapping such as { port: 443 }, or {}",
                    HttpsPolicyReader::redirect,
                    Rule.GUARDS,
                    Rule.ONCE_PER_ROUTE),
            of(
                    "cors",
                    BrowserPolicy.Cors.class,
                    "a mapping such as { origins: [\"https://app.example.com\"] }",
                    CorsReader::read,
                    Rule.ONCE_PER_ROUTE),
            of(
                    "csrf",
                    BrowserPolicy.Csrf.class,
                    "a mapping such as { require: true }, or {}",
                    CsrfReader::read,
                    Rule.GUARDS),
            of(
                    "security-headers",
                    BrowserPolicy.SecurityHeaders.class,
                    "a mapping such as { frames: same-origin }, or {}",
                    SecurityHeadersReader::read,
                    Rule.ONCE_PER_ROUTE),
            new PolicyKind<>(
                    "websocket",
                    WebSocketPolicy.class,
                    WebSocketPolicyReader::read,
                    policy -> false,
                    (policy, route) -> {},
                    Set.of(Rule.GUARDS, Rule.ONCE_PER_ROUTE)),
            of(
                    "rewrite",
                    RewritePolicy.class,
                    "a mapping with request and response",
                    RewriteReader::read,
                    Rule.ONCE_PER_ROUTE,
                    Rule.NEEDS_UPSTREAM),
            of(
                    "compress",
                    CodingPolicy.Compress.class,
                    "a mapping, {} with the defaults",
                    CodingPolicyReader::compress,
                    Rule.ONCE_PER_ROUTE),
            of(
                    "decompress",
                    CodingPolicy.Decompress.class,
                    "a mapping, {} with the defaults",
                    CodingPolicyReader::decompress,
                    Rule.ONCE_PER_ROUTE));

    /** A class of its own, because providers use {@link PolicyKind} while they are loaded. */
    private static final class Registry {
        static volatile Registry current =
                new Registry(ServiceLoader.load(Provider.class, PolicyKind.class.getClassLoader()).stream()
                        .sorted(Comparator.comparing(provider -> provider.type().getName()))
                        .map(ServiceLoader.Provider::get)
                        .toList());

        final List<Provider> providers;
        final List<PolicyKind<?>> all;
        final Map<Class<?>, PolicyKind<?>> byType;

        Registry(List<Provider> providers) {
            this.providers = providers;
            all = Stream.concat(CORE.stream(), providers.stream().flatMap(provider -> provider.kinds().stream()))
                    .toList();
            Set<String> words = new HashSet<>(Set.of("name"));
            Map<Class<?>, PolicyKind<?>> types = new HashMap<>();
            for (PolicyKind<?> kind : all) {
                if (!words.add(kind.word) || types.put(kind.type, kind) != null) {
                    throw new IllegalArgumentException(
                            "the name or the class of the policy kind \"" + kind.word + "\" is in use");
                }
            }
            byType = Map.copyOf(types);
        }
    }

    public static List<PolicyKind<?>> all() {
        return Registry.current.all;
    }

    public static List<Provider> providers() {
        return Registry.current.providers;
    }

    /**
     * Adds the kinds of a plugin, before any configuration is read.
     *
     * @throws IllegalArgumentException if one of them exists
     */
    public static synchronized void register(Provider provider) {
        Registry.current = new Registry(
                Stream.concat(providers().stream(), Stream.of(provider)).toList());
    }

    /** @param example shown in the error if the value is not a mapping */
    public static <P extends Policy> PolicyKind<P> of(
            String word, Class<P> type, String example, BiFunction<String, MappingReader, P> reader, Rule... rules) {
        return new PolicyKind<>(
                word,
                type,
                (name, fields) -> fields.child(word, example).map(policy -> reader.apply(name, policy)),
                policy -> false,
                (policy, route) -> {},
                Set.of(rules));
    }

    public PolicyKind<P> needsConsumer(Predicate<P> when) {
        return new PolicyKind<>(word, type, reader, when, routeCheck, rules);
    }

    public PolicyKind<P> checkRoutes(BiConsumer<P, RouteCheck> check) {
        return new PolicyKind<>(word, type, reader, needsConsumer, check, rules);
    }

    void check(Policy policy, RouteCheck route) {
        routeCheck.accept(type.cast(policy), route);
    }

    static boolean callsGrpc(@Nullable Policy policy) {
        return policy != null && of(policy).has(Rule.CALLS_GRPC);
    }

    public static PolicyKind<?> of(Policy policy) {
        PolicyKind<?> kind = Registry.current.byType.get(policy.getClass());
        if (kind == null) {
            throw new IllegalArgumentException(policy.getClass() + " is not a registered kind of policy");
        }
        return kind;
    }

    public boolean has(Rule rule) {
        return rules.contains(rule);
    }

    /** @param policy of this kind */
    boolean identifiesBy(Policy policy) {
        return needsConsumer.test(type.cast(policy));
    }
}
