package io.weir.node.events;

import io.weir.node.state.HttpCalls;
import io.weir.protocol.http.value.HttpDate;
import java.time.Duration;
import java.util.List;

/**
 * The result of sending an event once.
 *
 * @param problem empty if it was accepted
 * @param notBeforeMillis the time that {@code Retry-After} names, or 0
 */
record Attempt(Kind kind, String problem, long notBeforeMillis) {
    /** A wrong header must not use up the days for which an event is kept. */
    private static final long MAX_WAIT_SECONDS = Duration.ofDays(1).toSeconds();

    enum Kind {
        ACCEPTED,
        /** The response may be due to this event alone. */
        REJECTED,
        /** The receiver is down or overloaded. */
        UNAVAILABLE,
        /** The receiver takes no more events. */
        GONE
    }

    static Attempt withoutResponse(String problem) {
        return new Attempt(Kind.UNAVAILABLE, problem, 0);
    }

    static Attempt of(HttpCalls.Reply reply, long nowMillis) {
        if (reply.status() / 100 == 2) {
            return new Attempt(Kind.ACCEPTED, "", 0);
        }
        Kind kind = switch (reply.status()) {
            case 410 -> Kind.GONE;
            case 429, 502, 503, 504 -> Kind.UNAVAILABLE;
            default -> Kind.REJECTED;
        };
        long seconds = reply.fields().getOrDefault("retry-after", List.of()).stream()
                .mapToLong(value -> seconds(value.strip(), nowMillis / 1000))
                .max()
                .orElse(0);
        return new Attempt(
                kind,
                "it responded with status " + reply.status(),
                seconds > 0 ? nowMillis + 1000 * Math.min(seconds, MAX_WAIT_SECONDS) : 0);
    }

    /** RFC 9110 §10.2.3. */
    private static long seconds(String retryAfter, long nowSeconds) {
        if (retryAfter.matches("\\d{1,18}")) {
            return Long.parseLong(retryAfter);
        }
        long date = HttpDate.parse(retryAfter, nowSeconds);
        return date == HttpDate.NONE ? 0 : date - nowSeconds;
    }

    /** Until when the receiver has requested to get no event at all, or 0. */
    long holdsUntilMillis() {
        return kind == Kind.GONE ? Hold.FOR_GOOD : kind == Kind.UNAVAILABLE ? notBeforeMillis : 0;
    }
}
