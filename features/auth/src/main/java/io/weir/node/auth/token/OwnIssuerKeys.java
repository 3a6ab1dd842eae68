package io.weir.node.auth.token;

import java.security.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The keys of an {@link OwnIssuer}. Only the first key signs as soon as it is made, so a token can arrive before it. For that reason, a
 * node without any key catches up before it rejects a token.
 */
final class OwnIssuerKeys implements IssuerKeys {
    /** Anyone can send tokens with unknown keys. */
    private static final long SEARCH_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final OwnIssuer issuer;
    private final TokenClock clock;
    private final AtomicReference<Search> search;
    private volatile Converted converted = new Converted(Map.of(), new KeySet(List.of()));
    private volatile long caughtUpSeconds = Long.MIN_VALUE;

    private record Converted(Map<String, PublicKey> source, KeySet keys) {}

    private record Search(long beganNanos, CompletableFuture<Void> done) {}

    OwnIssuerKeys(OwnIssuer issuer, TokenClock clock) {
        this.issuer = issuer;
        this.clock = clock;
        // Event loops convert the keys.
        SignatureProvider.load();
        search = new AtomicReference<>(
                new Search(clock.nanos() - SEARCH_PAUSE_NANOS, CompletableFuture.completedFuture(null)));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // see publicKeys
    public KeySet keys() {
        Map<String, PublicKey> current = issuer.publicKeys();
        Converted known = converted;
        if (known.source != current) {
            known = new Converted(
                    current,
                    new KeySet(current.entrySet().stream()
                            .map(key -> Objects.requireNonNull(JwsKey.of(key.getValue(), key.getKey(), "RS256")))
                            .toList()));
            converted = known;
        }
        return known.keys;
    }

    @Override
    public boolean await(Executor loop, Runnable then) {
        return false;
    }

    @Override
    public boolean areOlderThan(long unixSeconds) {
        return issuer.publicKeys().isEmpty() && caughtUpSeconds <= unixSeconds;
    }

    @Override
    public boolean refetch(Executor loop, Runnable then) {
        if (!issuer.publicKeys().isEmpty()) {
            return false;
        }
        Search last = Objects.requireNonNull(search.get());
        if (last.done.isDone()) {
            Search next = new Search(clock.nanos(), new CompletableFuture<>());
            if (next.beganNanos - last.beganNanos < SEARCH_PAUSE_NANOS) {
                return false;
            }
            if (search.compareAndSet(last, next)) {
                begin(next);
            }
        }
        Objects.requireNonNull(search.get()).done.thenRun(() -> loop.execute(then));
        return true;
    }

    private void begin(Search next) {
        long seconds = clock.seconds();
        issuer.catchUp().whenComplete((_, failure) -> {
            if (failure == null) {
                caughtUpSeconds = seconds;
            }
            next.done.complete(null);
        });
    }
}
