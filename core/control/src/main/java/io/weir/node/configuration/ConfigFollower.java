package io.weir.node.configuration;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.configuration.RevisionStaging.StagedRevision;
import io.weir.node.log.Change;
import io.weir.node.log.Position;
import io.weir.node.state.Compilation;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.Occasion;
import io.weir.node.support.Failures;
import io.weir.node.support.OnDemandTask;
import io.weir.policy.api.StagingException;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the revision that the log has, and stages the candidates of proposers. It never decides on one. Its steps run one after the
 * other, and only they use the mutable fields that are not volatile.
 */
final class ConfigFollower {
    static final NodeCalls.Topic<Stage, Verdict> STAGE =
            new NodeCalls.Topic<>("config-stage", Stage.class, Verdict.class);
    /** The reply names what the node is compiling for the change; it is empty if there is nothing. */
    static final NodeCalls.Topic<Prolong, String> PROLONG =
            new NodeCalls.Topic<>("config-prolong", Prolong.class, String.class);

    static final NodeCalls.Topic<ConfigMark, Boolean> DISCARD =
            new NodeCalls.Topic<>("config-discard", ConfigMark.class, Boolean.class);
    static final NodeCalls.Topic<Confirm, Boolean> CONFIRM =
            new NodeCalls.Topic<>("config-confirm", Confirm.class, Boolean.class);
    static final NodeCalls.Topic<Boolean, Long> LIVE = new NodeCalls.Topic<>("config-live", Boolean.class, Long.class);
    static final NodeCalls.Topic<Slice, String> TEXT = new NodeCalls.Topic<>("config-text", Slice.class, String.class);

    private static final Logger LOG = LoggerFactory.getLogger(ConfigFollower.class);
    /** A decision that is on its way arrives by then. */
    private static final Duration CANDIDATE_GRACE = Duration.ofSeconds(2);

    private static final Duration RETRY_INITIAL = Duration.ofMillis(300);
    private static final int MAX_REASON = 8_000;

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final NodeCalls calls;
    private final RevisionStaging staging;
    private final LiveConfigState liveState;
    private final Executor blocking;
    private final OnDemandTask.Scheduler scheduler;
    private final OnDemandTask retries;
    private final Backoff backoff = new Backoff();
    private final Map<ConfigMark, Offer> offers = new ConcurrentHashMap<>();
    private volatile LoggedRevision logged = LoggedRevision.NONE;
    private volatile Runnable proposeInitial = () -> {};
    private volatile boolean following;
    private CompletableFuture<?> lastStep = CompletableFuture.completedFuture(null);
    private Optional<StagedRevision> candidate = Optional.empty();
    private ConfigMark attempted = ConfigMark.NONE;
    private ConfigMark stored;
    private boolean hasActivated;

    /**
     * @param base a position of the log that includes the parent of the revision
     * @param change from the text of the parent, if that changes in one place
     * @param changes the same for several places. Both are null if they are large, and the text has to be fetched from the proposer
     * @param restores see {@link Occasion#ROLLBACK}
     * @param urgent whether the node stops compiling the revision that this one replaces
     */
    record Stage(
            ConfigMark mark,
            Position base,
            String proposer,
            @Nullable Change change,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<Change> changes,

            int length,
            long millis,
            boolean restores,
            boolean urgent) {}

    /** The proposer is still waiting for a node, and decides within this time unless it calls again. */
    record Prolong(ConfigMark mark, long millis) {}

    /** @param rejected the node cannot use the revision; otherwise a reason only says why it has not staged it */
    record Verdict(boolean rejected, String reason) {
        static final Verdict STAGED = new Verdict(false, "");
    }

    record Confirm(long revision, Position position, long millis) {}

    /** Asks for a proposed text from a character on. The reply has a part of it. */
    record Slice(String hash, int from) {}

    /** @param stored the live revision on this node's disk */
    ConfigFollower(
            ActorSystem<?> system,
            NodeCalls calls,
            RevisionStaging staging,
            LiveConfigState liveState,
            ConfigMark stored) {
        this.system = system;
        this.log = ClusterLog.get(system);
        this.calls = calls;
        this.staging = staging;
        this.liveState = liveState;
        this.stored = stored;
        blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        scheduler = Periodic.scheduler(system);
        retries = Periodic.onDemand(system, "configuration-retry", RETRY_INITIAL, () -> {
            follow();
            return false;
        });
    }

    /** @param initial runs for as long as the cluster has no configuration, and this node has one to propose */
    void start(Runnable initial) {
        proposeInitial = initial;
        log.subscribe(LoggedRevision.SET, texts -> {
            logged = logged.after(texts);
            follow();
        });
        calls.serve(
                LIVE, _ -> CompletableFuture.completedFuture(liveState.live().revision()));
        calls.serve(DISCARD, this::withdraw);
        calls.serve(PROLONG, request -> CompletableFuture.completedFuture(prolong(request)));
        calls.serve(CONFIRM, this::confirm);
        calls.serve(STAGE, this::stage);
        log.whenCaughtUp().thenRun(this::catchUp);
    }

    /** A proposer may have found that this node did not serve its calls yet. Until now the log may also replay old revisions. */
    private void catchUp() {
        log.catchUp(ClusterLog.TIMEOUT).whenComplete((_, failure) -> {
            if (failure == null || Members.of(system).isCutOffRegion()) {
                following = true;
                follow();
            } else {
                scheduler.schedule(this::catchUp, RETRY_INITIAL);
            }
        });
    }

    /** Writes the live revision to the disk again, after damage. */
    CompletionStage<?> storeAgain() {
        return step(() -> {
            stored = ConfigMark.NONE;
            return following ? activate() : CompletableFuture.<Void>completedFuture(null);
        });
    }

    LoggedRevision logged() {
        return logged;
    }

    /** Whether this node runs the revision that its copy of the log has. */
    boolean isCurrent() {
        ConfigMark mark = logged.mark();
        ConfigService.Live live = liveState.live();
        return mark.number() == 0
                || live.revision() == mark.number() && live.hash().equals(mark.hash());
    }

    private synchronized <T> CompletableFuture<T> step(Supplier<? extends CompletionStage<T>> work) {
        CompletableFuture<T> done = lastStep.handle((_, _) -> null).thenComposeAsync(_ -> work.get(), blocking);
        lastStep = done;
        return done;
    }

    private void follow() {
        if (following) {
            step(this::activate);
        }
    }

    private CompletionStage<Void> activate() {
        ConfigMark earliest = logged.mark();
        log.gate().choosesAtLeast(earliest.number(), earliest.hash());
        LoggedRevision next = logged;
        if (!next.mark().same(attempted)) {
            attempted = next.mark();
            backoff.reset();
        }
        if (next.mark().number() == 0) {
            liveState.caughtUp();
            if (!liveState.ready()) {
                proposeInitial.run();
                retries.wake();
            }
            return CompletableFuture.completedFuture(null);
        }
        if (!backoff.isDue(log.clock().nanos())) {
            retries.wakeAfter(Backoff.FIRST);
            return CompletableFuture.completedFuture(null);
        }
        ConfigService.Live live = liveState.live();
        boolean runs = live.revision() == next.mark().number()
                && live.hash().equals(next.mark().hash());
        if (runs) {
            store(next);
            return CompletableFuture.completedFuture(null);
        }
        if (!holds(next.mark()) && isAboutToBeRolledBack(next.mark())) {
            retries.wakeAfter(Backoff.FIRST);
            return CompletableFuture.completedFuture(null);
        }
        Compilation compilation = new Compilation();
        return staged(next, compilation)
                .thenAcceptAsync(
                        held -> {
                            store(next); // first, so that the history has each revision that a client can see
                            staging.activate(held, next.mark());
                            onActivated(next.mark());
                        },
                        blocking)
                .whenComplete((_, failure) -> {
                    if (failure != null && compilation.isCancelled()) {
                        retries.wakeAfter(Backoff.FIRST); // the rollback may still fail
                    } else if (failure != null) {
                        failed(next.mark(), failure);
                    }
                });
    }

    /** A starting node first takes what has changed while it was compiling, but only once: changes may never pause. */
    private void onActivated(ConfigMark mark) {
        if (hasActivated || logged.mark().same(mark)) {
            liveState.caughtUp();
        }
        hasActivated = true;
    }

    private boolean holds(ConfigMark mark) {
        return candidate.filter(own -> own.mark().same(mark)).isPresent();
    }

    private boolean isAboutToBeRolledBack(ConfigMark mark) {
        return offers.values().stream()
                .anyMatch(
                        offer -> offer.request.urgent() && offer.request.mark().follows(mark));
    }

    private CompletionStage<StagedRevision> staged(LoggedRevision next, Compilation compilation) {
        if (holds(next.mark())) {
            StagedRevision held = candidate.orElseThrow();
            candidate = Optional.empty();
            return CompletableFuture.completedFuture(held);
        }
        release();
        return staging.stage(
                next.mark(),
                next.text(),
                Occasion.DECIDED,
                compilation,
                document -> compareConsumers(next.mark(), document));
    }

    /** A staged candidate needs no comparison, because it becomes live at once. */
    private void compareConsumers(ConfigMark mark, GatewayConfig next) {
        ConfigService.Live live = liveState.live();
        if (live.revision() > 0
                && new HashSet<>(next.consumers()).containsAll(live.document().consumers())) {
            log.gate().keepsConfiguredConsumers(mark.number(), mark.hash());
        }
    }

    /** For the history. The log has the revision in any case. */
    private void store(LoggedRevision live) {
        try {
            if (log.isProvisional()) {
                retries.wakeAfter(Backoff.LAST); // it may never become final
            } else if (!stored.same(live.mark())) {
                staging.store().adopt(live.mark(), live.text());
                stored = live.mark();
            }
        } catch (IOException e) {
            LOG.debug("{} cannot be stored", live, e);
            retries.wakeAfter(backoff.failed(log.clock().nanos()));
        }
    }

    private void failed(ConfigMark mark, Throwable failure) {
        retries.wakeAfter(backoff.failed(log.clock().nanos()));
        String reason = "revision " + mark.number() + " cannot be used on " + calls.self() + ": " + reason(failure);
        if (liveState.failed(reason)) {
            LOG.warn("{}; retrying", reason);
        }
        log.gate().failed(mark.number(), mark.hash());
    }

    private CompletionStage<Verdict> stage(Stage request) {
        Duration left = Duration.ofMillis(request.millis());
        Offer offer = new Offer(request);
        offers.put(request.mark(), offer);
        offer.keep(left);
        liveState
                .compiling()
                .filter(earlier -> request.urgent()
                        && earlier.mark().number() < request.mark().number())
                .ifPresent(earlier -> earlier.compilation().cancel());
        return log.await(request.base(), left)
                .thenComposeAsync(_ -> text(request), blocking)
                .thenCompose(text -> step(() -> hold(offer, text)))
                .handle((_, failure) -> failure == null
                        ? Verdict.STAGED
                        : new Verdict(Failures.unwrap(failure) instanceof StagingException, reason(failure)));
    }

    private CompletionStage<String> text(Stage request) {
        Optional<Configuration> own = liveState.proposed(request.mark().hash());
        if (own.isPresent()) {
            return CompletableFuture.completedFuture(own.get().text());
        }
        LoggedRevision base = logged;
        List<Change> changes = request.change() == null ? request.changes() : List.of(request.change());
        CompletionStage<String> text = changes != null && request.mark().follows(base.mark())
                ? CompletableFuture.completedFuture(Change.applyAll(changes, base.text()))
                : fetch(request, new StringBuilder());
        return text.thenApplyAsync(
                whole -> {
                    if (!Sha256.hex(whole).equals(request.mark().hash())) {
                        throw new IllegalStateException("the configuration was corrupted in transit");
                    }
                    return whole;
                },
                blocking);
    }

    private CompletionStage<String> fetch(Stage request, StringBuilder text) {
        return text.length() >= request.length()
                ? CompletableFuture.completedFuture(text.toString())
                : calls.call(
                                request.proposer(),
                                TEXT,
                                new Slice(request.mark().hash(), text.length()),
                                Duration.ofMillis(request.millis()))
                        .thenCompose(slice -> fetch(request, text.append(slice)));
    }

    private CompletionStage<Void> hold(Offer offer, String text) {
        ConfigMark mark = offer.request.mark();
        if (offer.compilation.isCancelled() || logged.mark().number() >= mark.number()) {
            throw new IllegalStateException("the change is over");
        }
        release();
        Occasion occasion = offer.request.restores() ? Occasion.ROLLBACK : Occasion.CHANGE;
        return staging.stage(mark, text, occasion, offer.compilation).thenAccept(held -> candidate = Optional.of(held));
    }

    /** Another node that is busy with an earlier revision is not waited for. The proposer has to stage the change itself. */
    private String prolong(Prolong request) {
        Offer offer = offers.get(request.mark());
        if (offer == null) {
            return "";
        }
        offer.keep(Duration.ofMillis(request.millis()));
        return liveState
                .compiling()
                .filter(now -> now.mark().equals(request.mark())
                        || offer.request.proposer().equals(calls.self()))
                .map(now -> now.compilation().work())
                .orElse("");
    }

    private CompletionStage<Boolean> withdraw(ConfigMark mark) {
        Offer offer = offers.get(mark);
        return offer == null ? CompletableFuture.completedFuture(true) : offer.end();
    }

    /** Compares the whole mark: the same text may be proposed again. */
    private CompletionStage<Boolean> discard(ConfigMark mark) {
        if (candidate
                .filter(held -> held.mark().equals(mark) && !logged.mark().same(mark))
                .isPresent()) {
            release();
        }
        return CompletableFuture.completedFuture(true);
    }

    private void release() {
        candidate.ifPresent(held -> held.staged().discard());
        candidate = Optional.empty();
    }

    /** Whether the revision, or a later one, is live and on disk. A node that is starting gets it before it serves. */
    private CompletionStage<Boolean> confirm(Confirm request) {
        return log.await(request.position(), Duration.ofMillis(request.millis()))
                .thenCompose(_ -> step(() -> CompletableFuture.completedFuture(!following
                        || liveState.live().revision() >= request.revision() && stored.number() >= request.revision())))
                .exceptionally(_ -> false);
    }

    private static String reason(Throwable failure) {
        String reason = String.valueOf(Failures.unwrap(failure).getMessage());
        // A configuration can have many errors.
        return reason.length() <= MAX_REASON ? reason : reason.substring(0, MAX_REASON) + " ...";
    }

    /** A proposed revision, until it is withdrawn or its proposer falls silent. The proposer may die, and the candidate holds ports. */
    private final class Offer {
        final Stage request;
        final Compilation compilation = new Compilation();
        private final Deadline deadline = new Deadline(log.clock(), this::end);

        Offer(Stage request) {
            this.request = request;
        }

        void keep(Duration time) {
            deadline.setAfter(time.plus(CANDIDATE_GRACE));
        }

        CompletionStage<Boolean> end() {
            deadline.cancel();
            ConfigMark mark = request.mark();
            if (!logged.mark().same(mark)) {
                compilation.cancel();
            }
            return offers.remove(mark, this) ? step(() -> discard(mark)) : CompletableFuture.completedFuture(true);
        }
    }

    /** Exponential retry backoff from 1 s to 30 s. */
    static final class Backoff {
        private static final Duration FIRST = Duration.ofSeconds(1);
        private static final Duration LAST = Duration.ofSeconds(30);

        private Duration wait = FIRST;
        private boolean waiting;
        private long notBefore;

        /** Records a failure and returns the delay. */
        Duration failed(long nowNanos) {
            Duration now = wait;
            waiting = true;
            notBefore = nowNanos + now.toNanos();
            wait = now.multipliedBy(2).compareTo(LAST) < 0 ? now.multipliedBy(2) : LAST;
            return now;
        }

        boolean isDue(long nowNanos) {
            return !waiting || nowNanos - notBefore >= 0;
        }

        /** Resets after a success. */
        void reset() {
            wait = FIRST;
            waiting = false;
        }
    }
}
