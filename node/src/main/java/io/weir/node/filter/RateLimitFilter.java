package io.weir.node.filter;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Digits;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Takes a token from the key's bucket and reports the remainder in each response
 * (draft-ietf-httpapi-ratelimit-headers). Requests without the key share one bucket. Allocates nothing while the node
 * holds a lease.
 */
final class RateLimitFilter implements Filter {
    private static final Problem LIMITED = Problem.of(429, "rate-limited", "Too many requests");
    private static final byte[] NO_KEY = new byte[0];
    private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

    private final KeyReader key;
    private final CompiledRateLimit terms;

    /** Per-loop scratch space, valid within one call. */
    private static final class Scratch {
        final LimitStatus response = new LimitStatus();
        final HeaderLineBuilder line = new HeaderLineBuilder();
    }

    /** @param routeKey the value for the {@code route} key */
    RateLimitFilter(RequestKey key, CompiledRateLimit terms, byte[] routeKey) {
        this.key = KeyReader.of(key, routeKey);
        this.terms = terms;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        LimitStatus response = SCRATCH.get().response;
        CompiledRateLimit own = terms.of(exchange.consumer());
        byte[] array = key.array(exchange);
        long range = key.range(exchange, array);
        byte[] bytes = range == KeyReader.NONE ? NO_KEY : array;
        int start = range == KeyReader.NONE ? 0 : KeyReader.start(range);
        int end = range == KeyReader.NONE ? 0 : KeyReader.end(range);
        Limiter.Admission admission = own.limiter.admit(bytes, start, end, exchange.nowNanos(), response);
        if (admission != Limiter.Admission.WAIT) {
            return conclude(exchange, own, admission, response);
        }
        own.limiter.await(
                bytes,
                start,
                end,
                exchange.loop(),
                (decided, later) -> exchange.resume(conclude(exchange, own, decided, later)));
        return Outcome.WAIT;
    }

    private static Outcome conclude(
            FilterContext exchange, CompiledRateLimit terms, Limiter.Admission admission, LimitStatus response) {
        exchange.response().addLine(terms.policyLine, 0, terms.policyLine.length);
        long resetSeconds = ceilSeconds(response.resetNanos());
        HeaderLineBuilder line = SCRATCH.get().line;
        line.begin(terms.lineStart).number(response.remaining()).text(";t=").number(resetSeconds);
        exchange.response().addLine(line.bytes(), 0, line.length());
        if (admission == Limiter.Admission.ADMITTED) {
            return Outcome.CONTINUE;
        }
        exchange.response().addHeader("Retry-After", Long.toString(Math.max(1, resetSeconds)));
        return exchange.deny(LIMITED);
    }

    private static long ceilSeconds(long nanos) {
        return nanos <= 0 ? 0 : (nanos - 1) / 1_000_000_000 + 1;
    }

    /** Builds a header line without allocating. One per event loop. */
    private static final class HeaderLineBuilder {
        private byte[] bytes = new byte[256];
        private int length;

        HeaderLineBuilder begin(byte[] start) {
            length = 0;
            room(start.length);
            System.arraycopy(start, 0, bytes, 0, start.length);
            length = start.length;
            return this;
        }

        HeaderLineBuilder text(String ascii) {
            room(ascii.length());
            for (int i = 0; i < ascii.length(); i++) {
                bytes[length++] = (byte) ascii.charAt(i);
            }
            return this;
        }

        /** @param value negative values are written as 0 */
        HeaderLineBuilder number(long value) {
            room(Digits.MAX);
            length = Digits.write(bytes, length, Math.max(0, value));
            return this;
        }

        private void room(int more) {
            if (bytes.length - length < more) {
                bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
            }
        }

        byte[] bytes() {
            return bytes;
        }

        int length() {
            return length;
        }
    }

    /** A limiter with its precomputed headers and per-plan overrides. Immutable. */
    static final class CompiledRateLimit {
        final Limiter limiter;

        /** The header line that describes the limit, without the line ending. */
        final byte[] policyLine;

        /** The prefix of the header line that reports the remainder. */
        final byte[] lineStart;

        private final String[] plans;
        private final CompiledRateLimit[] ofPlans;

        CompiledRateLimit(Policy.RateLimit policy, Limiters limiters) {
            limiter = limiters.of(policy);
            long window = Math.max(1, (long) Math.ceil(policy.burst() / policy.ratePerSecond()));
            policyLine = ascii("RateLimit-Policy: \"" + policy.name() + "\";q=" + policy.burst() + ";w=" + window);
            lineStart = ascii("RateLimit: \"" + policy.name() + "\";r=");
            plans = policy.plans().keySet().toArray(String[]::new);
            ofPlans = policy.plans().keySet().stream()
                    .map(plan -> new CompiledRateLimit(policy.ofPlan(plan), limiters))
                    .toArray(CompiledRateLimit[]::new);
        }

        /** @param consumer null if unauthenticated */
        CompiledRateLimit of(@Nullable ConsumerPlan consumer) {
            if (consumer != null) {
                for (int i = 0; i < plans.length; i++) {
                    if (plans[i].equals(consumer.plan())) {
                        return ofPlans[i];
                    }
                }
            }
            return this;
        }

        private static byte[] ascii(String text) {
            return text.getBytes(StandardCharsets.US_ASCII);
        }
    }
}
