package io.weir.node.bans;

import io.weir.config.change.AffectedRoutes;
import io.weir.config.model.GatewayConfig;
import io.weir.node.bans.decide.Ban;
import io.weir.node.bans.decide.BanKey;
import io.weir.node.bans.decide.BanTable;
import io.weir.node.bans.decide.BanTerms;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.RecordTexts;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bans of a node. A {@link StrikeSender} takes each strike to two core nodes, whose {@link BanWriter} adds up those of all nodes and
 * writes a ban to the log. Every node follows the log in a {@link BanTable}, which is all that a request reads. Thread-safe, never blocks.
 */
final class Bans {
    private static final Logger LOG = LoggerFactory.getLogger(Bans.class);
    private static final NodeCalls.Topic<Routes, Boolean> FORGET =
            new NodeCalls.Topic<>("forget-strikes", Routes.class, Boolean.class);
    private static final Duration FORGET_TIMEOUT = Duration.ofSeconds(2);

    record Routes(List<String> names) {}

    private final NodeCalls calls;
    private final BanStore store;
    private final InstantSource clock;
    private final BanTable table = new BanTable(new SecureRandom().nextLong());

    /** As the log has them, for conditions. A later release may have written more fields than this one reads. */
    private final Map<String, String> texts = new ConcurrentHashMap<>();

    private final StrikeSender sender;
    private final BanWriter writer;

    /** @param thread runs one task at a time, in the order in which they are due */
    Bans(BanStore store, NodeCalls calls, OnDemandTask.Scheduler thread, InstantSource clock) {
        this.store = store;
        this.calls = calls;
        this.clock = clock;
        sender = new StrikeSender(calls, thread, clock);
        writer = new BanWriter(store, table, id -> texts.getOrDefault(id, ""), thread, clock);
        calls.serve(StrikeSender.TOPIC, writer::count);
        calls.serve(FORGET, routes -> writer.forgetRoutes(own -> AffectedRoutes.includeAny(routes.names, own)));
    }

    /** The listener of the log. */
    void changed(Map<String, String> changes) {
        changes.forEach((id, text) -> {
            table.set(id, text.isEmpty() ? null : read(text));
            texts.compute(id, (_, _) -> text.isEmpty() ? null : text);
        });
        writer.onChanged(Set.copyOf(changes.keySet()));
    }

    boolean hasEnded(String text) {
        Ban ban = read(text);
        return ban == null || !ban.holdsAt(clock.millis());
    }

    private static @Nullable Ban read(String text) {
        try {
            return RecordTexts.decode(text, Ban.class);
        } catch (UncheckedIOException e) {
            LOG.error("a stored ban cannot be read, and is ignored: {}", e.getMessage());
            return null;
        }
    }

    /** The ids of the entries that are no longer needed. */
    List<String> forgotten(Instant now) {
        return table.all()
                .filter(ban -> ban.forgetAt() <= now.toEpochMilli())
                .map(ban -> ban.key().id())
                .toList();
    }

    void strike(BanKey key, BanTerms terms, String cause, List<String> routes) {
        sender.add(key, terms, cause, routes);
    }

    /** Makes all nodes forget the strikes from these {@link AffectedRoutes} that have not led to a ban yet. Never fails. */
    CompletionStage<?> forgetStrikes(List<String> routes) {
        return calls.callAll(FORGET, new Routes(routes), FORGET_TIMEOUT);
    }

    /** Those that hold now. */
    Stream<Ban> of(BanPolicy policy) {
        return unexpired().filter(policy::has);
    }

    /** Also those whose policy is gone. */
    Stream<Ban> unexpired() {
        long now = now();
        return table.all().filter(ban -> ban.holdsAt(now));
    }

    BanTable table() {
        return table;
    }

    BanStore store() {
        return store;
    }

    long now() {
        return clock.millis();
    }

    static String time(long millis) {
        return Instant.ofEpochSecond(millis / 1_000).toString();
    }

    Optional<String> warning() {
        return writer.warning();
    }

    void registerMetrics(Metrics metrics, Supplier<GatewayConfig> config) {
        metrics.gauges(
                "weir.bans",
                "Bans that hold now, also in shadow mode",
                "policy",
                () -> BanPolicy.in(config.get()).collect(Collectors.toMap(BanPolicy::name, policy ->
                        (double) of(policy).count())));
        metrics.counter("weir.bans.started", "Bans that this node has written", writer::started);
        metrics.counter("weir.bans.postponed", "Bans that were due and could not be written", writer::postponed);
        metrics.counter("weir.bans.lost.strikes", "Counted responses that did not reach a counting node", sender::lost);
    }
}
