package io.weir.policy.cache.decide;

/** Decides how a stored response may be used (RFC 9111 §4, §5.2.1; RFC 5861). */
public enum CacheReuse {
    /** Serve it. */
    FRESH,
    /** Serve it stale, as the client permits. */
    STALE,
    /** Serve it stale and refresh it in the background. */
    STALE_REFRESH,
    /** Revalidate with the upstream first. */
    ASK,
    /** The request is {@code only-if-cached} and the stored response is unusable: 504. */
    NOTHING;

    /**
     * The current state of the stored response.
     *
     * @param age in seconds, like {@code lifetime}
     */
    public record Stored(CacheControl control, long age, long lifetime) {
        long staleness() {
            return age - lifetime;
        }

        boolean isFresh() {
            return lifetime > age;
        }

        /** Whether it can be served to a request without cache directives. */
        public boolean isGood() {
            return isFresh() && !control.noCache();
        }
    }

    /** @param request derived from {@code Pragma} if {@code Cache-Control} is absent (§5.4) */
    public static CacheReuse of(CacheControl request, Stored stored) {
        CacheReuse found = unless(request, stored);
        return found == ASK && request.onlyIfCached() ? NOTHING : found;
    }

    private static CacheReuse unless(CacheControl request, Stored stored) {
        // A reload sends max-age=0, which must apply even within the first second.
        boolean tooOld = request.maxAge() == 0 || request.maxAge() > 0 && stored.age() > request.maxAge();
        boolean notLongEnough = request.minFresh() >= 0 && stored.lifetime() - stored.age() < request.minFresh();
        if (request.noCache() || stored.control().noCache() || tooOld || notLongEnough) {
            return ASK;
        }
        if (stored.isFresh()) {
            return FRESH;
        }
        if (stored.control().forbidsStale()) {
            return ASK;
        }
        if (request.maxStale() == CacheControl.MAX || stored.staleness() <= request.maxStale()) {
            return STALE;
        }
        return stored.staleness() <= stored.control().staleWhileRevalidate() ? STALE_REFRESH : ASK;
    }

    /** RFC 5861 §4: the errors that a stale response may replace. */
    public static boolean isFailure(int status) {
        return status == 500 || status >= 502 && status <= 504;
    }

    /** Whether it may be served when the upstream fails (RFC 5861 §4). */
    public static boolean mayServeOnError(CacheControl request, Stored stored) {
        if (stored.isFresh()) {
            return !stored.control().noCache() && !request.noCache();
        }
        long bound = Math.max(request.staleIfError(), stored.control().staleIfError());
        return !stored.control().forbidsStale() && !request.noCache() && stored.staleness() <= bound;
    }
}
