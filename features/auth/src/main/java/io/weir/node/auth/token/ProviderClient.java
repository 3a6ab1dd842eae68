package io.weir.node.auth.token;

import io.weir.config.model.Credential;
import io.weir.config.model.SecretRef;
import io.weir.node.state.CallContext;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.SecretText;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Failures;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Calls identity providers with a policy's CAs and secrets, which are reread for each call to allow rotation. Any
 * status but 200 is a failure, reported with no content but the error code. Never blocks.
 */
final class ProviderClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_BYTES = 512 * 1024;
    private static final Map<String, String> FORM_HEADERS =
            Map.of("Content-Type", "application/x-www-form-urlencoded", "Accept", "application/json");

    private static final Pattern ERROR_CODE = Pattern.compile("[a-z_]{1,40}");

    /** These errors are about the gateway or the provider, and say nothing about a user's grant. */
    private static final Set<String> NOT_ABOUT_GRANT =
            Set.of("invalid_client", "unauthorized_client", "server_error", "temporarily_unavailable");

    private final HttpCalls calls;
    private final Secrets secrets;
    private final Executor workers;

    /** The gateway's client credentials. */
    record Client(String id, SecretRef secret, Credential.ClientAuth auth) {}

    /** @param workers where files are read */
    ProviderClient(HttpCalls calls, Secrets secrets, Executor workers) {
        this.calls = calls;
        this.secrets = secrets;
        this.workers = workers;
    }

    /** The same client for the calls of one request. */
    ProviderClient within(CallContext context) {
        return new ProviderClient(call -> context.send(calls, call), secrets, workers);
    }

    /** Returns the response whatever its status. */
    CompletionStage<HttpCalls.Reply> send(HttpCalls.Call call, Optional<SecretRef> trust) {
        return trusted(trust).thenCompose(those -> calls.send(call.withTrust(those)));
    }

    CompletionStage<HttpCalls.Reply> get(URI uri, Optional<SecretRef> trust) {
        return trusted(trust)
                .thenCompose(those -> calls.send(HttpCalls.Call.get(uri, TIMEOUT, MAX_BYTES, those)))
                .thenApply(reply -> requireOk(uri, reply));
    }

    /** Posts a form as a public client, which has no secret (RFC 6749 §2.1). */
    CompletionStage<HttpCalls.Reply> postPublic(
            URI uri, Map<String, String> form, String clientId, Optional<SecretRef> trust, Duration timeout) {
        byte[] body = (body(form) + "&client_id=" + encoded(clientId)).getBytes(StandardCharsets.US_ASCII);
        return send(new HttpCalls.Call("POST", uri, FORM_HEADERS, body, timeout, MAX_BYTES, List.of()), trust)
                .thenApply(reply -> requireOk(uri, reply));
    }

    /** Posts a form, as {@code client} (RFC 6749 §2.3.1). */
    CompletionStage<HttpCalls.Reply> post(
            URI uri, Map<String, String> form, Client client, Optional<SecretRef> trust, Duration timeout) {
        return post(uri, form, client, trust, timeout, call -> call);
    }

    /** The same for a query, which may be repeated, with a timeout that the user has set. */
    CompletionStage<HttpCalls.Reply> postWithin(
            URI uri, Map<String, String> form, Client client, Optional<SecretRef> trust, Duration timeout) {
        return post(
                uri,
                form,
                client,
                trust,
                timeout,
                call -> call.withConfiguredTimeout().repeatable());
    }

    private CompletionStage<HttpCalls.Reply> post(
            URI uri,
            Map<String, String> form,
            Client client,
            Optional<SecretRef> trust,
            Duration timeout,
            UnaryOperator<HttpCalls.Call> mark) {
        return trusted(trust)
                .thenCombine(secret(client.secret), (those, secret) -> {
                    Map<String, String> fields = new HashMap<>(FORM_HEADERS);
                    String body = body(form);
                    if (client.auth == Credential.ClientAuth.CLIENT_SECRET_POST) {
                        body += "&client_id=" + encoded(client.id) + "&client_secret=" + secret;
                    } else {
                        fields.put("Authorization", basic(client.id, secret));
                    }
                    return new HttpCalls.Call(
                            "POST", uri, fields, body.getBytes(StandardCharsets.US_ASCII), timeout, MAX_BYTES, those);
                })
                .thenApply(mark)
                .thenCompose(calls::send)
                .thenApply(reply -> requireOk(uri, reply));
    }

    private static HttpCalls.Reply requireOk(URI uri, HttpCalls.Reply reply) {
        if (reply.status() != 200) {
            throw new CompletionException(new BadStatus(uri, reply.status(), errorCode(reply)));
        }
        return reply;
    }

    /** The {@code error} of RFC 6749 §5.2; empty if there is none, or if it could be something else. */
    private static String errorCode(HttpCalls.Reply reply) {
        Map<String, Object> body = StrictJson.object(reply.body());
        return body != null
                        && body.get("error") instanceof String code
                        && ERROR_CODE.matcher(code).matches()
                ? code
                : "";
    }

    /** A response with an unexpected status. */
    private static final class BadStatus extends IOException {
        private static final long serialVersionUID = 1L;
        private final int status;
        private final String code;

        BadStatus(URI uri, int status, String code) {
            super(uri + " returned " + status + (code.isEmpty() ? "" : " " + code));
            this.code = code;
            this.status = status;
        }
    }

    /**
     * Whether the provider rejected the code or the refresh token (RFC 6749 §5.2), as opposed to being unavailable or
     * rejecting the gateway. The standard has 400 for that, but some providers send 401 or 403.
     */
    static boolean isRejection(Throwable failure) {
        if (!(Failures.unwrap(failure) instanceof BadStatus bad)) {
            return false;
        }
        return switch (bad.status) {
            case 400 -> !NOT_ABOUT_GRANT.contains(bad.code);
            case 401 -> bad.code.equals("invalid_grant");
            case 403 -> bad.code.equals("invalid_grant") || bad.code.equals("access_denied");
            default -> false;
        };
    }

    private CompletionStage<List<X509Certificate>> trusted(Optional<SecretRef> trust) {
        return trust.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : CompletableFuture.supplyAsync(() -> TlsContexts.trustedCertificates(trust.get(), secrets), workers);
    }

    /** Form-encoded, byte for byte. */
    private CompletionStage<String> secret(SecretRef ref) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        byte[] secret = SecretText.decode(ref, secrets.read(ref));
                        return URLEncoder.encode(
                                new String(secret, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                workers);
    }

    private static String basic(String id, String encodedSecret) {
        String both = encoded(id) + ":" + encodedSecret;
        return "Basic " + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8));
    }

    private static String body(Map<String, String> form) {
        return form.entrySet().stream()
                .map(field -> encoded(field.getKey()) + "=" + encoded(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
