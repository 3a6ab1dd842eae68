package io.weir.node.auth.decide;

import java.time.Duration;

/**
 * The refresh schedule for remote data such as an issuer's keys. Immutable; the caller supplies monotonic nanoseconds.
 *
 * <p>Data is refreshed before it goes stale. While the server fails, the last result stays in use for {@link
 * #MAX_STALE} and retries back off. A token with an unknown key id may trigger one extra fetch per {@link
 * #BETWEEN_SEARCHES}, so new keys work at once and bogus ids cost nothing.
 *
 * @param known whether any fetch has succeeded
 * @param fetched when; valid only if known
 * @param fresh the freshness lifetime
 * @param failures consecutive failures
 * @param tried when the last attempt began; valid only after a failure
 * @param searched whether an extra fetch was made
 * @param searchedAt when
 */
public record FetchSchedule(
        boolean known, long fetched, long fresh, int failures, long tried, boolean searched, long searchedAt) {
    public static final FetchSchedule START = new FetchSchedule(false, 0, 0, 0, 0, false, 0);

    public static final Duration MIN_FRESH = Duration.ofMinutes(1);
    public static final Duration USUAL_FRESH = Duration.ofMinutes(10);
    public static final Duration MAX_FRESH = Duration.ofHours(1);
    static final Duration MAX_STALE = Duration.ofHours(24);
    static final Duration BETWEEN_SEARCHES = Duration.ofSeconds(30);
    private static final long FIRST_PAUSE = 1_000_000_000L;
    private static final int MAX_DOUBLINGS = 5;

    /** Whether to start a fetch now, if none is running. */
    public boolean isDue(long now) {
        if (failures > 0 && now - tried < FIRST_PAUSE << Math.min(failures - 1, MAX_DOUBLINGS)) {
            return false;
        }
        return !known || now - fetched >= fresh / 4 * 3;
    }

    /** Whether the fetched data may still be used. */
    public boolean isUsable(long now) {
        return known && now - fetched < MAX_STALE.toNanos();
    }

    /** Whether the data has outlived its lifetime only because nobody asked for it, and not because the server fails. */
    public boolean isOverdue(long now) {
        return known && failures == 0 && now - fetched >= fresh;
    }

    /** Whether an extra fetch for an unknown key is allowed now. */
    public boolean maySearch(long now) {
        return !searched || now - searchedAt >= BETWEEN_SEARCHES.toNanos();
    }

    public FetchSchedule search(long now) {
        return new FetchSchedule(known, fetched, fresh, failures, tried, true, now);
    }

    /** @param freshFor the server's value, which is clamped */
    public FetchSchedule succeeded(long now, Duration freshFor) {
        long bounded = Math.max(MIN_FRESH.toNanos(), Math.min(MAX_FRESH.toNanos(), freshFor.toNanos()));
        return new FetchSchedule(true, now, bounded, 0, 0, searched, searchedAt);
    }

    /** @param began when the attempt began */
    public FetchSchedule failed(long began) {
        return new FetchSchedule(known, fetched, fresh, failures + 1, began, searched, searchedAt);
    }
}
