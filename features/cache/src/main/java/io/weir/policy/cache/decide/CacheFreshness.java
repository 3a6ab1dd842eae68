package io.weir.policy.cache.decide;

import io.weir.protocol.http.value.HttpDate;

/** Freshness lifetime and age of a response (RFC 9111 §4.2), in seconds. */
public final class CacheFreshness {
    /** §4.2.2: the divisor for the time since the last modification. */
    private static final int HEURISTIC_PART = 10;

    private CacheFreshness() {}

    /**
     * A response's date headers.
     *
     * @param date {@link HttpDate#NONE} if absent
     * @param expires {@link HttpDate#NONE} if absent; a malformed value counts as past (§5.3)
     */
    public record Times(long date, long expires, long lastModified) {}

    /**
     * Policy defaults for responses without explicit freshness.
     *
     * @param success the lifetime of successful responses; with 0, they get a heuristic one
     * @param maxHeuristic 0 disables heuristic freshness
     * @param negative the lifetime of error responses
     */
    public record Defaults(long success, long maxHeuristic, long negative) {}

    /** §4.2.1. {@code responseTime} replaces a missing date. */
    public static long lifetime(
            CacheControl control, boolean targeted, Times times, int status, long responseTime, Defaults defaults) {
        if (control.sMaxAge() >= 0) {
            return control.sMaxAge();
        }
        if (control.maxAge() >= 0) {
            return control.maxAge();
        }
        long date = times.date() == HttpDate.NONE ? responseTime : times.date();
        if (times.expires() != HttpDate.NONE && !targeted) {
            return Math.clamp(times.expires() - date, 0, CacheControl.MAX);
        }
        return defaultLifetime(control, times, status, date, defaults);
    }

    private static long defaultLifetime(CacheControl control, Times times, int status, long date, Defaults defaults) {
        boolean heuristic = Storability.isHeuristic(status) || control.isPublic();
        if (heuristic && status >= 400 && defaults.negative() > 0) {
            return defaults.negative();
        }
        if (Storability.isHeuristic(status) && status < 300 && defaults.success() > 0) {
            return defaults.success();
        }
        if (!heuristic || times.lastModified() == HttpDate.NONE) {
            return 0;
        }
        long unchanged = Math.max(0, date - times.lastModified());
        return Math.min(defaults.maxHeuristic(), unchanged / HEURISTIC_PART);
    }

    /**
     * §4.2.3: the age on arrival. An upstream clock that runs ahead cannot reduce it below the reported age.
     *
     * @param ageValue the {@code Age} header, or 0
     */
    public static long initialAge(long ageValue, long date, long requestTime, long responseTime) {
        long apparent = date == HttpDate.NONE ? 0 : Math.max(0, responseTime - date);
        long corrected = ageValue + Math.max(0, responseTime - requestTime);
        return Math.min(CacheControl.MAX, Math.max(apparent, corrected));
    }

    /** §5.1: a malformed header is ignored; of several values the first counts. */
    public static long ageValue(String text) {
        int comma = text.indexOf(',');
        String first = (comma < 0 ? text : text.substring(0, comma)).strip();
        long value = 0;
        for (int i = 0; i < first.length(); i++) {
            int digit = first.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return 0;
            }
            value = Math.min(CacheControl.MAX, value * 10 + digit);
        }
        return value;
    }
}
