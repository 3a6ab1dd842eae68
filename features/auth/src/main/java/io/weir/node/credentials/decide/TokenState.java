package io.weir.node.credentials.decide;

/**
 * What the nodes know of one client's token. It is stored as JSON, so fields may only be added. Times are Unix milliseconds.
 *
 * @param claimedUntil a node is fetching, and others wait until then
 */
public record TokenState(Token token, Outage outage, long claimedUntil) {
    public static final TokenState NONE = new TokenState(new Token("", 0, 0, 0), Outage.NONE, 0);

    /** Covers the way to the backend and the differences between clocks. */
    private static final long MAX_MARGIN = 5_000;

    /** A time that is further ahead was taken before the clock was set back, or from a wrong clock. */
    private static final long MAX_SKEW = 60_000;

    private static final long FIRST_RETRY = 1_000;
    private static final long MAX_RETRY = 15_000;
    private static final long FIRST_REPLACEMENT = 10_000;
    private static final long MAX_REPLACEMENT = 300_000;

    /**
     * @param issuedAt when it was requested
     * @param rejections how many tokens in a row were replaced before it because of a 401
     */
    public record Token(String value, long issuedAt, long expiresAt, int rejections) {
        private long margin() {
            return Math.min(MAX_MARGIN, (expiresAt - issuedAt) / 10);
        }

        private boolean isFromTheFuture(long now) {
            return issuedAt > now + MAX_SKEW;
        }

        public boolean maySend(long now) {
            return now < expiresAt - margin();
        }

        /** Whether it is likely to outlast the wait for a connection. */
        public boolean isFresh(long now) {
            return now < expiresAt - 2 * margin();
        }

        /** The delay grows, because a new token does not help if the backend rejects all of them. */
        public boolean mayReplace(long now) {
            return rejections == 0 || now >= issuedAt + doubled(FIRST_REPLACEMENT, rejections, MAX_REPLACEMENT);
        }

        @Override
        public String toString() {
            return "a token until " + expiresAt;
        }
    }

    /** Failed fetches in a row. */
    public record Outage(int failures, String cause, long since, long retryAt) {
        public static final Outage NONE = new Outage(0, "", 0, 0);
    }

    /** @param rejected whether a backend has responded to the token with 401 */
    public boolean isDue(long now, boolean rejected) {
        long halfLife = token.issuedAt + (token.expiresAt - token.issuedAt) / 2;
        boolean pauses = now < outage.retryAt && outage.retryAt <= now + MAX_RETRY + MAX_SKEW;
        return !pauses && (now >= halfLife || token.isFromTheFuture(now) || rejected && token.mayReplace(now));
    }

    public TokenState claimed(long until) {
        return new TokenState(token, outage, until);
    }

    public TokenState renewed(String value, long requestedAt, long lifetime, boolean rejected) {
        boolean again = requestedAt - token.issuedAt < 2 * MAX_REPLACEMENT;
        int rejections = rejected ? 1 + (again ? token.rejections : 0) : 0;
        // issuedAt orders the tokens, also if this node's clock is slightly behind.
        long issuedAt = token.isFromTheFuture(requestedAt) ? requestedAt : Math.max(requestedAt, token.issuedAt + 1);
        return new TokenState(new Token(value, issuedAt, requestedAt + lifetime, rejections), Outage.NONE, 0);
    }

    public TokenState failed(String cause, long now) {
        int failures = outage.failures + 1;
        long retryAt = now + doubled(FIRST_RETRY, failures, MAX_RETRY);
        return new TokenState(token, new Outage(failures, cause, failures == 1 ? now : outage.since, retryAt), 0);
    }

    /** Takes over the cluster's state, unless this node has fetched a later token on its own. A token from the future counts as the earlier one. */
    public TokenState following(TokenState shared, long now) {
        boolean sharedIsAhead = shared.token.isFromTheFuture(now);
        boolean keeps =
                sharedIsAhead == token.isFromTheFuture(now) ? shared.token.issuedAt < token.issuedAt : sharedIsAhead;
        return keeps ? claimed(shared.claimedUntil) : shared;
    }

    private static long doubled(long first, int count, long max) {
        return Math.min(max, first << Math.min(count - 1, 20));
    }
}
