package io.weir.node.configuration;

import io.weir.config.change.AffectedRoutes;
import io.weir.config.change.ErrorRate;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.config.parse.Parts.Pending;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.state.NodeCalls;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.UsageReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls a pending change back at its deadline, or when its routes fail. Runs on every node. The live revision has all that this needs,
 * and confirmation and rollback both replace that revision, so only one of them succeeds. One thread at a time.
 */
final class AutomaticRollback {
    static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(AutomaticRollback.class);
    private static final Duration SAMPLE = Duration.ofSeconds(2);
    private static final Duration BASELINE = Duration.ofMinutes(2);
    private static final ClusterUsage.Selection BY_ROUTE =
            ClusterUsage.Selection.of(Map.of(), ClusterUsage.Dimension.ROUTE);
    private static final int MAX_SAMPLES = 150;
    private static final long RETRY_MILLIS = 2_000;

    private final ConfigService config;
    private final ClusterUsage usage;
    private final NodeCalls calls;
    private final InstantSource clock;
    private final Rollbacks rollbacks;
    /** Newest first. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private Optional<Pending> watched = Optional.empty();
    private @Nullable CompletableFuture<Sample> sampling;
    /** The backends' 4xx before the change. */
    private @Nullable CompletableFuture<Sample> baseline;
    /** Why the watched change has to be rolled back; empty while it may stay. */
    private String reason = "";

    private String loggedFailure = "";
    private long notBeforeMillis;

    private record Sample(ErrorRate failed, ErrorRate rejected) {
        static final Sample NONE = new Sample(ErrorRate.NONE, ErrorRate.NONE);

        static CompletableFuture<Sample> of(CompletionStage<UsageReport> byRoute, List<String> routes) {
            return byRoute.thenApply(report ->
                            new Sample(ErrorRate.of(report, routes), ErrorRate.ofBackendRejections(report, routes)))
                    .exceptionally(_ -> NONE)
                    .toCompletableFuture();
        }

        Sample plus(Sample other) {
            return new Sample(failed.plus(other.failed), rejected.plus(other.rejected));
        }
    }

    AutomaticRollback(
            ConfigService config, ClusterUsage usage, NodeCalls calls, InstantSource clock, Rollbacks rollbacks) {
        this.rollbacks = rollbacks;
        this.config = config;
        this.usage = usage;
        this.calls = calls;
        this.clock = clock;
    }

    /** Blocks during a rollback. Returns false if there is nothing to do until the next revision. */
    boolean poll() {
        if (clock.millis() < notBeforeMillis) {
            return true;
        }
        try {
            Optional<Pending> pending =
                    Parts.pendingOf(config.newest().configuration().text());
            if (!pending.equals(watched)) {
                watched = pending;
                samples.clear();
                sampling = null;
                baseline = null;
                reason = "";
                loggedFailure = "";
            }
            if (pending.isPresent() && reason.isEmpty()) {
                reason = clock.millis() >= pending.get().deadlineMillis()
                        ? "it was not confirmed in time"
                        : checkErrors(pending.get());
            }
            if (pending.isPresent() && !reason.isEmpty()) {
                rollBack(pending.get());
            }
            if (config.live().revision() == 0) {
                notBeforeMillis = clock.millis() + RETRY_MILLIS; // each poll reads the disk now
                return true;
            }
            return pending.isPresent();
        } catch (RuntimeException e) {
            failed(String.valueOf(e.getMessage()));
            return true;
        }
    }

    /** A sample covers all nodes, so only the first core node takes them. */
    private String checkErrors(Pending pending) {
        if (pending.routes().isEmpty() || calls.cores().indexOf(calls.self()) != 0) {
            return "";
        }
        if (sampling != null) {
            if (!sampling.isDone()) {
                return "";
            }
            samples.addFirst(sampling.join());
            if (samples.size() > MAX_SAMPLES) {
                samples.removeLast();
            }
        }
        if (baseline == null) {
            Instant since = Instant.ofEpochMilli(pending.sinceMillis());
            baseline = Sample.of(
                    usage.stored(
                            new ClusterUsage.Query(since.minus(BASELINE), since, BY_ROUTE, Optional.empty(), false)),
                    pending.routes());
        }
        sampling = Sample.of(usage.watch(BY_ROUTE, SAMPLE), pending.routes());
        Sample before =
                new Sample(new ErrorRate(pending.requests(), pending.errors()), baseline.getNow(Sample.NONE).rejected);
        Sample recent = Sample.NONE;
        for (Sample sample : samples) {
            recent = recent.plus(sample);
            if (recent.failed.isClearlyAbove(before.failed)) {
                return recent.failed + " requests failed or lost their route, and " + before.failed
                        + " before the change";
            }
            if (recent.rejected.isFarAbove(before.rejected)) {
                return recent.rejected + " requests got 4xx from a backend, and " + before.rejected
                        + " before the change";
            }
        }
        return "";
    }

    private void rollBack(Pending pending) {
        String message =
                "the change by " + pending.by() + " after revision " + pending.base() + " was rolled back: " + reason;
        Outcome outcome = propose(message, true);
        if (outcome instanceof Outcome.Stale) {
            outcome = propose(message, false);
        }
        if (outcome instanceof Outcome.Refused refused) {
            failed(refused.node() + ": " + refused.reason());
        } else if (outcome instanceof Outcome.Unavailable unavailable) {
            failed(unavailable.reason());
        }
    }

    /** If the change is no longer pending, this proposes what is live, which only ends this node's turn. */
    private Outcome propose(String message, boolean retries) {
        Live live = config.newest();
        Configuration next = live.configuration();
        boolean pending = Parts.pendingOf(next.text()).equals(watched);
        if (pending) {
            String text = new NewestLists(next, next.parts().rolledBack(), config.bundles())
                    .kept()
                    .stored();
            next = new Configuration(text, config.read(text, Parts.MAIN).orThrow());
        }
        Outcome outcome = config.put(
                        next,
                        OptionalLong.of(live.revision()),
                        false,
                        ConfigService.Origin.ofRollback(ConfigService.Origin.AUTOMATIC_ROLLBACK, message, retries))
                .toCompletableFuture()
                .join();
        if (pending && outcome instanceof Outcome.Accepted) {
            LOG.warn("{}", message);
            Pending undone = watched.orElseThrow();
            rollbacks
                    .announce(new Rollbacks.Rollback(
                            undone.sinceMillis(),
                            AffectedRoutes.withCallers(live.document(), next.document()),
                            !undone.ofAllParts()))
                    .thenAccept(notes -> notes.forEach(note -> LOG.warn("{}", note)));
        }
        return outcome;
    }

    private void failed(String failure) {
        notBeforeMillis = clock.millis() + RETRY_MILLIS;
        if (!failure.equals(loggedFailure)) {
            loggedFailure = failure;
            LOG.error("The pending change cannot be rolled back now; retrying: {}", failure);
        }
    }
}
