package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.node.auth.OidcAuthenticator.LoginCookies;
import io.weir.node.auth.token.LoginFlow;
import io.weir.node.auth.token.LoginFlow.LoginResult;
import io.weir.node.auth.token.SessionToken;
import io.weir.node.state.CoreContext;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.AcceptHeader;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.QueryBytes;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The gateway's login endpoints for one issuer: redirects browsers to the issuer, handles the callback and returns them
 * to the original page. Always ends the exchange. Thread-safe.
 */
final class LoginEndpoints {
    private static final Problem FAILED = Problem.of(403, "login-failed", "Login failed");
    private static final Problem UNAVAILABLE =
            Problem.of(503, "authentication-unavailable", "Authentication is temporarily unavailable");
    private static final Problem BAD_LOGOUT = Problem.of(400, "bad-request", "The request is malformed")
            .withDetail("The logout token is invalid for this client");
    private static final byte[] LOGOUT_TOKEN = Octets.ascii("logout_token");
    private static final int MAX_FORM_LENGTH = 64 * 1024;
    private static final HeaderName ACCEPT = HeaderName.of("accept");
    private static final HeaderName HOST = HeaderName.of("host");
    private static final HeaderName MODE = HeaderName.of("sec-fetch-mode");
    private static final HeaderName REQUESTED_WITH = HeaderName.of("x-requested-with");
    private static final byte[] NAVIGATE = Octets.ascii("navigate");
    private static final byte[] NO_BODY = new byte[0];
    private static final int MAX_PARAMETER_LENGTH = 16_000;

    private final Credential.Oidc policy;
    private final LoginFlow logins;
    private final LoginCookies cookies;
    private final ReplayDetector replays;
    private final Revocations revocations;
    private final byte[] login;
    private final byte[] callback;
    private final byte[] logout;
    private final byte[] backChannelLogout;

    LoginEndpoints(
            Credential.Oidc policy,
            LoginFlow logins,
            LoginCookies cookies,
            ReplayDetector replays,
            Revocations revocations) {
        this.revocations = revocations;
        this.replays = replays;
        this.policy = policy;
        this.logins = logins;
        this.cookies = cookies;
        login = policy.login().getBytes(StandardCharsets.US_ASCII);
        callback = policy.callback().getBytes(StandardCharsets.US_ASCII);
        logout = policy.logout().getBytes(StandardCharsets.US_ASCII);
        backChannelLogout = policy.backChannelLogout().getBytes(StandardCharsets.US_ASCII);
    }

    /** Whether the request is for one of these pages. */
    boolean owns(RequestHead head) {
        Method method = head.method();
        return isPath(head, callback)
                || isPath(head, login) && method == Method.GET
                || isPath(head, backChannelLogout) && method == Method.POST
                || isPath(head, logout) && (method == Method.GET || method == Method.POST);
    }

    /** Whether the callback belongs to a login started here, not by another client of the issuer. */
    boolean began(RequestHead head) {
        String state = isPath(head, callback) ? parameter(head, "state") : "";
        String ticket = LoginFlow.isState(state) ? Cookies.value(head, logins.cookie(state)) : null;
        return ticket != null && logins.isOurs(state, ticket);
    }

    private static boolean isPath(RequestHead head, byte[] path) {
        return head.pathEnd() - head.pathStart() == path.length
                && Arrays.equals(head.buffer(), head.pathStart(), head.pathEnd(), path, 0, path.length);
    }

    /** Whether this is a browser navigation rather than a script, form or image request. */
    static boolean isNavigation(RequestHead head) {
        if (head.method() != Method.GET && head.method() != Method.HEAD || head.indexOf(REQUESTED_WITH, 0) >= 0) {
            return false;
        }
        int mode = head.indexOf(MODE, 0);
        if (mode >= 0
                && !Octets.equalsIgnoreCase(head.buffer(), head.valueStart(mode), head.valueEnd(mode), NAVIGATE)) {
            return false;
        }
        String accept = head.joined(ACCEPT, ",");
        return accept != null && AcceptHeader.names(accept, "text/html");
    }

    Outcome serve(FilterContext exchange) {
        RequestHead head = exchange.head();
        if (isPath(head, callback)) {
            return handleCallback(exchange);
        }
        if (isPath(head, backChannelLogout)) {
            return endSessions(exchange);
        }
        return isPath(head, login) ? begin(exchange, safeReturnUrl(parameter(head, "to"))) : handleLogout(exchange);
    }

    /** Starts a login that returns to the requested page. */
    Outcome begin(FilterContext exchange) {
        return begin(exchange, requestedUrl(exchange.head()));
    }

    private Outcome begin(FilterContext exchange, String returnTo) {
        return begin(exchange, returnTo, true);
    }

    private Outcome begin(FilterContext exchange, String returnTo, boolean mayWait) {
        String base = base(exchange);
        LoginFlow.Start start = base.isEmpty() ? null : logins.start(base, returnTo);
        if (start == null) {
            boolean waits = mayWait
                    && !base.isEmpty()
                    && logins.await(exchange.loop(), () -> exchange.resume(begin(exchange, returnTo, false)));
            return waits ? Outcome.WAIT : deny(exchange, UNAVAILABLE);
        }
        exchange.response()
                .addHeader(
                        "Set-Cookie",
                        start.cookie() + "=" + start.value()
                                + attributes(
                                        exchange,
                                        loginPath(),
                                        isForHost() ? LoginFlow.LOGIN_TIMEOUT_SECONDS : LoginFlow.REMEMBERED_SECONDS));
        return redirect(exchange, 302, start.location());
    }

    /** Makes the browser send the request again, with the cookies that it has by then. */
    static void repeat(FilterContext exchange) {
        RequestHead head = exchange.head();
        redirect(
                exchange,
                307,
                LocationRewriter.absolute(head.forwardedPath())
                        + (head.hasQuery() ? "?" + head.text(head.queryStart(), head.queryEnd()) : ""));
    }

    private static Outcome redirect(FilterContext exchange, int status, String location) {
        exchange.response().addHeader("Location", location);
        exchange.response().addHeader("Cache-Control", "no-store");
        exchange.response().send(status, "", NO_BODY);
        return Outcome.RESPONDED;
    }

    private static Outcome deny(FilterContext exchange, Problem problem) {
        exchange.response().addHeader("Cache-Control", "no-store");
        return exchange.deny(problem);
    }

    /** The external scheme and authority. */
    private String base(FilterContext exchange) {
        if (policy.baseUrl().isPresent()) {
            return policy.baseUrl().get().toString();
        }
        String host = exchange.head().header(HOST);
        String scheme = exchange.isSecure() ? "https://" : "http://";
        return host == null || host.isEmpty() ? "" : scheme + host.toLowerCase(Locale.ROOT);
    }

    /** The request's path and query, sanitized by {@link #onThisHost}. */
    private static String requestedUrl(RequestHead head) {
        String query = head.text(head.queryStart(), head.queryEnd());
        return onThisHost(head.forwardedPath() + (query.isEmpty() ? "" : "?" + query));
    }

    /** Sanitizes a client-supplied return URL against header injection. */
    private static String safeReturnUrl(String page) {
        return page.startsWith("/") && page.chars().allMatch(c -> c > 0x20 && c < 0x7f) ? onThisHost(page) : "/";
    }

    /** Prevents open redirects: the result has exactly one leading slash and is appended to {@link #base}. */
    private static String onThisHost(String page) {
        return "/" + page.replaceFirst("^/+", "");
    }

    private Outcome handleCallback(FilterContext exchange) {
        RequestHead head = exchange.head();
        String state = parameter(head, "state");
        boolean possible = LoginFlow.isState(state) && head.method() == Method.GET;
        String ticket = possible ? Cookies.value(head, logins.cookie(state)) : null;
        // A later login may have taken the cookie's name, and still needs the cookie.
        if (ticket == null || !logins.isOurs(state, ticket)) {
            // Not an error if the user is already logged in, e.g. after navigating back or using another tab.
            SessionToken session = isNavigation(head) ? cookies.read(head, logins.sessions()) : null;
            return session == null
                    ? fail(exchange, "/")
                    : redirect(exchange, 302, base(exchange) + session.pageOfLogin(state));
        }
        exchange.response().addHeader("Set-Cookie", logins.cookie(state) + "=" + attributes(exchange, loginPath(), 0));
        String error = parameter(head, "error");
        if ("server_error".equals(error) || "temporarily_unavailable".equals(error)) { // RFC 6749 §4.1.2.1
            return deny(exchange, UNAVAILABLE);
        }
        LoginFlow.CallbackParameters brought =
                new LoginFlow.CallbackParameters(state, parameter(head, "code"), parameter(head, "iss"));
        boolean waits = !logins.isReady()
                && logins.await(exchange.loop(), () -> exchange.resume(end(exchange, brought, ticket)));
        return waits ? Outcome.WAIT : end(exchange, brought, ticket);
    }

    private Outcome end(FilterContext exchange, LoginFlow.CallbackParameters brought, String ticket) {
        LoginResult ended = logins.end(
                brought,
                ticket,
                CoreContext.of(exchange).callContext(),
                exchange.loop(),
                outcome -> exchange.resume(arrived(exchange, outcome)));
        return ended == null ? Outcome.WAIT : arrived(exchange, ended);
    }

    private Outcome arrived(FilterContext exchange, LoginResult ended) {
        return switch (ended) {
            case LoginResult.LoggedIn in -> {
                setSession(exchange, in.cookie());
                yield redirect(exchange, 302, base(exchange) + in.returnTo());
            }
            case LoginResult.Late late -> begin(exchange, late.returnTo());
            case LoginResult.Failed failed -> fail(exchange, failed.returnTo());
            case LoginResult.Unknown _ -> deny(exchange, UNAVAILABLE);
        };
    }

    private Outcome fail(FilterContext exchange, String returnTo) {
        exchange.log().denialReason(DenialReason.LOGIN_FAILED);
        if (isNavigation(exchange.head())) {
            LoginErrorPage.of(
                            "You could not be logged in",
                            "The login was cancelled, took too long, or was begun in another browser.")
                    .link("Try again", retryUrl(returnTo))
                    .respond(exchange, FAILED);
        }
        return deny(exchange, FAILED);
    }

    /**
     * The retry link. A login path next to the callback is almost certainly on the same route; otherwise the original
     * page starts the login.
     */
    private String retryUrl(String returnTo) {
        return folder(policy.login()).equals(folder(policy.callback()))
                ? policy.login() + "?to=" + URLEncoder.encode(returnTo, StandardCharsets.UTF_8)
                : returnTo;
    }

    private static String folder(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    /** Rejects a user who is valid at the issuer but not admitted here. Another login would not help. */
    Outcome reject(FilterContext exchange, Problem problem) {
        if (isNavigation(exchange.head())) {
            LoginErrorPage.of(
                            "You may not use this service",
                            "You are logged in, but your account has no access here. Request access, or log in with another account.")
                    .link("Log out", policy.logout())
                    .respond(exchange, problem);
        }
        return deny(exchange, problem);
    }

    /** Handles a logout request from the issuer (OpenID Connect Back-Channel Logout §2.5). */
    private Outcome endSessions(FilterContext exchange) {
        Outcome collected = exchange.body().collect(MAX_FORM_LENGTH, () -> exchange.resume(readLogout(exchange)));
        return collected == Outcome.CONTINUE ? readLogout(exchange) : collected;
    }

    private Outcome readLogout(FilterContext exchange) {
        byte[] form = exchange.body().bytes();
        long range = form == null ? -1 : QueryBytes.find(form, 0, form.length, LOGOUT_TOKEN);
        if (range < 0) {
            return respondEmpty(exchange, 400);
        }
        // A compact token needs no form decoding.
        byte[] token = Arrays.copyOfRange(form, (int) (range >>> 32), (int) range);
        exchange.loop()
                .execute(() -> logins.endSessions(
                        token,
                        replays,
                        revocations,
                        exchange.loop(),
                        status -> exchange.resume(respondEmpty(exchange, status))));
        return Outcome.WAIT;
    }

    private static Outcome respondEmpty(FilterContext exchange, int status) {
        exchange.response().addHeader("Cache-Control", "no-store");
        if (status == 200) {
            exchange.response().send(status, "", NO_BODY);
        } else {
            exchange.deny(status == 400 ? BAD_LOGOUT : UNAVAILABLE);
        }
        return Outcome.RESPONDED;
    }

    private Outcome handleLogout(FilterContext exchange) {
        SessionToken session = cookies.read(exchange.head(), logins.sessions());
        setSession(exchange, "");
        String location = logins.afterLogout(base(exchange), Optional.ofNullable(session));
        if (session == null) {
            return redirect(exchange, 303, location);
        }
        // Copies of the cookie must be invalid by the time the browser shows the logout.
        logins.end(session, "logout")
                .thenRunAsync(() -> exchange.resume(redirect(exchange, 303, location)), exchange.loop());
        return Outcome.WAIT;
    }

    /** @param value empty deletes the session cookie */
    void setSession(FilterContext exchange, String value) {
        long max = policy.session().lifetime().toSeconds();
        cookies.write(
                exchange,
                value,
                attributes(exchange, "/", (int) Math.min(max, Integer.MAX_VALUE)),
                attributes(exchange, "/", 0));
    }

    /** {@code __Host-} cookies must cover the whole host and cannot be set by another (RFC 6265bis §4.1.3.2). */
    private String loginPath() {
        return isForHost() ? "/" : policy.callback();
    }

    /** If so, login cookies accompany every request and are kept only while they are valid. */
    private boolean isForHost() {
        return policy.session().cookie().startsWith("__Host-");
    }

    private String attributes(FilterContext exchange, String path, int seconds) {
        boolean secure = base(exchange).startsWith("https:");
        return "; Path=" + path + "; Max-Age=" + seconds + "; HttpOnly; SameSite=Lax" + (secure ? "; Secure" : "");
    }

    private static String parameter(RequestHead head, String name) {
        byte[] into = new byte[Math.min(MAX_PARAMETER_LENGTH, head.queryEnd() - head.queryStart())];
        long range = QueryBytes.find(
                head.buffer(), head.queryStart(), head.queryEnd(), name.getBytes(StandardCharsets.US_ASCII));
        int length = range < 0 ? -1 : QueryBytes.decode(head.buffer(), (int) (range >>> 32), (int) range, into);
        return length < 0 ? "" : new String(into, 0, length, StandardCharsets.UTF_8);
    }

    /**
     * An HTML error page with an optional link.
     *
     * @param action the link text; empty for no link
     * @param target a URL on this host
     */
    private record LoginErrorPage(String title, String text, String action, String target) {
        private static final String PAGE = """
            <!DOCTYPE html>
            <html lang="en">
            <head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>%1$s</title>
            <style>body { font: 1.1em/1.5 system-ui, sans-serif; max-width: 32em; margin: 15vh auto; padding: 0 1em }
            small { color: #666 }</style></head>
            <body><h1>%1$s</h1>
            <p>%2$s</p>
            <p><a href="%4$s">%3$s</a></p>
            <p><small>urn:weir:problem:%5$s, request %6$s</small></p></body>
            </html>
            """;

        static LoginErrorPage of(String title, String text) {
            return new LoginErrorPage(title, text, "", "/");
        }

        LoginErrorPage link(String newAction, String newTarget) {
            return new LoginErrorPage(title, text, newAction, newTarget);
        }

        /** Sends the page with the problem's status. */
        void respond(FilterContext exchange, Problem problem) {
            exchange.response().addHeader("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
            exchange.response().addHeader("X-Content-Type-Options", "nosniff");
            String page = PAGE.formatted(
                    escaped(title),
                    escaped(text),
                    escaped(action),
                    escaped(target),
                    escaped(problem.type()),
                    escaped(exchange.requestId()));
            exchange.response()
                    .send(problem.status(), "text/html; charset=utf-8", page.getBytes(StandardCharsets.UTF_8));
        }

        /** Escapes HTML text and quoted attribute values. */
        private static String escaped(String text) {
            return text.replace("&", "&amp;")
                    .replace("<", "&lt;")
                    .replace(">", "&gt;")
                    .replace("\"", "&quot;")
                    .replace("'", "&#39;");
        }
    }
}
