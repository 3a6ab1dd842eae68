package io.weir.policy.api.testkit;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.PolicyKind;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import io.weir.protocol.http.HeaderName;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Runs one policy of a module without a gateway: its reader, its factories and its filters. */
public final class PolicyTester {
    private final Map<Stage, List<Filter>> filters = new TreeMap<>();

    /**
     * @param policy in YAML's flow style, such as {@code tenant: { domain: example.com }}
     * @throws IllegalArgumentException with the mistakes that {@code weir check} would print
     */
    public PolicyTester(PolicyModule module, String policy) {
        if (PolicyKind.providers().stream().noneMatch(module.getClass()::isInstance)) {
            PolicyKind.register(module);
        }
        ParseResult read = ConfigReader.read("""
                weir: 1
                policies: [{ name: tested, %s }]
                upstreams: [{ name: backend, endpoints: ["127.0.0.1:1"] }]
                routes: [{ name: all, policies: [tested], to: backend }]
                """.formatted(policy), "test.yaml");
        GatewayConfig configuration = read.document()
                .orElseThrow(() -> new IllegalArgumentException(read.mistakes().toString()));
        Setup setup = new Setup(configuration);
        module.addFilters(setup, setup);
    }

    /** Runs the filters for a request without a body. Headers are written as {@code Name: value}. */
    public TestExchange request(String method, String target, String... headers) {
        TestExchange exchange = new TestExchange(method, target, List.of(headers));
        filters.values().stream().flatMap(List::stream).forEachOrdered(exchange::run);
        return exchange;
    }

    private final class Setup implements PolicyModule.Filters, PolicyModule.Gateway {
        private final GatewayConfig configuration;
        private final RouteRules route;
        private final ClusterState state = new LocalState(InstantSource.system());

        Setup(GatewayConfig configuration) {
            this.configuration = configuration;
            route = RouteRules.of(configuration.routes().getFirst(), configuration.policies());
        }

        @Override
        public <P extends Policy> void perPolicy(Stage stage, Class<P> type, Function<P, Filter> factory) {
            perRoute(stage, type, (policy, _) -> factory.apply(policy));
        }

        @Override
        public <P extends Policy> void perRoute(Stage stage, Class<P> type, BiFunction<P, RouteRules, Filter> factory) {
            anyRoute(
                    stage,
                    rules -> configuration.policies().stream()
                            .filter(type::isInstance)
                            .findFirst()
                            .map(policy -> factory.apply(type.cast(policy), rules)));
        }

        @Override
        public void anyRoute(Stage stage, Function<RouteRules, Optional<Filter>> factory) {
            factory.apply(route).ifPresent(filters.computeIfAbsent(stage, _ -> new ArrayList<>())::add);
        }

        @Override
        public GatewayConfig configuration() {
            return configuration;
        }

        @Override
        public ConfigFiles files() {
            return new ConfigFiles(Path.of(""));
        }

        @Override
        public BoundedWork workers(int maxWaiting) {
            return new BoundedWork(Runnable::run, 1, maxWaiting);
        }

        @Override
        public ClusterState clusterState(Policy policy) {
            return state;
        }

        @Override
        public Caches caches() {
            return Caches.NONE;
        }

        @Override
        public HeaderName[] identityHeaders() {
            return new HeaderName[0];
        }
    }
}
