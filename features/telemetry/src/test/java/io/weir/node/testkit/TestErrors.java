package io.weir.node.testkit;

import io.weir.config.model.Alert;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.node.alerts.AlertSender;
import io.weir.node.alerts.AlertSignals;
import io.weir.node.alerts.ClusterAlerts;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.NodeCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Error groups and alerts for tests. */
public final class TestErrors {
    public static final ClusterErrors IDLE = open(
            Path.of(
                    "target",
                    "idle-errors",
                    Long.toString(ProcessHandle.current().pid())),
            new LocalCalls("node-1"),
            InstantSource.system(),
            () -> 1);
    public static final ClusterAlerts NO_ALERTS = new ClusterAlerts(
            new MemoryEntries().on(new LocalCalls("node-1")),
            new LocalCalls("node-1"),
            () -> new ClusterAlerts.Rules(1, true, List.of()),
            _ -> new AlertSignals.Reading(false, ""),
            new AlertSender(new OutboundCalls(new TestClock()), _ -> new byte[0], Optional.empty(), new TestClock()),
            InstantSource.system());

    private TestErrors() {}

    public static ClusterErrors open(Path folder, NodeCalls calls, InstantSource clock, LongSupplier revision) {
        return open(folder, calls, new MemoryEntries(), clock, revision);
    }

    public static ClusterErrors open(
            Path folder, NodeCalls calls, MemoryEntries notes, InstantSource clock, LongSupplier revision) {
        try {
            return new ClusterErrors(folder, calls, notes.on(calls), clock, revision);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The rule "high" in a configuration with the route "orders", the upstream "backend" and the limit "tight". */
    public static ParseResult parse(String when, String to) {
        return ConfigReader.read("""
                weir: 1
                alerts: [{ name: high, when: "%s", to: %s }]
                listeners: [{ name: public, address: "127.0.0.1:8080" }]
                upstreams: [{ name: backend, endpoints: ["127.0.0.1:9001"] }]
                policies: [{ name: tight, rate-limit: { key: address, rate: 1/s } }]
                routes: [{ name: orders, match: { path: /** }, to: backend }]
                """.formatted(when, to), "weir.yaml");
    }

    public static Alert rule(String when, String to) {
        return parse(when, to).orThrow().alerts().getFirst();
    }
}
