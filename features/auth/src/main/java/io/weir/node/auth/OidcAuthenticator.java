package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.Authenticator.CredentialStripper;
import io.weir.node.auth.token.LoginFlow;
import io.weir.node.auth.token.SessionToken;
import io.weir.node.auth.token.Sessions;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates browsers by session cookie. Without a session or another sufficient credential, {@link
 * AuthenticateFilter} starts a login.
 */
final class OidcAuthenticator implements Authenticator {
    private static final Object NOTHING = new Object();

    private final Credential.Oidc policy;
    private final AuthenticatorContext parts;
    private final LoginFlow logins;
    private final LoginCookies cookies;
    private final LoginEndpoints pages;
    private final TokenIdentities identities;
    private final Revocations revocations;
    private final CredentialStripper stripping;
    private final @Nullable HeaderName accessTokenHeader;

    OidcAuthenticator(Credential.Oidc policy, AuthenticatorContext parts) {
        this.policy = policy;
        this.parts = parts;
        logins = parts.ports().providers().logins(policy, parts.ports().mayCallServers());
        cookies = new LoginCookies(policy.session().cookie());
        pages = new LoginEndpoints(
                policy, logins, cookies, parts.ports().replays(), parts.ports().revocations());
        revocations = parts.ports().revocations();
        stripping = parts.stripping();
        accessTokenHeader = policy.accessTokenHeader().map(HeaderName::of).orElse(null);
        identities = new TokenIdentities(
                parts.consumers(), revocations, _ -> policy.issuer(), policy.mapping(), TokenIdentities.LOGIN);
    }

    @Override
    public LoginEndpoints login() {
        return pages;
    }

    /** An expired session counts as absent, not invalid, because cookies outlive their sessions. */
    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        strip(exchange);
        SessionToken session = cookies.read(exchange.head(), logins.sessions());
        if (session == null) {
            return Result.ABSENT;
        }
        if (logins.sessions().isStale(session) && !session.isRevoked(revocations)) {
            logins.refresh(
                    session,
                    parts.ports().replays(),
                    CoreContext.of(exchange).callContext(),
                    exchange.loop(),
                    value -> later.onResult(refreshed(exchange, session, value)),
                    () -> {
                        LoginEndpoints.repeat(exchange);
                        later.onResult(Result.RESPONDED);
                    });
            return Result.PENDING;
        }
        return known(exchange, session);
    }

    /** @param value the new cookie value; empty if the session has ended, null if unchanged */
    private Result refreshed(FilterContext exchange, SessionToken old, @Nullable String value) {
        SessionToken session = old;
        if (value != null) {
            session = value.isEmpty() ? null : LoginCookies.open(value, logins.sessions());
            if (session == null) {
                return Result.ABSENT;
            }
            if (session.isNewerThan(old) && logins.sessions().isStale(session)) {
                // The browser has missed this cookie for so long that it needs a refresh too.
                pages.setSession(exchange, value);
                LoginEndpoints.repeat(exchange);
                return Result.RESPONDED;
            }
            setSession(exchange, value);
        }
        return logins.sessions().isOutdated(session) ? Result.UNAVAILABLE : admit(exchange, session);
    }

    private Result known(FilterContext exchange, SessionToken session) {
        Result result = admit(exchange, session);
        String renewed =
                result instanceof Result.ValidCredential ? logins.sessions().renewed(session) : null;
        if (renewed != null) {
            setSession(exchange, renewed);
        }
        return result;
    }

    private Result admit(FilterContext exchange, SessionToken session) {
        Result result = concluded(session);
        if (accessTokenHeader != null && result instanceof Result.ValidCredential) {
            exchange.request().removeClientHeader(accessTokenHeader);
            exchange.request().addLines(session.accessTokenLine());
        }
        return result;
    }

    private void setSession(FilterContext exchange, String value) {
        pages.setSession(exchange, value);
        // The backend may allow caching, which would store this user's cookie (RFC 9111 §7.3).
        exchange.response().addHeader("Cache-Control", "no-store");
    }

    /** Cached until the configuration or the revocation list changes. */
    private Result concluded(SessionToken session) {
        long version = revocations.version();
        Object concluded = session.cachedResult(this, version, NOTHING);
        if (concluded instanceof Result known) {
            return known;
        }
        Result result = conclude(session);
        session.cacheResult(this, version, result);
        return result;
    }

    private Result conclude(SessionToken session) {
        if (session.isRevoked(revocations) || identities.isRevoked(session.claims())) {
            return Result.ABSENT;
        }
        Identity identity = identities.of(session.claims(), session.knownGroups());
        return identity == null
                ? Result.STRANGER
                : new Result.ValidCredential(identity.limitedTo(new CredentialLifetime() {
                    @Override
                    public long endMillis() {
                        return session.endMillis();
                    }

                    @Override
                    public boolean isRevoked() {
                        return session.isRevoked(revocations);
                    }

                    @Override
                    public long version() {
                        return revocations.version();
                    }
                }));
    }

    @Override
    public void strip(FilterContext exchange) {
        cookies.drop(exchange, stripping.keeps());
    }

    @Override
    public boolean isRepeated(RequestHead head) {
        return Cookies.isRepeated(head, policy.session().cookie());
    }

    @Override
    public String challenge(boolean wrong) {
        return "Cookie realm=\"weir\"";
    }

    /**
     * OIDC cookies. {@code NAME} holds the session. Browsers limit a cookie to 4096 bytes, so a longer session starts with
     * {@code COUNT.} and continues in {@code NAME.1} and so on. {@code NAME-STATE} holds a login in progress. Immutable.
     */
    static final class LoginCookies {
        /** Leaves room for name and attributes within the browser limit. */
        static final int MAX_LENGTH = Sessions.MAX_PART_LENGTH;

        /** Limit on the cookies with the session's name that are opened for one request. */
        private static final int MAX_TRIED = 4;

        private static final int STATE_PART = 8;
        /** Sealed values are longer, so a backend's shorter cookie with such a name is forwarded. */
        private static final int MIN_STATE_LENGTH = 100;

        private final String session;

        LoginCookies(String session) {
            this.session = session;
        }

        /** Strips all login cookies, except the session if the policy forwards it. */
        void drop(FilterContext exchange, boolean keepsSession) {
            for (String name : Cookies.names(exchange.head(), session)) {
                boolean ofSession = name.length() == session.length() || isPart(name);
                if (ofSession ? !keepsSession : isOfLogin(exchange.head(), name)) {
                    exchange.request().removeCookie(name);
                }
            }
        }

        private boolean isPart(String name) {
            return name.length() == session.length() + 2
                    && name.charAt(session.length()) == '.'
                    && Character.isDigit(name.charAt(session.length() + 1));
        }

        private boolean isOfLogin(RequestHead head, String name) {
            long value = Cookies.range(head, name);
            return name.length() == session.length() + 1 + STATE_PART
                    && name.charAt(session.length()) == '-'
                    && (int) value - (int) (value >>> 32) >= MIN_STATE_LENGTH;
        }

        /** The request's session, or null if absent or expired. */
        @Nullable
        SessionToken read(RequestHead head, Sessions sessions) {
            long range = Cookies.range(head, session);
            if (range < 0) {
                return null;
            }
            SessionToken first = read(head, sessions, head.buffer(), (int) (range >>> 32), (int) range);
            return first == null && Cookies.isRepeated(head, session) ? readOthers(head, sessions) : first;
        }

        /** A cookie of the same name for a parent domain or a longer path can come first, and no login replaces it. */
        private @Nullable SessionToken readOthers(RequestHead head, Sessions sessions) {
            List<String> values = Cookies.values(head, session);
            SessionToken found = null;
            for (int i = 1; found == null && i < Math.min(values.size(), MAX_TRIED); i++) {
                byte[] value = values.get(i).getBytes(StandardCharsets.ISO_8859_1);
                found = read(head, sessions, value, 0, value.length);
            }
            return found;
        }

        private @Nullable SessionToken read(RequestHead head, Sessions sessions, byte[] buffer, int start, int end) {
            if (end - start > 1 && buffer[start + 1] == '.') {
                byte[] whole = joined(head, new String(buffer, start, end - start, StandardCharsets.ISO_8859_1));
                return sessions.open(Sha256.scratch(whole, 0, whole.length), whole, 0, whole.length);
            }
            return sessions.open(Sha256.scratch(buffer, start, end), buffer, start, end);
        }

        /** Opens a cookie value that has not been sent yet. */
        static @Nullable SessionToken open(String value, Sessions sessions) {
            byte[] whole = value.getBytes(StandardCharsets.ISO_8859_1);
            return sessions.open(Sha256.scratch(whole, 0, whole.length), whole, 0, whole.length);
        }

        private byte[] joined(RequestHead head, String first) {
            StringBuilder whole = new StringBuilder(first.substring(2));
            int count = Math.min(Character.digit(first.charAt(0), 10), Sessions.MAX_PARTS);
            for (int part = 1; part < count; part++) {
                String more = Cookies.value(head, session + "." + part);
                whole.append(more == null ? "" : more);
            }
            return whole.toString().getBytes(StandardCharsets.ISO_8859_1);
        }

        /**
         * Replaces the browser's session.
         *
         * @param value empty deletes it
         * @param attributes appended to each cookie
         * @param gone the attributes that delete a cookie
         */
        void write(FilterContext exchange, String value, String attributes, String gone) {
            int parts = (value.length() + MAX_LENGTH - 1) / MAX_LENGTH;
            String count = parts > 1 ? parts + "." : "";
            set(
                    exchange,
                    session,
                    count + value.substring(0, Math.min(MAX_LENGTH, value.length())),
                    parts,
                    attributes,
                    gone);
            for (int part = 1; part < parts; part++) {
                String piece = value.substring(part * MAX_LENGTH, Math.min((part + 1) * MAX_LENGTH, value.length()));
                set(exchange, session + "." + part, piece, parts, attributes, gone);
            }
            for (String name : Cookies.names(exchange.head(), session + ".")) {
                if (isPart(name) && Character.digit(name.charAt(name.length() - 1), 10) >= parts) {
                    set(exchange, name, "", 0, attributes, gone);
                }
            }
        }

        private static void set(
                FilterContext exchange, String name, String value, int parts, String attributes, String gone) {
            exchange.response().addHeader("Set-Cookie", name + "=" + value + (parts == 0 ? gone : attributes));
        }
    }
}
