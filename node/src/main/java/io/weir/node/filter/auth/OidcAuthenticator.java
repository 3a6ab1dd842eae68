package io.weir.node.filter.auth;

import io.weir.config.model.Credential;
import io.weir.node.filter.auth.token.Logins;
import io.weir.node.filter.auth.token.SessionToken;
import io.weir.node.state.Revocations;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Tenure;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates browsers by session cookie. Without a session or another sufficient credential, {@link
 * AuthenticateFilter} starts a login.
 */
final class OidcAuthenticator implements Authenticator {
    private static final Object NOTHING = new Object();

    private final Credential.Oidc policy;
    private final AuthenticatorParts parts;
    private final Logins logins;
    private final LoginCookies cookies;
    private final LoginPages pages;
    private final TokenIdentities identities;
    private final Revocations revocations;
    private final Stripping stripping;

    OidcAuthenticator(Credential.Oidc policy, AuthenticatorParts parts) {
        this.policy = policy;
        this.parts = parts;
        logins = parts.ports().providers().logins(policy);
        cookies = new LoginCookies(policy.session().cookie());
        pages = new LoginPages(policy, logins, cookies, parts.ports().replays());
        revocations = parts.ports().revocations();
        stripping = parts.stripping();
        identities = new TokenIdentities(
                parts.consumers(),
                revocations,
                policy.issuer(),
                policy.mapping(),
                "oidc",
                policy.groups().isEmpty() ? ConsumerPlan.ALL_GROUPS : policy.groups());
    }

    @Override
    public LoginPages login() {
        return pages;
    }

    /** An expired session counts as absent, not invalid, because cookies outlive their sessions. */
    @Override
    public Result examine(FilterContext exchange, Later later) {
        strip(exchange);
        SessionToken session = cookies.read(exchange.head(), logins.sessions());
        if (session == null) {
            return Result.ABSENT;
        }
        if (logins.sessions().isStale(session) && !session.isRevoked(revocations)) {
            logins.refresh(
                    session,
                    parts.ports().replays(),
                    exchange.loop(),
                    value -> later.examined(refreshed(exchange, session, value)));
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
            setSession(exchange, value);
        }
        return logins.sessions().isOutdated(session) ? Result.UNAVAILABLE : concluded(session);
    }

    private Result known(FilterContext exchange, SessionToken session) {
        Result result = concluded(session);
        String renewed = result instanceof Result.Known ? logins.sessions().renewed(session) : null;
        if (renewed != null) {
            setSession(exchange, renewed);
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
        Object concluded = session.concluded(this, version, NOTHING);
        if (concluded instanceof Result known) {
            return known;
        }
        Result result = conclude(session);
        session.conclude(this, version, result);
        return result;
    }

    private Result conclude(SessionToken session) {
        if (session.isRevoked(revocations) || identities.isRevoked(session.claims())) {
            return Result.ABSENT;
        }
        Identity identity = identities.of(session.claims());
        return identity == null
                ? Result.STRANGER
                : new Result.Known(identity.during(new Tenure() {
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
}
