package io.weir.node.credentials;

import io.weir.node.credentials.decide.TokenState;
import io.weir.node.state.UpstreamCredentials.Failure;
import io.weir.node.support.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of one client's token, and its renewal. Only requests start a renewal, so an unused token costs nothing.
 *
 * <p>A node claims the renewal by a conditional write to the log, fetches, and writes the token or the cause of its failure. The others
 * wait for that, or until the claim has run out. A node that cannot write to the log fetches for itself.
 *
 * <p>Thread-safe. Event loops only read volatile fields; the lock is taken by workers.
 */
final class SharedToken {
    private static final Logger LOG = LoggerFactory.getLogger(SharedToken.class);
    /** How long requests wait for the log, before this node fetches without it. A claim lasts this much longer than a fetch. */
    private static final Duration LOG_WAIT = Duration.ofSeconds(2);
    /** How long requests wait for the replacement of a token that has not expired. */
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(1);

    private static final Duration REPORTED_FOR = Duration.ofMinutes(15);

    /** A token as the provider issues it. */
    record Issued(String value, Duration lifetime) {
        @Override
        public String toString() {
            return "a token for " + lifetime;
        }
    }

    /** Fails with a message for operators, without secrets. */
    interface Fetch extends Supplier<CompletionStage<Issued>> {}

    /** @param sinceNanos when this node got the token */
    private record Held(TokenState state, long sinceNanos) {}

    private final String id;
    private final Duration timeout;
    private final SharedTokens cluster;
    private final AtomicReference<@Nullable Renewal> renewal = new AtomicReference<>();
    private volatile Held held = new Held(TokenState.NONE, System.nanoTime());
    /** The {@code issuedAt} of the last token that got a 401. */
    private volatile long rejected = -1;
    /** The entry as it was last read. */
    private String entry = "";
    /** Continues a renewal that waits for another node. */
    private @Nullable Runnable waiting;

    SharedToken(String id, Duration timeout, SharedTokens cluster) {
        this.id = id;
        this.timeout = timeout;
        this.cluster = cluster;
    }

    /** Null if there is no token that may be sent now. */
    @Nullable
    String value() {
        TokenState.Token token = held.state.token();
        return token.maySend(cluster.clock.millis()) ? token.value() : null;
    }

    /** Starts a renewal if one is due, and returns what the request should wait for. */
    @Nullable
    CompletionStage<?> prepare(Fetch fetch) {
        TokenState state = held.state;
        long now = cluster.clock.millis();
        if (!state.isDue(now, isRejected(state))) {
            return null;
        }
        Renewal running = renew(fetch);
        if (!state.token().maySend(now)) {
            return running.done;
        }
        return isUrgent(state, now) ? running.doneOrSlow : null;
    }

    /** A late response to an earlier token says nothing about this one. */
    void onUnauthorized(long sentNanos, Fetch fetch) {
        Held now = held;
        if (sentNanos - now.sinceNanos >= 0) {
            rejected = now.state.token().issuedAt();
            prepare(fetch);
        }
    }

    private boolean isRejected(TokenState state) {
        return rejected == state.token().issuedAt();
    }

    private boolean isUrgent(TokenState state, long now) {
        return !state.token().isFresh(now) || isRejected(state) && state.token().mayReplace(now);
    }

    Optional<Failure> failure() {
        TokenState state = held.state;
        TokenState.Token token = state.token();
        TokenState.Outage outage = state.outage();
        long now = cluster.clock.millis();
        if (outage.failures() > 0 && now - outage.retryAt() < REPORTED_FOR.toMillis()) {
            String text = token.maySend(now)
                    ? "its token expires at " + Instant.ofEpochSecond(token.expiresAt() / 1000)
                            + " and cannot be renewed: "
                    : "no valid token: ";
            return Optional.of(
                    new Failure(!token.maySend(now), text + outage.cause(), Instant.ofEpochMilli(outage.since())));
        }
        return token.rejections() >= 2 && now - token.issuedAt() < REPORTED_FOR.toMillis()
                ? Optional.of(new Failure(
                        false,
                        "responded with 401 to " + token.rejections()
                                + " tokens in a row; check scopes, audience and resource",
                        Instant.ofEpochMilli(token.issuedAt())))
                : Optional.empty();
    }

    /** The entry may have changed. */
    synchronized void onChange() {
        if (read() && waiting != null) {
            waiting.run();
        }
    }

    private boolean read() {
        String text = cluster.entries.local().getOrDefault(id, "");
        if (text.equals(entry)) {
            return false;
        }
        entry = text;
        cluster.open(id, text).ifPresent(shared -> hold(held.state.following(shared, cluster.clock.millis())));
        return true;
    }

    private void hold(TokenState next) {
        held = new Held(next, next.token().equals(held.state.token()) ? held.sinceNanos : System.nanoTime());
    }

    private Renewal renew(Fetch fetch) {
        while (true) {
            Renewal running = renewal.get();
            if (running != null) {
                return running;
            }
            Renewal begun = new Renewal(fetch);
            if (renewal.compareAndSet(null, begun)) {
                cluster.workers.execute(begun::begin);
                return begun;
            }
        }
    }

    private final class Renewal {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        final CompletableFuture<Void> doneOrSlow = new CompletableFuture<>();
        private final Fetch fetch;

        Renewal(Fetch fetch) {
            this.fetch = fetch;
        }

        /** Requests wait for at most one lost claim and one fetch. */
        void begin() {
            completeAfter(doneOrSlow, BRIEF_WAIT);
            completeAfter(done, timeout.plus(LOG_WAIT).multipliedBy(2));
            once(this::decide).run();
        }

        private void completeAfter(CompletableFuture<Void> future, Duration delay) {
            Runnable cancel = cluster.scheduler.schedule(() -> future.complete(null), delay);
            future.thenRun(cancel);
        }

        /** A step that the first of several events starts. A step that throws must not end all renewals. */
        private Runnable once(Runnable step) {
            AtomicBoolean started = new AtomicBoolean();
            return () -> {
                if (started.compareAndSet(false, true)) {
                    cluster.workers.execute(() -> {
                        synchronized (SharedToken.this) {
                            try {
                                step.run();
                            } catch (RuntimeException e) {
                                LOG.error("the renewal of a token failed unexpectedly", e);
                                hold(held.state.failed("internal error; see the log", cluster.clock.millis()));
                                end();
                            }
                        }
                    });
                }
            };
        }

        private void decide() {
            waiting = null;
            read();
            TokenState state = held.state;
            long now = cluster.clock.millis();
            long claim = timeout.plus(LOG_WAIT).toMillis();
            if (!state.isDue(now, isRejected(state))) {
                end();
            } else if (!cluster.sealer.isAvailable()) {
                fetch(null);
            } else if (state.claimedUntil() > now && state.claimedUntil() <= now + 2 * claim) { // later: a wrong clock
                waiting = once(this::decide);
                done.thenRun(cluster.scheduler.schedule(waiting, Duration.ofMillis(state.claimedUntil() - now)));
            } else {
                claim(cluster.seal(id, state.claimed(now + claim)), isUrgent(state, now));
            }
        }

        private void claim(String text, boolean urgent) {
            String before = entry;
            CompletableFuture<Boolean> won = new CompletableFuture<>();
            cluster.entries
                    .replace(Map.of(id, before), Map.of(id, text))
                    .thenCompose(written -> written
                            ? CompletableFuture.completedStage(true)
                            : cluster.entries.catchUp().thenApply(_ -> false))
                    .whenComplete((written, failure) -> won.complete(failure == null ? written : null));
            if (urgent) {
                won.thenRun(cluster.scheduler.schedule(() -> won.complete(null), LOG_WAIT));
            }
            won.thenAccept(written -> once(() -> {
                        read();
                        if (Boolean.TRUE.equals(written)) {
                            fetch(text);
                        } else if (entry.equals(before) || entry.equals(text)) {
                            fetch(null); // the log does not work for this node
                        } else {
                            decide();
                        }
                    })
                    .run());
        }

        /** @param claim the entry that this node has written, if any */
        private void fetch(@Nullable String claim) {
            long requestedAt = cluster.clock.millis();
            boolean replaces = isRejected(held.state);
            fetch.get()
                    .whenComplete((issued, failure) -> once(() -> {
                                read();
                                if (failure == null) {
                                    hold(held.state.renewed(
                                            issued.value(),
                                            requestedAt,
                                            issued.lifetime().toMillis(),
                                            replaces));
                                } else {
                                    onFailure(String.valueOf(
                                            Failures.unwrap(failure).getMessage()));
                                }
                                if (cluster.sealer.isAvailable()) {
                                    cluster.entries.replace(
                                            Map.of(id, claim == null ? entry : claim),
                                            Map.of(id, cluster.seal(id, held.state)));
                                }
                                end();
                            })
                            .run());
        }

        private void onFailure(String cause) {
            if (!cause.equals(held.state.outage().cause())) {
                LOG.warn("cannot get a token for an upstream: {}", cause);
            }
            hold(held.state.failed(cause, cluster.clock.millis()));
        }

        private void end() {
            renewal.compareAndSet(this, null);
            doneOrSlow.complete(null);
            done.complete(null);
        }
    }
}
