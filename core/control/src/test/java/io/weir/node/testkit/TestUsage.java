package io.weir.node.testkit;

import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.RoutePlan;
import io.weir.node.telemetry.SampleExchange;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.SpendReports;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.admin.Money;
import io.weir.protocol.admin.SpendReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Ended requests for the usage counters. */
public final class TestUsage {
    private static final Map<String, RoutePlan> ROUTES = new ConcurrentHashMap<>();

    private TestUsage() {}

    /** Shared by the tests that count nothing. */
    public static ClusterUsage idle() {
        return Idle.USAGE;
    }

    private static final class Idle {
        static final ClusterUsage USAGE = open(
                Path.of(
                        "target",
                        "idle-usage",
                        Long.toString(ProcessHandle.current().pid())),
                new LocalCalls("node-1"),
                InstantSource.system());
    }

    public static ClusterUsage open(Path folder, NodeCalls calls, InstantSource clock) {
        try {
            return new ClusterUsage(folder, 1L << 30, calls, clock, Optional.empty(), ConsumerKeys.NONE, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param route {@code API/VERSION} for a version of an API */
    public static ExchangeRecord request(String route, String consumer, int status, long millis) {
        ExchangeRecord exchange = new ExchangeRecord();
        exchange.route = ROUTES.computeIfAbsent(
                route,
                name -> name.contains("/")
                        ? SampleExchange.version(0, name.split("/", 2)[0], name.split("/", 2)[1])
                        : SampleExchange.route(0, name));
        exchange.consumer = consumer.isEmpty() ? null : ConsumerPlan.declared(consumer, Set.of(), "");
        exchange.status = status;
        exchange.startNanos = 1;
        exchange.endNanos = 1 + millis * 1_000_000;
        exchange.bytesIn = 10;
        exchange.bytesOut = 100;
        return exchange;
    }

    public static final SpendReports NO_SPENDING = new SpendReports() {
        private final SpendReport.Row none = new SpendReport.Row("", "", 0, 0, 0, 0, Money.text(0), 0);

        @Override
        public CompletionStage<SpendReport> report(Query query) {
            return CompletableFuture.completedFuture(new SpendReport(
                    query.from().toString(), query.to().toString(), none, List.of(), 0, List.of(), "", List.of()));
        }

        @Override
        public CompletionStage<SpendReport.Row> since(Instant start, String consumer, String model) {
            return CompletableFuture.completedFuture(none);
        }
    };
}
