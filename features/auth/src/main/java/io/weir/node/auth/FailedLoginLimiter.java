package io.weir.node.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.FailedLoginLimit;
import io.weir.config.model.RequestKey;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.policy.api.Blame;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.ClientAddress;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Throttles brute-force attempts. Before its response, each failure takes a token from exact limits of the gateway or region: per
 * address and, if there is a name, per name and per pair. Without a token the response is 429, and this node rejects
 * that key until one is available. The cluster therefore reports exactly as many failures as the limits allow. A valid
 * credential is not counted and costs one lookup in a usually empty table. Thread-safe, never blocks.
 */
final class FailedLoginLimiter {
    /** {@link ChargeCallback#charged} will be called. */
    static final long WAIT = -1;

    /** For policies without a failure limit. */
    static final FailedLoginLimiter NOT_COUNTED = new FailedLoginLimiter(new Limiter[0], new Counted());

    private static final Problem TOO_MANY =
            Problem.of(429, "too-many-failures", "Too many failed authentication attempts");
    private static final String[] COUNTED = {"address", "name", "name and address"};
    private static final int BY_NAME = 1;
    private static final int WIDER = 10;
    private static final long MIN_NANOS = 1_000_000_000L;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final int MAX_PAUSED = 10_000;
    private static final int MAX_SEEN = 10_000;

    private final Limiter[] limiters;
    private final Map<FailureKey, Long> untilNanos = new ConcurrentHashMap<>();
    private final Counted counted;

    /** By credential, the charges that wait for the owner of a limit. They complete with the block time. */
    private final Map<FailureKey, CompletableFuture<Long>> pending = new ConcurrentHashMap<>();

    /** Recently counted credentials. A client that repeats an obsolete key is not guessing. */
    private static final class Counted {
        private final FailureKeys prints = new FailureKeys();
        private final Cache<FailureKey, Boolean> seen = Caffeine.newBuilder()
                .maximumSize(MAX_SEEN)
                .expireAfterWrite(Duration.ofMinutes(10))
                .build();
    }

    /** What the limiters of a process have counted, so that a limiter that is made anew does not count it again. */
    static final class Memory {
        private final Cache<Map.Entry<FailedLoginLimit, String>, Counted> byLimit =
                Caffeine.newBuilder().weakValues().build();
    }

    private FailedLoginLimiter(Limiter[] limiters, Counted counted) {
        this.counted = counted;
        this.limiters = limiters;
    }

    static FailedLoginLimiter of(FailedLoginLimit terms, String scope, Limiters limiters, Memory memory) {
        double rate = terms.failures() / (terms.per().toMillis() / 1e3);
        Limiter[] made = new Limiter[COUNTED.length];
        for (int i = 0; i < made.length; i++) {
            int times = i == made.length - 1 ? 1 : WIDER;
            made[i] = limiters.of(new Policy.RateLimit(
                    // Cannot clash with a configured policy name.
                    "wrong credentials by " + COUNTED[i] + ", " + terms.failures() + " in " + terms.per() + scope,
                    List.of(RequestKey.ADDRESS),
                    new Policy.Allowance(
                            rate * times, (long) terms.failures() * times, Optional.empty(), terms.scope()),
                    Policy.WhenOwnerLost.SHARE,
                    Map.of(),
                    Policy.Cost.ONE,
                    false));
        }
        return new FailedLoginLimiter(made, memory.byLimit.get(Map.entry(terms, scope), _ -> new Counted()));
    }

    /** Receives the result of an asynchronous charge. */
    interface ChargeCallback {
        /** @param pauseNanos how long to block further attempts; 0 if within the limits */
        void charged(long pauseNanos);
    }

    /** Whether the client is blocked, entirely or for {@code name} (may be empty). If so, sends the response. */
    boolean rejectIfBlocked(FilterContext exchange, String name) {
        if (untilNanos.isEmpty()) {
            return false;
        }
        List<FailureKey> keys = counted.prints.keys(exchange.head().clientAddress(), name);
        long longest = 0;
        boolean byAddress = false;
        for (int i = 0; i < keys.size(); i++) {
            long pause = pause(keys.get(i));
            longest = Math.max(longest, pause);
            byAddress |= pause > 0 && i != BY_NAME;
        }
        if (longest > 0) {
            // Anybody can get a name blocked.
            exchange.log().blame(byAddress ? Blame.ADDRESS : Blame.SHARED);
            reject(exchange, longest);
        }
        return longest > 0;
    }

    private long pause(FailureKey key) {
        Long until = untilNanos.get(key);
        if (until == null) {
            return 0;
        }
        long left = until - System.nanoTime();
        if (left <= 0) {
            untilNanos.remove(key, until);
        }
        return Math.max(0, left);
    }

    static void reject(FilterContext exchange, long pauseNanos) {
        long seconds = (pauseNanos - 1) / NANOS_PER_SECOND + 1;
        exchange.response().addHeader("Retry-After", Long.toString(seconds));
        exchange.deny(TOO_MANY);
    }

    /**
     * Counts a failure. Returns the block time in nanoseconds (0 for none) or {@link #WAIT}, in which case {@code
     * taker} is called once on the exchange's loop after this returns.
     */
    long charge(FilterContext exchange, FailedLogin guess, ChargeCallback taker) {
        return charge(exchange, guess, exchange.head().buffer(), taker);
    }

    /** The same for a credential that is in another buffer than the head's. */
    long charge(FilterContext exchange, FailedLogin guess, byte[] buffer, ChargeCallback taker) {
        if (limiters.length == 0) {
            return 0;
        }
        byte[] address = exchange.head().clientAddress();
        FailureKey print = counted.prints.of(address, guess, buffer);
        if (counted.seen.getIfPresent(print) != null) {
            return 0;
        }
        CompletableFuture<Long> own = new CompletableFuture<>();
        CompletableFuture<Long> earlier = pending.putIfAbsent(print, own);
        if (earlier != null) {
            earlier.thenAcceptAsync(taker::charged, exchange.loop());
            return WAIT;
        }
        own.thenRun(() -> pending.remove(print));
        ChargeCallback shared = later -> {
            own.complete(later);
            taker.charged(later);
        };
        long pause = MIN_NANOS;
        try {
            // Another loop may have finished its charge in between.
            pause = counted.seen.getIfPresent(print) != null
                    ? 0
                    : new Charge(exchange, counted.prints.keys(address, guess.name()), print, shared).run();
        } finally {
            if (pause != WAIT) {
                own.complete(pause);
            }
        }
        return pause;
    }

    /** Charges the limits from the widest to the narrowest, which bounds the state that one address can create. */
    private final class Charge implements Limiter.Waiter {
        private final FilterContext exchange;
        private final List<FailureKey> keys;
        private final FailureKey print;
        private final ChargeCallback taker;
        private int next;

        Charge(FilterContext exchange, List<FailureKey> keys, FailureKey print, ChargeCallback taker) {
            this.exchange = exchange;
            this.keys = new ArrayList<>(keys);
            this.print = print;
            this.taker = taker;
        }

        long run() {
            while (next < keys.size()) {
                byte[] key = keys.get(next).bytes();
                LimitStatus response = new LimitStatus();
                Limiter limiter = limiters[next];
                Limiter.Admission admission = limiter.admit(key, 0, key.length, System.nanoTime(), response);
                if (admission == Limiter.Admission.WAIT) {
                    limiter.await(key, 0, key.length, exchange.loop(), this);
                    return WAIT;
                }
                if (admission == Limiter.Admission.DENIED) {
                    return paused(response);
                }
                next++;
            }
            counted.seen.put(print, true);
            return 0;
        }

        @Override
        public void decided(Limiter.Admission admission, LimitStatus response) {
            if (admission != Limiter.Admission.ADMITTED) {
                taker.charged(paused(response));
                return;
            }
            next++;
            long pause = MIN_NANOS;
            try {
                pause = run();
            } finally {
                // Otherwise an exception would leave the charge pending, and all its repeats would wait.
                if (pause != WAIT) {
                    taker.charged(pause);
                }
            }
        }

        private long paused(LimitStatus response) {
            long pause = Math.max(MIN_NANOS, response.resetNanos());
            remember(keys.get(next), pause);
            return pause;
        }
    }

    private void remember(FailureKey key, long pauseNanos) {
        long now = System.nanoTime();
        if (untilNanos.size() >= MAX_PAUSED) {
            untilNanos.values().removeIf(until -> until - now <= 0);
        }
        if (untilNanos.size() < MAX_PAUSED) {
            untilNanos.put(key, now + pauseNanos);
        }
    }

    /**
     * Derives limit keys, identical on every node, and credential fingerprints. A fingerprint is a MAC under a random
     * per-process key and does not reveal the credential. Thread-safe.
     */
    private static final class FailureKeys {
        private static final int NAME_BYTES = 16;
        private static final byte[] KINDS = {'a', 'n', 'b'};

        private final SecretKeySpec macKey;

        FailureKeys() {
            byte[] drawn = new byte[32];
            new SecureRandom().nextBytes(drawn);
            macKey = new SecretKeySpec(drawn, "HmacSHA256");
        }

        /** Keys for the address and, if given, the name and the pair. */
        List<FailureKey> keys(byte[] address, String name) {
            byte[] network = ClientAddress.bytes(address);
            FailureKey byAddress = key(0, network, new byte[0]);
            if (name.isEmpty()) {
                return List.of(byAddress);
            }
            byte[] text = name.getBytes(StandardCharsets.UTF_8);
            byte[] hashed = Arrays.copyOf(Sha256.scratch(text, 0, text.length), NAME_BYTES);
            return List.of(byAddress, key(BY_NAME, new byte[0], hashed), key(2, network, hashed));
        }

        private static FailureKey key(int kind, byte[] network, byte[] name) {
            byte[] bytes = new byte[1 + network.length + name.length];
            bytes[0] = KINDS[kind];
            System.arraycopy(network, 0, bytes, 1, network.length);
            System.arraycopy(name, 0, bytes, 1 + network.length, name.length);
            return FailureKey.of(bytes);
        }

        /** The fingerprint of {@code buffer[guess.start, guess.end)} sent from {@code address}. */
        FailureKey of(byte[] address, FailedLogin guess, byte[] buffer) {
            Mac mac = Sha256.hmac(macKey);
            byte[] network = ClientAddress.bytes(address);
            mac.update((byte) network.length);
            mac.update(network);
            mac.update((byte) (guess.name().isEmpty() ? 0 : 1));
            mac.update(buffer, guess.start(), guess.end() - guess.start());
            return FailureKey.of(mac.doFinal());
        }
    }

    /** A binary key, stored as one character per byte. */
    private record FailureKey(String text) {
        static FailureKey of(byte[] bytes) {
            return new FailureKey(new String(bytes, StandardCharsets.ISO_8859_1));
        }

        byte[] bytes() {
            return text.getBytes(StandardCharsets.ISO_8859_1);
        }

        /** Redacted, because it may contain user input. */
        @Override
        public String toString() {
            return "GuessKey";
        }
    }

    /**
     * A failed credential that may be a brute-force attempt.
     *
     * @param name the targeted user; empty if the credential has no name
     * @param start its offset in the head's buffer
     */
    record FailedLogin(String name, int start, int end) {}
}
