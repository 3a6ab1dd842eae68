package io.weir.config.parse;

import io.weir.config.model.ClosedRoute;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Upstream;
import io.weir.config.model.Use;
import io.weir.config.model.Uses;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A kind of policy, as the configuration sees it. Each comes from a {@link Provider}.
 *
 * @param word names it in the configuration
 * @param reader from the name and the fields of an item of {@code policies}; empty when it is of another kind
 * @param needsConsumer whether the route of such a policy must identify the consumer, even if its keys do not need that
 * @param routeCheck runs for each route that has such a policy
 * @param uses declares what a policy reads and writes; empty if the kind says nothing about that
 */
public record PolicyKind<P extends Policy>(
        String word,
        Class<P> type,
        BiFunction<String, MappingReader, Optional<P>> reader,
        Predicate<P> needsConsumer,
        BiConsumer<P, RouteCheck> routeCheck,
        Set<Rule> rules,
        Optional<BiConsumer<P, Uses>> uses) {

    public PolicyKind(
            String word,
            Class<P> type,
            BiFunction<String, MappingReader, Optional<P>> reader,
            Predicate<P> needsConsumer,
            BiConsumer<P, RouteCheck> routeCheck,
            Set<Rule> rules) {
        this(word, type, reader, needsConsumer, routeCheck, rules, Optional.empty());
    }

    /** Per-route constraints of a kind. */
    public enum Rule {
        /** Rejects requests: a route with it is stricter than one without it. */
        GUARDS,
        /** With {@link #GUARDS}: it judges the form or the number of requests. Any other guard is a condition in {@code weir access}. */
        ONLY_LIMITS,
        /** With {@link #ONLY_LIMITS}: it takes money, so no route may lead around it. */
        CHARGES,
        /** With {@link #GUARDS}: it runs after an adaptation, so that of the backend's version guards the adapted versions too. */
        FOLLOWS_ADAPTATION,

        ONCE_PER_ROUTE,
        /** Its word is a field of routes, in place of {@code to}, and no kind in {@code policies}. Its filter responds. */
        TARGET,
        /** Not allowed on routes where the gateway responds itself. */
        NEEDS_UPSTREAM,
        /** Cannot be combined with {@code grpc-web} or {@code transcode}. */
        NOT_WITH_GRPC,
        /** Calls the backend with gRPC, which needs HTTP/2. */
        CALLS_GRPC,
        /** Can change response bodies. Its {@code toString} becomes part of cache keys and entity tags. */
        CHANGES_BODIES,
        /** Responses depend on its settings in another way. Its {@code toString} becomes part of cache keys. */
        VARIES_RESPONSES,
        /** Provides the variables and keys of MCP to the other policies of its route. */
        READS_MCP,
        /** Allows what is otherwise denied, as CORS does: a route without it is stricter than one with it. */
        OPENS
    }

    /** Found with {@link ServiceLoader}. */
    public interface Provider {
        List<PolicyKind<?>> kinds();

        /** Valid uses of its kinds that are probably unintended, one line each. */
        default List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
            return List.of();
        }

        /** The routes that are not safe, by name. It is called for every text that is read, and must follow from that alone. */
        default Map<String, ClosedRoute> closedRoutes(GatewayConfig config) {
            return Map.of();
        }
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

        default Optional<Upstream> upstream(String name) {
            return Optional.empty();
        }

        void mistake(String message, String expected);
    }

    /** A class of its own, because providers use {@link PolicyKind} while they are loaded. */
    private static final class Registry {
        static volatile Registry current =
                new Registry(ServiceLoader.load(Provider.class, PolicyKind.class.getClassLoader()).stream()
                        .sorted(Comparator.comparing(provider -> rank(provider.type())))
                        .map(ServiceLoader.Provider::get)
                        .toList());

        final List<Provider> providers;
        final List<PolicyKind<?>> all;
        final Map<Boolean, List<PolicyKind<?>>> byTarget;
        final Map<Class<?>, PolicyKind<?>> byType;

        /** The node's own come first, in the order of their file. The order of jars is not defined, so the others go by name. */
        private static String rank(Class<?> provider) {
            return provider.getName().matches("io\\.weir\\.(node|policy)\\..*") ? "" : provider.getName();
        }

        Registry(List<Provider> providers) {
            this.providers = providers;
            all = providers.stream()
                    .flatMap(provider -> provider.kinds().stream())
                    .toList();
            byTarget = all.stream().collect(Collectors.partitioningBy(kind -> kind.has(Rule.TARGET)));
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

    static List<PolicyKind<?>> where(boolean target) {
        return Objects.requireNonNull(Registry.current.byTarget.get(target));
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
                _ -> false,
                (_, _) -> {},
                Set.of(rules));
    }

    /** States what the policy does, as {@link MappingReader#about} does for a field. */
    public PolicyKind<P> about(String meaning) {
        BiFunction<String, MappingReader, Optional<P>> described =
                (name, fields) -> reader.apply(name, fields.about(meaning));
        return new PolicyKind<>(word, type, described, needsConsumer, routeCheck, rules, uses);
    }

    public PolicyKind<P> needsConsumer(Predicate<P> when) {
        return new PolicyKind<>(word, type, reader, when, routeCheck, rules, uses);
    }

    public PolicyKind<P> checkRoutes(BiConsumer<P, RouteCheck> check) {
        return new PolicyKind<>(word, type, reader, needsConsumer, check, rules, uses);
    }

    /** Declares what its policies read and write. {@link Conflicts} rejects a route that writes a part after it was judged. */
    public PolicyKind<P> uses(BiConsumer<P, Uses> declaration) {
        return new PolicyKind<>(word, type, reader, needsConsumer, routeCheck, rules, Optional.of(declaration));
    }

    /** Declares that its policies write nothing into requests, and judge nothing that another policy could write. */
    public PolicyKind<P> usesNothing() {
        return uses((_, _) -> {});
    }

    /** @param policy of this kind */
    public List<Use> usesOf(Policy policy) {
        Uses declared = new Uses('"' + policy.name() + '"');
        uses.ifPresent(declaration -> declaration.accept(type.cast(policy), declared));
        return declared.list();
    }

    void check(Policy policy, RouteCheck route) {
        routeCheck.accept(type.cast(policy), route);
    }

    static boolean callsGrpc(Policy policy) {
        return of(policy).has(Rule.CALLS_GRPC);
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
        return policy.requestKeys().stream().anyMatch(RequestKey::requiresConsumer)
                || needsConsumer.test(type.cast(policy));
    }
}
