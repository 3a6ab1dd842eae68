package io.weir.node.portal;

import io.netty.util.NetUtil;
import io.weir.config.model.Credential;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.browser.decide.CsrfRules;
import io.weir.node.state.DryRun;
import io.weir.node.state.PublicAddress;
import io.weir.node.support.Failures;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.ClientResponse;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.ClientAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the page, and admits calls of the JSON API: it finds the login, rejects other sites and bounds the load. */
final class PortalFilter implements Filter {
    private static final Logger LOG = LoggerFactory.getLogger(PortalFilter.class);
    private static final String API = "/api/";
    private static final int MAX_BODY_BYTES = 4096;
    private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");

    private static final Problem LOGGED_OUT =
            new Problem(401, "unauthenticated", "Authentication required", "Log in first.");
    private static final Problem NO_LOGIN =
            Refusal.forbidden("The portal requires a login, or a token with the claims iss and sub.").problem;
    private static final Problem FOREIGN = Problem.of(403, "cross-origin", "Cross-origin request rejected")
            .withDetail(
                    "A change with a cookie must come from the portal's own origin. Other clients send a bearer token.");
    private static final Problem NOT_JSON =
            new Problem(415, "unsupported-media-type", "Unsupported media type", "The body must be application/json.");
    private static final Problem TOO_OFTEN = new Problem(
            429, "rate-limited", "Too many requests", "Too many calls of the portal. Try again in a few seconds.");
    static final Problem UNAVAILABLE = new Problem(
            503,
            "portal-unavailable",
            "The portal is temporarily unavailable",
            "Try again shortly. A change may still take effect.");

    private final PortalPolicy portal;
    private final String prefix;
    private final Optional<Credential.Oidc> oidc;
    private final CsrfRules csrf;
    private final Optional<Reply> logo;
    private final PortalApi api;
    private final PortalServices services;
    private final BoundedWork workers;

    /** @param origins of other sites that may use the cookie */
    PortalFilter(
            PortalPolicy portal,
            String prefix,
            Optional<Credential.Oidc> oidc,
            List<String> origins,
            Optional<byte[]> logo,
            PortalApi api,
            PortalServices services,
            BoundedWork workers) {
        this.portal = portal;
        this.prefix = prefix;
        this.oidc = oidc;
        this.csrf = new CsrfRules(new BrowserPolicy.Csrf(portal.name(), origins, true));
        this.api = api;
        this.services = services;
        this.workers = workers;
        this.logo = logo.map(
                bytes -> Reply.of(200, PortalPolicy.imageType(portal.logo().orElseThrow()), Reply.DATA_POLICY, bytes)
                        .cacheable());
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        note.accept("the portal responds");
        return onRequest(exchange);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        String whole = head.text(head.pathStart(), head.pathEnd());
        // Other spellings of the path can lead to a route with guards.
        String path = whole.startsWith(prefix) ? whole.substring(prefix.length()) : "?";
        ClientResponse response = exchange.response();
        response.addHeader("X-Content-Type-Options", "nosniff");
        response.addHeader("Referrer-Policy", "same-origin");
        if (path.startsWith(API)) {
            return admit(exchange, path.substring(API.length()));
        }
        if (path.isEmpty()) {
            response.addHeader("Location", prefix + "/");
            return sendEmpty(exchange, 308);
        }
        Optional<Reply> file = path.equals("/logo") ? logo : PageFiles.loaded(path);
        if (file.isEmpty() && !PageFiles.has(path)) {
            return deny(exchange, Refusal.notFound("The portal has no such page.").problem);
        }
        if (!isRead(head)) {
            response.addHeader("Allow", "GET, HEAD");
            return deny(exchange, Problem.METHOD_NOT_ALLOWED);
        }
        if (DryRun.of(exchange) != null) {
            return sendEmpty(exchange, 200);
        }
        return file.isPresent()
                ? file.get().send(exchange)
                : run(exchange, services.places, () -> CompletableFuture.completedFuture(PageFiles.load(path)));
    }

    private static Outcome sendEmpty(FilterContext exchange, int status) {
        return Reply.of(status, "", Reply.DATA_POLICY, new byte[0]).send(exchange);
    }

    /** Whether it has this path below its prefix. {@link UnknownPathFilter} rejects all others. */
    boolean serves(String path) {
        return path.startsWith(API)
                ? !api.methods(path.substring(API.length())).isEmpty()
                : path.isEmpty() || PageFiles.has(path) || path.equals("/logo") && logo.isPresent();
    }

    private static boolean isRead(RequestHead head) {
        return head.method() == Method.GET || head.method() == Method.HEAD;
    }

    private Outcome admit(FilterContext exchange, String path) {
        RequestHead head = exchange.head();
        Identity identity = exchange.identity();
        boolean visitor = identity == null || identity.isAnonymous();
        Optional<Login> login = Optional.ofNullable(identity)
                .flatMap(known ->
                        Login.of(known, oidc.map(Credential.Oidc::issuer).orElse(""), portal));
        if (!visitor && login.isEmpty()) {
            return deny(exchange, NO_LOGIN);
        }
        if (visitor && api.needsLogin(path)) {
            exchange.response()
                    .addHeader("WWW-Authenticate", (oidc.isPresent() ? "Cookie" : "Bearer") + " realm=\"weir\"");
            return deny(exchange, LOGGED_OUT);
        }
        // Browsers add cookies and passwords by themselves, but never a bearer token.
        boolean bearer =
                identity != null && !identity.method().equals("oidc") && startsWith(head, AUTHORIZATION, "bearer ");
        if (!visitor && !bearer && csrf.of(head, exchange.isSecure(), false) != CsrfRules.Verdict.FINE) {
            return deny(exchange, FOREIGN);
        }
        List<String> allowed = api.methods(path);
        String method = isRead(head) ? "GET" : head.methodText();
        if (allowed.isEmpty()) {
            return deny(exchange, Refusal.notFound("The portal's API has no such path.").problem);
        }
        if (!allowed.contains(method)) {
            exchange.response().addHeader("Allow", String.join(", ", allowed));
            return deny(exchange, Problem.METHOD_NOT_ALLOWED);
        }
        if (exchange.body().length() != 0 && !startsWith(head, CONTENT_TYPE, "application/json")) {
            return exchange.ifBody(() -> deny(exchange, NOT_JSON), () -> admit(exchange, login, method, path));
        }
        return admit(exchange, login, method, path);
    }

    private Outcome admit(FilterContext exchange, Optional<Login> login, String method, String path) {
        if (DryRun.of(exchange) != null) {
            return sendEmpty(exchange, 200);
        }
        long wait = take(exchange, login);
        if (wait > 0) {
            exchange.response().addHeader("Retry-After", Long.toString(wait));
            return deny(exchange, TOO_OFTEN);
        }
        Supplier<Outcome> run = () -> call(exchange, login, method, path);
        Outcome collected = exchange.body().collect(MAX_BODY_BYTES, () -> exchange.resume(run.get()));
        return collected == Outcome.CONTINUE ? run.get() : collected;
    }

    private static boolean startsWith(RequestHead head, HeaderName name, String start) {
        String value = head.header(name);
        return value != null && value.regionMatches(true, 0, start, 0, start.length());
    }

    /** A visitor counts by its address. */
    private long take(FilterContext exchange, Optional<Login> login) {
        return login.isEmpty()
                ? services.visits.take(ClientAddress.key(exchange.head().clientAddress()), exchange.nowNanos())
                : (isRead(exchange.head()) ? services.reads : services.changes)
                        .take(login.get().consumer(), exchange.nowNanos());
    }

    private Outcome call(FilterContext exchange, Optional<Login> login, String method, String path) {
        Call call = new Call(
                login,
                NetUtil.bytesToIpAddress(exchange.head().clientAddress()),
                Objects.requireNonNullElse(exchange.body().bytes(), new byte[0]),
                site(exchange),
                new ArrayList<>());
        return run(
                exchange,
                login.isPresent() ? services.places : services.visitorPlaces,
                () -> api.handle(method, prefix + API, path, call));
    }

    private Outcome run(FilterContext exchange, Semaphore places, Supplier<CompletionStage<Reply>> work) {
        if (!places.tryAcquire()) {
            return deny(exchange, UNAVAILABLE);
        }
        Executor worker = task -> {
            if (!workers.trySubmit(task)) {
                throw new Refusal(UNAVAILABLE);
            }
        };
        CompletionStage<Supplier<Outcome>> done = CompletableFuture.completedFuture(work)
                .thenComposeAsync(Supplier::get, worker)
                .handle((reply, failure) -> {
                    places.release();
                    return () -> failure == null ? reply.send(exchange) : deny(exchange, problem(failure));
                });
        return exchange.await(done, Supplier::get);
    }

    private PublicAddress site(FilterContext exchange) {
        RequestHead head = exchange.head();
        return oidc.flatMap(Credential.Oidc::baseUrl)
                .map(url -> PublicAddress.of(url, head.listener()))
                .orElseGet(() -> PublicAddress.of(exchange));
    }

    private static Outcome deny(FilterContext exchange, Problem problem) {
        exchange.response().addHeader("Cache-Control", "no-store");
        exchange.response().addHeader("Content-Security-Policy", Reply.DATA_POLICY);
        return exchange.deny(problem);
    }

    /** Only refusals are written for customers. The other failures may name nodes and consumers. */
    private static Problem problem(Throwable failure) {
        if (Failures.unwrap(failure) instanceof Refusal refusal) {
            return refusal.problem;
        }
        LOG.warn("a call of the portal failed: {}", String.valueOf(Failures.unwrap(failure)));
        return UNAVAILABLE;
    }
}
