package io.weir.node.filter.auth.token;

import io.weir.node.decide.auth.TokenRules.TokenVerdict;
import io.weir.node.state.Revocations;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** A login session decoded from its cookie. Thread-safe. */
public final class SessionToken extends VerifiedToken {
    private final String id;
    private final long started;
    private final long seen;
    private final Use use;
    private final Grant grant;
    private final List<String> names;

    /**
     * The session's refresh state.
     *
     * @param checked the last check with the issuer, in Unix seconds; 0 disables refresh
     * @param refreshToken empty if none was issued
     */
    record Grant(long checked, String refreshToken) {
        static final Grant NONE = new Grant(0, "");

        /** Omits the token. */
        @Override
        public String toString() {
            return "a grant";
        }
    }

    /** The latest use of a session on this node, across all its cookies. */
    static final class Use {
        private final AtomicLong endSeconds = new AtomicLong();

        void until(long seconds) {
            endSeconds.accumulateAndGet(seconds, Math::max);
        }
    }

    /**
     * @param started the login time, in Unix seconds
     * @param seen the last use recorded in the cookie
     * @param names its back-channel logout names
     */
    SessionToken(
            byte[] hash,
            String id,
            long started,
            long seen,
            long end,
            Map<String, Object> claims,
            Use use,
            Grant grant,
            List<String> names) {
        super(hash, claims, new TokenVerdict.Valid(Long.MIN_VALUE, end));
        this.id = id;
        this.started = started;
        this.seen = seen;
        this.use = use;
        this.grant = grant;
        this.names = names;
        use.until(end);
    }

    /** Names the session, for its revocation. */
    public String id() {
        return id;
    }

    /** The expiry time, extended whenever this node sees a newer cookie of the session. */
    @Override
    public long endMillis() {
        return millis(use.endSeconds.get());
    }

    /** Whether it was revoked directly or by a back-channel logout after the login. */
    public boolean isRevoked(Revocations revocations) {
        if (revocations.isRevoked(Revocations.Kind.SESSION, id)) {
            return true;
        }
        for (int i = 0; i < names.size(); i++) {
            if (revocations.revokedAtMillis(Revocations.Kind.SESSION, names.get(i)) >= started * 1_000) {
                return true;
            }
        }
        return false;
    }

    Grant grant() {
        return grant;
    }

    long checked() {
        return grant.checked;
    }

    String refreshToken() {
        return grant.refreshToken;
    }

    void usedUntil(long seconds) {
        use.until(seconds);
    }

    long started() {
        return started;
    }

    long seen() {
        return seen;
    }
}
