package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.Authenticator.CredentialStripper;
import io.weir.node.auth.token.IdentityProviders.TrustedCalls;
import io.weir.node.state.CoreContext;
import io.weir.node.state.HttpCalls;
import io.weir.node.support.Failures;
import io.weir.node.support.LogThrottle;
import io.weir.policy.api.Blame;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.support.RequestUrl;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.HeaderValueEncoder;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.http.value.Unicode;
import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delegates each decision to an auth server. 2xx admits the request; a redirect or 4xx is relayed to the client;
 * anything else counts as unavailable.
 */
final class ForwardAuthenticator implements Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardAuthenticator.class);
    private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final HeaderName COOKIE = HeaderName.of("cookie");
    private static final int MAX_BYTES = 64 * 1024;
    /** Limit on concurrent calls. */
    private static final int MAX_CONCURRENT_CALLS = 5_000;
    /** Response headers relayed to the client. */
    private static final List<String> PASSED_ON =
            List.of("Location", "WWW-Authenticate", "Set-Cookie", "Cache-Control", "Retry-After");

    private final Credential.ForwardAuth policy;
    private final TrustedCalls calls;
    private final ConsumerIndex consumers;
    private final AuthRequestBuilder question;
    private final HeaderName[] identityHeaders;
    private final boolean usesAuthorization;
    /** Whether the server gets the client's cookies, and its own replace them for the backend. */
    private final boolean exchangesCookies;

    private final CredentialStripper stripping;
    private final AtomicInteger activeCalls = new AtomicInteger();
    private final LogThrottle failureLog = new LogThrottle();

    ForwardAuthenticator(Credential.ForwardAuth policy, AuthenticatorContext parts) {
        this.policy = policy;
        this.calls = parts.ports().providers().calls(policy.trust());
        this.consumers = parts.consumers();
        this.question = new AuthRequestBuilder(policy.requestFields(), policy.sendsOriginalUrl());
        this.usesAuthorization = policy.requestFields().stream()
                .anyMatch(name -> name.equalsIgnoreCase("Authorization") || name.equals(Credential.ForwardAuth.ALL));
        this.exchangesCookies = policy.responseFields().stream().anyMatch("Cookie"::equalsIgnoreCase)
                && policy.requestFields().stream()
                        .anyMatch(name -> name.equalsIgnoreCase("Cookie") || name.equals(Credential.ForwardAuth.ALL));
        this.stripping = parts.stripping();
        this.identityHeaders =
                policy.responseFields().stream().map(HeaderName::loose).toArray(HeaderName[]::new);
    }

    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        String cookies = exchangesCookies ? exchange.request().header(COOKIE) : null;
        strip(exchange);
        if (activeCalls.incrementAndGet() > MAX_CONCURRENT_CALLS) {
            activeCalls.decrementAndGet();
            return undecided("too many requests wait for it");
        }
        CoreContext.of(exchange).extendWait(policy.timeout().toNanos());
        ask(exchange, cookies)
                .whenComplete((reply, failure) -> exchange.loop().execute(() -> {
                    activeCalls.decrementAndGet();
                    later.onResult(reply == null ? failed(exchange, failure) : decided(exchange, reply));
                }));
        return Result.PENDING;
    }

    private CompletionStage<HttpCalls.Reply> ask(FilterContext exchange, @Nullable String cookies) {
        try {
            Map<String, String> fields = question.fields(exchange);
            if (cookies != null) {
                fields.put("Cookie", cookies);
            }
            return CoreContext.of(exchange)
                    .callContext()
                    .send(
                            calls::send,
                            new HttpCalls.Call(
                                            "GET",
                                            policy.url(),
                                            fields,
                                            new byte[0],
                                            policy.timeout(),
                                            MAX_BYTES,
                                            List.of(),
                                            policy.verifies())
                                    .withConfiguredTimeout()
                                    .repeatable());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e); // the workers are overloaded
        }
    }

    /** Strips headers that only the auth server may set, and credentials meant for it. */
    @Override
    public void strip(FilterContext exchange) {
        for (HeaderName name : identityHeaders) {
            exchange.request().removeClientHeader(name);
        }
        if (usesAuthorization) {
            stripping.header(exchange, AUTHORIZATION);
        }
    }

    @Override
    public String challenge(boolean wrong) {
        return "";
    }

    /** A response whose body is too large is still a decision. */
    private Result failed(FilterContext exchange, Throwable failure) {
        if (Failures.unwrap(failure) instanceof HttpCalls.ResponseTooLarge large) {
            return decided(exchange, large.head());
        }
        return undecided(Failures.ofCall(failure, _ -> Optional.empty()));
    }

    private Result undecided(String reason) {
        if (failureLog.tryAcquire()) {
            // The path and the query may have secrets.
            LOG.warn(
                    "The forward-auth server {} gave no decision: {}",
                    policy.url().getAuthority(),
                    reason);
        }
        return policy.admitsWhenDown() ? Result.NOBODY : Result.UNAVAILABLE;
    }

    private Result decided(FilterContext exchange, HttpCalls.Reply reply) {
        int status = reply.status();
        if (status >= 200 && status < 300) {
            return admit(exchange, reply);
        }
        if (status < 300 || status >= 500 || status == 304) {
            return undecided("it responded with the status " + status);
        }
        if (status == 401 || status == 403) {
            exchange.log().denialReason(DenialReason.FORWARD_AUTH);
        }
        if (status == 401 && policy.login().isPresent()) {
            redirect(exchange, reply, policy.login().get());
        } else {
            relay(exchange, reply);
        }
        return Result.RESPONDED;
    }

    private Result admit(FilterContext exchange, HttpCalls.Reply reply) {
        StringBuilder lines = new StringBuilder();
        for (String name : policy.responseFields()) {
            for (String value : reply.fields().getOrDefault(lower(name), List.of())) {
                lines.append(name)
                        .append(": ")
                        .append(isFieldValue(value) ? value : HeaderValueEncoder.value(value))
                        .append("\r\n");
            }
        }
        if (!lines.isEmpty()) {
            exchange.request().addLines(lines.toString().getBytes(StandardCharsets.ISO_8859_1));
        }
        pass(exchange, reply, policy.clientFields());
        String consumer = policy.consumerField().map(name -> first(reply, name)).orElse("");
        return consumer.isEmpty() ? Result.NOBODY : new Result.ValidCredential(identity(consumer));
    }

    /** RFC 9110 §5.5. The HTTP client has read each byte as one character. */
    private static boolean isFieldValue(String value) {
        return value.chars().allMatch(c -> c >= 0x20 && c != 0x7f && c <= 0xff);
    }

    private Identity identity(String header) {
        String name = Utf8.decode(header.getBytes(StandardCharsets.ISO_8859_1));
        return consumers.named(name == null ? header : Unicode.normalize(name), "forward-auth");
    }

    /** Keeps the server's cookies, which may end a session or begin a login. */
    private static void redirect(FilterContext exchange, HttpCalls.Reply reply, String login) {
        pass(exchange, reply, List.of("Set-Cookie"));
        RequestHead head = exchange.head();
        String uri = RequestUrl.withQuery(head.text(head.pathStart(), head.pathEnd()), head);
        exchange.response()
                .addHeader(
                        "Location",
                        login.replace(Credential.ForwardAuth.URL, RequestUrl.escaped(RequestUrl.whole(exchange)))
                                .replace(Credential.ForwardAuth.URI, RequestUrl.escaped(uri)));
        exchange.response().addHeader("Cache-Control", "no-store");
        exchange.response().send(302, "", new byte[0]);
    }

    private static void pass(FilterContext exchange, HttpCalls.Reply reply, List<String> names) {
        for (String name : names) {
            for (String value : reply.fields().getOrDefault(lower(name), List.of())) {
                exchange.response().addHeader(name, value);
            }
        }
    }

    private static void relay(FilterContext exchange, HttpCalls.Reply reply) {
        exchange.log().blame(Blame.ofAuthServer(reply.status()));
        pass(exchange, reply, PASSED_ON);
        if (reply.body().length > 0) {
            pass(exchange, reply, List.of("Content-Encoding"));
        }
        String type = first(reply, "Content-Type");
        exchange.response().send(reply.status(), type == null ? "text/plain" : type, reply.body());
    }

    private static @Nullable String first(HttpCalls.Reply reply, String name) {
        List<String> values = reply.fields().getOrDefault(lower(name), List.of());
        return values.isEmpty() ? null : values.getFirst();
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Builds the request to the auth server. Immutable. */
    private static final class AuthRequestBuilder {
        /** The gateway sets or removes these, so the server gets what the backend would get. */
        private static final Pattern OWN = Pattern.compile(
                "cookie|forwarded|client-cert(-chain)?|x-consumer-(name|groups|plan)|x-real-ip|ssl-client-.*");

        /** These are about the body or the connection, or would be taken for another header. */
        private static final Pattern NOT_COPIED = Pattern.compile(
                "connection|content-length|expect|http2-settings|keep-alive|proxy-.*|te|trailer|transfer-encoding|upgrade|accept-encoding|.*[^a-z0-9-].*");

        /** The server would apply these to its own response, and send 304, 412 or 416 instead of a decision. */
        private static final Pattern CONDITIONS =
                Pattern.compile("if-(none-)?match|if-(un)?modified-since|(if-)?range");

        private final List<String> copied;
        private final boolean copiesAll;
        private final boolean sendsOriginalUrl;

        AuthRequestBuilder(List<String> copied, boolean sendsOriginalUrl) {
            this.sendsOriginalUrl = sendsOriginalUrl;
            this.copiesAll = copied.contains(Credential.ForwardAuth.ALL);
            this.copied = copiesAll
                    ? Stream.concat(Stream.of("Authorization"), copied.stream().filter(AuthRequestBuilder::isCondition))
                            .toList()
                    : copied;
        }

        private static boolean isCondition(String name) {
            return CONDITIONS.matcher(lower(name)).matches();
        }

        Map<String, String> fields(FilterContext exchange) {
            RequestHead head = exchange.head();
            Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            if (copiesAll) {
                fields.putAll(CoreContext.of(exchange).headers());
                fields.keySet().removeIf(NOT_COPIED.asMatchPredicate());
                fields.keySet().removeIf(AuthRequestBuilder::isCondition);
            }
            for (String name : copied) {
                HeaderName header = HeaderName.of(name);
                String value = OWN.matcher(header.toString()).matches()
                        ? exchange.request().header(header)
                        : head.joined(header, ", ");
                if (value != null && !value.isEmpty()) {
                    fields.put(name, value);
                }
            }
            List<String> via = CoreContext.of(exchange).via();
            // A copy of the client's header has the entries of earlier passes.
            fields.merge("Via", String.join(", ", via), (sent, _) -> sent + ", " + via.getFirst());
            // Set last, so that client headers cannot override them.
            fields.keySet().removeIf(name -> name.regionMatches(true, 0, "X-Forwarded-", 0, 12));
            String query = head.text(head.queryStart(), head.queryEnd());
            String path = head.text(head.pathStart(), head.pathEnd());
            fields.put("X-Forwarded-Method", head.methodText());
            fields.put("X-Forwarded-Uri", query.isEmpty() ? path : path + "?" + query);
            fields.put("X-Forwarded-Host", head.text(head.hostStart(), head.authorityEnd()));
            fields.put("X-Forwarded-Proto", exchange.isSecure() ? "https" : "http");
            fields.put("X-Forwarded-For", IpAddress.text(head.clientAddress()));
            if (sendsOriginalUrl) {
                fields.put("X-Original-URI", RequestUrl.withQuery(path, head));
                fields.put("X-Auth-Request-Redirect", RequestUrl.withQuery(path, head));
                fields.put("X-Real-IP", IpAddress.text(head.clientAddress()));
                fields.put(
                        "X-Original-URL",
                        RequestUrl.scheme(exchange) + "://" + RequestUrl.authority(head)
                                + RequestUrl.withQuery(path, head));
                fields.put("X-Original-Method", head.methodText());
            }
            return fields;
        }
    }
}
