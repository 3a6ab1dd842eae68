package io.weir.node.app.demo;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** An OpenID provider to try the portal with. It checks no password and no client secret: everybody is who they claim to be. */
final class DemoLogin {
    static final String PATH = "/demo-login";
    private static final int MAX_PENDING = 1000;
    private static final String FORM = """
            <!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <meta name="color-scheme" content="light dark"><title>Demo login</title>
            <main><h1>Demo login</h1><p>This stands in for your identity provider. It accepts any name, without a password.</p>
            <form method="post"><label>Name <input name="user" required autofocus pattern="[A-Za-z0-9]{1,30}"
            title="1 to 30 letters or digits"></label> <button>Log in</button></form></main></html>""";

    private final RSAKey key;
    private final Map<String, Grant> grants = new ConcurrentHashMap<>();

    private record Grant(String user, Map<String, String> request) {}

    DemoLogin() {
        try {
            key = new RSAKeyGenerator(2048).keyIDFromThumbprint(true).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String issuer = "http://" + exchange.getRequestHeaders().getFirst("Host") + PATH;
            Map<String, String> form =
                    fields(new String(exchange.getRequestBody().readNBytes(8192), StandardCharsets.UTF_8));
            switch (exchange.getRequestURI().getPath().substring(PATH.length())) {
                case "/.well-known/openid-configuration" ->
                    json(
                            exchange,
                            200,
                            Map.of(
                                    "issuer",
                                    issuer,
                                    "authorization_endpoint",
                                    issuer + "/authorize",
                                    "token_endpoint",
                                    issuer + "/token",
                                    "jwks_uri",
                                    issuer + "/keys",
                                    "response_types_supported",
                                    List.of("code"),
                                    "subject_types_supported",
                                    List.of("public"),
                                    "id_token_signing_alg_values_supported",
                                    List.of("RS256")));
                case "/keys" -> json(exchange, 200, new JWKSet(key).toJSONObject(true));
                case "/authorize" -> authorize(exchange, form.getOrDefault("user", ""));
                case "/token" -> token(exchange, issuer, form);
                default -> send(exchange, 404, "text/plain", "Not found");
            }
        } catch (JOSEException e) {
            throw new IOException(e);
        }
    }

    private void authorize(HttpExchange exchange, String user) throws IOException {
        Map<String, String> request =
                fields(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""));
        String back = request.getOrDefault("redirect_uri", "");
        if (!back.matches("https?://(127\\.0\\.0\\.1|localhost)(:\\d+)?/[\\w./-]*")) {
            send(exchange, 400, "text/plain", "The demo login only works for 127.0.0.1 and localhost.");
        } else if (!user.matches("[A-Za-z0-9]{1,30}")) {
            send(exchange, 200, "text/html; charset=utf-8", FORM);
        } else {
            if (grants.size() >= MAX_PENDING) {
                grants.clear();
            }
            String code = UUID.randomUUID().toString();
            grants.put(code, new Grant(user, request));
            String state = URLEncoder.encode(request.getOrDefault("state", ""), StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Location", back + "?code=" + code + "&state=" + state);
            exchange.sendResponseHeaders(303, -1);
        }
    }

    private void token(HttpExchange exchange, String issuer, Map<String, String> form)
            throws IOException, JOSEException {
        Grant grant = grants.remove(form.getOrDefault("code", ""));
        byte[] verifier = form.getOrDefault("code_verifier", "").getBytes(StandardCharsets.UTF_8);
        if (grant == null
                || !Base64URL.encode(Sha256.digest().digest(verifier))
                        .toString()
                        .equals(grant.request.get("code_challenge"))) {
            json(exchange, 400, Map.of("error", "invalid_grant"));
            return;
        }
        long now = Instant.now().getEpochSecond();
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
                new Payload(Map.<String, Object>of(
                        "iss",
                        issuer,
                        "aud",
                        grant.request.getOrDefault("client_id", ""),
                        "nonce",
                        grant.request.getOrDefault("nonce", ""),
                        "iat",
                        now,
                        "exp",
                        now + 300,
                        "sub",
                        "user:" + grant.user,
                        "name",
                        grant.user,
                        "email_verified",
                        true,
                        "email",
                        grant.user + "@example.com")));
        token.sign(new RSASSASigner(key));
        json(exchange, 200, Map.of("token_type", "Bearer", "access_token", "unused", "id_token", token.serialize()));
    }

    private static Map<String, String> fields(String encoded) {
        Map<String, String> fields = new HashMap<>();
        URLUtils.parseParameters(encoded).forEach((name, values) -> fields.put(name, values.getFirst()));
        return fields;
    }

    private static void json(HttpExchange exchange, int status, Map<String, ?> body) throws IOException {
        send(exchange, status, "application/json", JSONObjectUtils.toJSONString(body));
    }

    private static void send(HttpExchange exchange, int status, String type, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }
}
