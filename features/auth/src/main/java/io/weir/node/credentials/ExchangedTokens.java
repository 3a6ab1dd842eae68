package io.weir.node.credentials;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.state.CoreContext;
import io.weir.node.state.UpstreamCredentials;
import io.weir.node.support.Failures;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Problem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the token of each caller for one of the backend (RFC 8693). A node keeps the results in memory, by a hash of the caller's token.
 * Requests without a caller, such as copies for a mirror, get no credentials. Thread-safe, never blocks.
 */
final class ExchangedTokens implements UpstreamCredentials {
    private static final Problem NO_TOKEN = Problem.of(403, "no-subject-token", "The request has no token to exchange")
            .withDetail("The upstream needs a bearer token that a jwt or introspection policy has accepted.");
    private static final Problem DENIED = Problem.of(403, "token-exchange-denied", "The token was not exchanged")
            .withDetail("The identity provider does not accept this token for the upstream.");
    private static final String BEARER = "Bearer ";
    private static final int MAX_TOKENS = 10_000;

    /** A failure is not repeated for this long, and a token that the backend rejects is not replaced sooner. */
    private static final long PAUSE_MILLIS = 2_000;

    /** A token is not handed out in the last tenth of its lifetime, at most this long. It can still be sent in half of that. */
    private static final long MARGIN_MILLIS = 10_000;

    private static final Duration REPORTED_FOR = Duration.ofMinutes(15);

    private final TokenClient client;
    private final Executor workers;
    private final InstantSource clock;
    private final Cache<String, OfCaller> tokens =
            Caffeine.newBuilder().maximumSize(MAX_TOKENS).build();
    private volatile @Nullable Failure failure;

    /** @param value null after a failure */
    private record Result(@Nullable String value, boolean denied, long atMillis, long handOutUntil, long sendUntil) {}

    ExchangedTokens(TokenClient client, Executor workers, InstantSource clock) {
        this.client = client;
        this.workers = workers;
        this.clock = clock;
    }

    @Override
    public UpstreamCredentials of(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        Held held = exchange.attached(Held.class);
        if (held != null && held.source.equals(this)) {
            return held.token;
        }
        String subject = exchange.acceptedToken();
        if (subject == null) {
            return this;
        }
        String id = Sha256.hex(subject);
        OfCaller known = tokens.getIfPresent(id);
        OfCaller token = known != null && !known.isOver()
                ? known
                : tokens.asMap().compute(id, (_, old) -> old != null && !old.isOver() ? old : new OfCaller(subject));
        exchange.attach(new Held(this, token));
        return token;
    }

    /** A request keeps its token through all steps of an attempt. */
    private record Held(ExchangedTokens source, OfCaller token) {}

    @Override
    public Problem check(Supplier<Head> fromClient) {
        return NO_TOKEN;
    }

    @Override
    public boolean isAvailable() {
        return false;
    }

    @Override
    public @Nullable Head apply(Head head, @Nullable ByteBuffer body) {
        return null;
    }

    @Override
    public Head explain(Head head) {
        return head.with("Authorization", "Bearer <the caller's token, exchanged at " + client.url() + ">");
    }

    @Override
    public Optional<Failure> failure() {
        return Optional.ofNullable(failure)
                .filter(last -> last.since().plus(REPORTED_FOR).isAfter(clock.instant()));
    }

    private final class OfCaller implements UpstreamCredentials {
        private final CompletableFuture<Result> result = new CompletableFuture<>();

        /** Null once the exchange has begun. */
        private final AtomicReference<@Nullable String> subject;

        private volatile boolean rejected;

        OfCaller(String subject) {
            this.subject = new AtomicReference<>(subject);
        }

        /** Also if the clock was set back, which would prolong a token or a failure. */
        boolean isOver() {
            Result known = result.getNow(null);
            long now = clock.millis();
            return known != null
                    && (now < known.atMillis
                            || now >= known.handOutUntil
                            || rejected && now >= known.atMillis + PAUSE_MILLIS);
        }

        @Override
        public @Nullable CompletionStage<?> prepare() {
            String token = subject.getAndSet(null);
            if (token != null) {
                long asked = clock.millis();
                CompletableFuture.supplyAsync(() -> client.exchange(token), workers)
                        .thenCompose(Function.identity())
                        .whenComplete((issued, cause) -> result.complete(
                                cause == null ? onIssued(issued, asked) : onFailure(Failures.unwrap(cause))));
            }
            return result.isDone() ? null : result;
        }

        private Result onIssued(SharedToken.Issued issued, long asked) {
            failure = null;
            long lifetime = issued.lifetime().toMillis();
            long margin = Math.min(MARGIN_MILLIS, lifetime / 10);
            return new Result(issued.value(), false, asked, asked + lifetime - margin, asked + lifetime - margin / 2);
        }

        /** A wrong audience or scope can look like the denial of one caller, so that is a warning too. */
        private Result onFailure(Throwable cause) {
            boolean denied = cause instanceof TokenClient.DeniedException;
            failure =
                    new Failure(!denied, "a caller's token was not exchanged: " + cause.getMessage(), clock.instant());
            return new Result(null, denied, clock.millis(), clock.millis() + PAUSE_MILLIS, 0);
        }

        private @Nullable String value() {
            Result known = result.getNow(null);
            return known != null && clock.millis() < known.sendUntil ? known.value : null;
        }

        @Override
        public @Nullable Problem check(Supplier<Head> fromClient) {
            return result.isDone() && result.join().denied ? DENIED : null;
        }

        @Override
        public boolean isAvailable() {
            return value() != null;
        }

        @Override
        public @Nullable Head apply(Head head, @Nullable ByteBuffer body) {
            String value = value();
            return value == null ? null : head.with("Authorization", BEARER + value);
        }

        @Override
        public Head explain(Head head) {
            return ExchangedTokens.this.explain(head);
        }

        @Override
        public void onUnauthorized(long sentNanos) {
            rejected = true;
        }
    }
}
