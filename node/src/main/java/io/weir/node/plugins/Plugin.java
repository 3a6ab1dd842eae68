package io.weir.node.plugins;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.state.CoreContext;
import io.weir.node.state.CoreModule;
import io.weir.node.support.LogThrottle;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The modules of one jar. Stands between them and the node, to measure them and to keep their exceptions from spreading. */
final class Plugin implements PolicyModule {
    private static final Logger LOG = LoggerFactory.getLogger(Plugin.class);
    private static final Problem FAILED = Problem.of(500, "plugin-failed", "A plugin has failed");

    final LongAdder calls = new LongAdder();
    final LongAdder nanos = new LongAdder();
    final LongAdder failures = new LongAdder();
    private final LogThrottle log = new LogThrottle();
    private final String name;
    private final String hash;
    private final List<PolicyModule> modules;
    private final List<PolicyKind<?>> kinds;

    Plugin(String name, byte[] jar, List<PolicyModule> modules) {
        this.name = name;
        this.hash = Sha256.hex(jar);
        this.modules = modules;
        kinds = modules.stream()
                .flatMap(module -> module.kinds().stream())
                .<PolicyKind<?>>map(this::guarded)
                .toList();
    }

    String name() {
        return name;
    }

    String role() {
        return "plugin:" + hash;
    }

    @Override
    public String toString() {
        return name + " (" + kinds.stream().map(PolicyKind::word).collect(Collectors.joining(", ")) + "; SHA-256 "
                + hash.substring(0, 12) + ")";
    }

    Optional<String> mismatch(GatewayConfig document, Map<String, Set<String>> rolesByMember) {
        List<String> others = rolesByMember.entrySet().stream()
                .filter(member -> !member.getValue().contains(role()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        return others.isEmpty() || !isUsed(document)
                ? Optional.empty()
                : Optional.of("the plugin " + this + " is missing or different on " + String.join(", ", others)
                        + " (expected the same jar on all nodes)");
    }

    private boolean isUsed(GatewayConfig document) {
        return document.policies().stream()
                .anyMatch(policy -> kinds.stream().anyMatch(kind -> kind.type().isInstance(policy)));
    }

    @Override
    public List<PolicyKind<?>> kinds() {
        return kinds;
    }

    private <P extends Policy> PolicyKind<P> guarded(PolicyKind<P> kind) {
        BiFunction<String, MappingReader, Optional<P>> reader = (policy, fields) -> {
            try {
                return kind.reader().apply(policy, fields);
            } catch (RuntimeException | LinkageError e) {
                fields.mistake(kind.word(), failure(e), "settings that the plugin can read");
                return Optional.empty();
            }
        };
        return new PolicyKind<>(
                kind.word(), kind.type(), reader, kind.needsConsumer(), kind.routeCheck(), kind.rules());
    }

    private String failure(Throwable cause) {
        return "the plugin " + name + " has failed with " + cause;
    }

    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        List<ConfigChecker.Findings> all = modules.stream()
                .map(module -> module.checkFiles(configuration, files))
                .toList();
        return new ConfigChecker.Findings(
                all.stream().flatMap(found -> found.mistakes().stream()).toList(),
                all.stream().flatMap(found -> found.warnings().stream()).toList());
    }

    /** A plugin that no policy names is not asked: nodes are only compared for those in use. */
    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        if (isUsed(gateway.configuration())) {
            LoopWatch watch = ((CoreModule.CoreGateway) gateway).service(LoopWatch.class);
            staging(() -> {
                modules.forEach(module -> module.addFilters(new MeasuredFilters(filters, watch), gateway));
                return filters;
            });
        }
    }

    private <T> T staging(Supplier<T> call) {
        try {
            return Objects.requireNonNull(call.get(), "no filter");
        } catch (StagingException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            throw new StagingException(failure(e));
        }
    }

    private final class MeasuredFilters implements Filters {
        private final Filters filters;
        private final LoopWatch watch;

        MeasuredFilters(Filters filters, LoopWatch watch) {
            this.watch = watch;
            this.filters = filters;
        }

        @Override
        public <P extends Policy> void perPolicy(Stage stage, Class<P> type, Function<P, Filter> factory) {
            filters.perPolicy(stage, type, policy -> new Measured(watch, staging(() -> factory.apply(policy))));
        }

        @Override
        public <P extends Policy> void perRoute(Stage stage, Class<P> type, BiFunction<P, RouteRules, Filter> factory) {
            filters.perRoute(
                    stage, type, (policy, route) -> new Measured(watch, staging(() -> factory.apply(policy, route))));
        }

        @Override
        public void anyRoute(Stage stage, Function<RouteRules, Optional<Filter>> factory) {
            filters.anyRoute(
                    stage, route -> staging(() -> factory.apply(route)).map(filter -> new Measured(watch, filter)));
        }
    }

    private final class Measured implements Filter, CoreContext.PluginCall {
        private final Filter filter;
        private final LoopWatch watch;

        Measured(LoopWatch watch, Filter filter) {
            this.watch = watch;
            this.filter = filter;
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            long start = System.nanoTime();
            watch.onCall(exchange.loop(), start);
            CoreContext.of(exchange).enterPlugin(this);
            Outcome outcome = null;
            try {
                outcome = Objects.requireNonNull(filter.onRequest(exchange), "no outcome");
                return outcome;
            } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
                return failed(exchange, e);
            } finally {
                if (outcome != Outcome.WAIT) {
                    CoreContext.of(exchange).enterPlugin(null);
                }
                calls.increment();
                nanos.add(System.nanoTime() - start);
            }
        }

        @Override
        public Outcome explain(FilterContext exchange, Consumer<String> note) {
            note.accept("plugin " + name);
            try {
                return filter.explain(exchange, own -> note.accept("plugin " + name + ": " + own));
            } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
                note.accept(failure(e));
                return exchange.deny(FAILED);
            }
        }

        @Override
        public String phase() {
            return filter.phase();
        }

        @Override
        public void timedOut(FilterContext exchange) {
            failures.increment();
            if (log.tryAcquire()) {
                LOG.error(
                        "the plugin {} has not resumed a request of the route {} in time",
                        name,
                        exchange.route().name());
            }
        }

        @Override
        public Outcome failed(FilterContext exchange, Throwable cause) {
            failures.increment();
            if (log.tryAcquire()) {
                LOG.error(
                        "the plugin {} has failed on the route {}",
                        name,
                        exchange.route().name(),
                        cause);
            }
            return exchange.deny(FAILED);
        }
    }
}
