package io.weir.node.auth.token;

import io.weir.node.auth.Revocations;
import io.weir.node.auth.decide.TokenRules.TokenVerdict;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A login session decoded from its cookie. Thread-safe. */
public final class SessionToken extends VerifiedToken {
    private final Map<String, Object> claims;
    private final String id;
    private final long started;
    private final long seen;
    private final Use use;
    private final Grant grant;
    private final Login login;
    private final byte[] accessTokenLine;
    private final List<String> names;
    private final Selected selected;

    /**
     * @param recorded how the claims were selected; empty if the cookie does not record it
     * @param knownGroups patterns of the groups whose membership the claims have
     */
    record Selected(Optional<ClaimSelection> recorded, List<String> knownGroups) {}

    /**
     * The session's refresh state.
     *
     * @param checked the last check with the issuer, in Unix seconds; 0 disables refresh
     * @param refreshToken empty if none was issued
     * @param accessToken empty unless it is forwarded
     * @param accessEnd its expiry in Unix seconds; {@link Long#MAX_VALUE} if unknown
     */
    record Grant(long checked, String refreshToken, String accessToken, long accessEnd) {
        static final Grant NONE = new Grant(0, "", "", Long.MAX_VALUE);

        /** Omits the token. */
        @Override
        public String toString() {
            return "a grant";
        }
    }

    /**
     * What a session keeps of its login.
     *
     * @param page where the login led
     * @param idToken for the logout at the issuer; empty if not kept
     */
    record Login(String state, String page, String idToken) {
        static final Login NONE = new Login("", "", "");

        private static final int MAX_PAGE_LENGTH = 300;
        /** It is sent in a URL, which servers limit to 8 KiB or less. */
        private static final int MAX_ID_TOKEN_LENGTH = 4_096;

        static Login of(LoginTicket ticket, String idToken) {
            return new Login(
                    ticket.state(),
                    ticket.returnTo().length() > MAX_PAGE_LENGTH ? "" : ticket.returnTo(),
                    idToken.length() > MAX_ID_TOKEN_LENGTH ? "" : idToken);
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "a login";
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
            Login login,
            byte[] accessTokenLine,
            List<String> names,
            Selected selected) {
        super(hash, new TokenVerdict.Valid(Long.MIN_VALUE, end));
        this.claims = Collections.unmodifiableMap(claims);
        this.id = id;
        this.started = started;
        this.seen = seen;
        this.use = use;
        this.grant = grant;
        this.login = login;
        this.accessTokenLine = accessTokenLine;
        this.names = names;
        this.selected = selected;
        use.until(end);
    }

    @Override
    public Map<String, Object> claims() {
        return claims;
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

    /** Whether it comes from a later refresh. */
    public boolean isNewerThan(SessionToken other) {
        return checked() > other.checked();
    }

    /** The page for a callback with this state that is opened again. */
    public String pageOfLogin(String state) {
        return login.state.equals(state) && !login.page.isEmpty() ? login.page : "/";
    }

    /** The header line that forwards the access token, or nothing; not to be modified. */
    public byte[] accessTokenLine() {
        return accessTokenLine;
    }

    /** Patterns of the groups whose membership is known. */
    public List<String> knownGroups() {
        return selected.knownGroups;
    }

    Optional<ClaimSelection> selection() {
        return selected.recorded;
    }

    Login login() {
        return login;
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
