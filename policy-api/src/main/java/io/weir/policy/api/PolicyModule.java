package io.weir.policy.api;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.PolicyKind;
import io.weir.protocol.http.HeaderName;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Registers kinds of policies: their names, readers and rules in {@link #kinds}, their filters in {@link #addFilters}. The node
 * finds a module by its line in {@code META-INF/services/io.weir.config.parse.PolicyKind$Provider}.
 */
public interface PolicyModule extends PolicyKind.Provider {
    static List<PolicyModule> all() {
        return PolicyKind.providers().stream().map(PolicyModule.class::cast).toList();
    }

    /** Called for each configuration that is compiled. Factories may block, and may throw {@link StagingException}. */
    void addFilters(Filters filters, Gateway gateway);

    /** For {@code weir check}: examines the files that a valid configuration refers to. */
    default ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        return new ConfigChecker.Findings(List.of(), List.of());
    }

    /** Called when a node starts. Only the module that caches responses returns something. */
    default Optional<Caches> openCaches(Path dataDir) {
        return Optional.empty();
    }

    /** The same, with the node's wall clock. */
    default Optional<Caches> openCaches(Path dataDir, InstantSource clock) {
        return openCaches(dataDir);
    }

    /** Takes the filter factories. Filters of one stage run in the order in which they were added, the node's own first. */
    interface Filters {
        /** One filter for each policy of the type, shared by all routes that have the policy. */
        <P extends Policy> void perPolicy(Stage stage, Class<P> type, Function<P, Filter> factory);

        /** One filter for each policy of the type on each route. */
        <P extends Policy> void perRoute(Stage stage, Class<P> type, BiFunction<P, RouteRules, Filter> factory);

        /** Asked for every route, whatever policies it has. */
        void anyRoute(Stage stage, Function<RouteRules, Optional<Filter>> factory);
    }

    /** The services of the gateway. */
    interface Gateway {
        GatewayConfig configuration();

        ConfigFiles files();

        /**
         * Keeps what is expensive to compile, so that other revisions with the same content reuse it. A {@link StagingException} is kept
         * too.
         *
         * @param name for readiness and the log, such as {@code file:api.json}
         * @param content all that the result depends on, as values that {@code equals} compares. A file is given by the hash of its bytes
         * @param compile reads nothing else. Its result is thread-safe, and refers to no service of the gateway
         */
        default <T> T compiled(String name, Class<T> type, List<?> content, Supplier<T> compile) {
            return compile.get();
        }

        /**
         * Reports that a policy cannot keep its promise, for a reason that only its files show. A change that gives it to a route is
         * rejected. In a stored revision, its routes respond with 503, and {@code weir status} shows both texts. Call it in every
         * compilation, so outside of {@link #compiled}, and still return a filter.
         *
         * @param remedy what the configuration needs, worded to follow "expected"
         */
        default void closeRoutes(Policy policy, String reason, String remedy) {
            throw new StagingException(reason + " (expected " + remedy + ")");
        }

        /** Long work calls this between its steps. It throws if the revision is no longer wanted. */
        default void checkCancelled() {}

        /** The node's wall clock. Use it in place of the system's, so that tests can set the date. */
        default InstantSource clock() {
            return InstantSource.system();
        }

        /** A new queue for work on the bodies of requests. The node's budget for bodies bounds the memory of those that wait. */
        default BoundedWork bodyWorkers() {
            return workers(1_000);
        }

        /** A new queue for work that takes too long for an event loop. */
        BoundedWork workers(int maxWaiting);

        /** What all nodes share for this policy. It outlives revisions and restarts. */
        ClusterState clusterState(Policy policy);

        /** The result of {@link #openCaches(Path)}. */
        Caches caches();

        /** The headers in which backends get the client's identity. */
        HeaderName[] identityHeaders();

        /** These, and those that only the policies of one route set. */
        default HeaderName[] identityHeaders(RouteRules route) {
            return identityHeaders();
        }
    }
}
