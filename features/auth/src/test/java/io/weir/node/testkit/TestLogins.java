package io.weir.node.testkit;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.sun.net.httpserver.HttpExchange;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** Logins of people at a {@link TestIssuer}: whoever comes is {@link #user}; everything a client has to show is checked. */
public final class TestLogins {
    static final String AUTHORIZE = "/authorize";
    static final String TOKEN = "/token";
    static final String USER_INFO = "/me";

    private final TestIssuer issuer;
    private final Map<String, Map<String, String>> codes = new ConcurrentHashMap<>();
    private volatile String user = "ann";
    private volatile UnaryOperator<Map<String, Object>> change = claims -> claims;
    private final Map<String, String> refreshTokens = new ConcurrentHashMap<>();
    private final AtomicInteger refreshed = new AtomicInteger();
    private volatile Map<String, Object> profile = Map.of();
    private volatile int refreshStatus;
    private volatile String refreshError = "";
    private volatile String granted = "";
    private volatile boolean refreshes;
    private volatile boolean sendsIdTokens;
    private volatile boolean sendsEmptyIdTokens;
    private volatile boolean endsSessions;
    private volatile List<String> listedMethods = List.of();

    TestLogins(TestIssuer issuer) {
        this.issuer = issuer;
    }

    /** Who logs in from now on. */
    public void user(String name) {
        user = name;
    }

    /** What ID tokens say differs by this from now on. */
    public void idTokens(UnaryOperator<Map<String, Object>> otherwise) {
        change = otherwise;
    }

    /** From now on, only UserInfo has the e-mail address, and these further claims. */
    public void profile(Map<String, Object> more) {
        profile = more;
    }

    /** Says from now on where sessions at the issuer can be ended. */
    public void endSessions() {
        endsSessions = true;
    }

    /** Gives refresh tokens from now on, each good once: one that comes again ends the login, as some issuers have it. */
    public void refreshTokens(boolean withIdTokens) {
        refreshes = true;
        sendsIdTokens = withIdTokens;
    }

    /** A refresh without an ID token has an empty string in its place from now on. */
    public void emptyIdTokens() {
        sendsEmptyIdTokens = true;
    }

    /** Ends all logins here: nothing can be refreshed any more. */
    public void forgetAll() {
        refreshTokens.clear();
    }

    /** Responds to refreshes with this error from now on, without using up the token. Status 0 ends that. */
    public void failRefreshes(int status, String error) {
        refreshError = "{\"error\":\"" + error + "\"}";
        refreshStatus = status;
    }

    /** Grants these scopes at logins from now on, whichever are requested. */
    public void grant(String scope) {
        granted = scope;
    }

    /** How often a session was refreshed. */
    public int refreshed() {
        return refreshed.get();
    }

    /** Accepts the secret only in the form from now on, and lists these methods. */
    public void requireSecretInForm(String... listed) {
        listedMethods = List.of(listed);
    }

    boolean isClient(HttpExchange exchange, Map<String, String> form) {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        return listedMethods.isEmpty()
                ? TestForm.basic(TestIssuer.CLIENT, TestIssuer.SECRET).equals(header)
                : header == null
                        && TestIssuer.CLIENT.equals(form.get("client_id"))
                        && TestIssuer.SECRET.equals(form.get("client_secret"));
    }

    Map<String, Object> endpoints() {
        Map<String, Object> endpoints = new HashMap<>(Map.of(
                "authorization_endpoint", issuer.issuer() + AUTHORIZE, "token_endpoint", issuer.issuer() + TOKEN));
        if (refreshes || !profile.isEmpty()) {
            endpoints.put("userinfo_endpoint", issuer.issuer() + USER_INFO);
        }
        if (endsSessions) {
            endpoints.put("end_session_endpoint", issuer.issuer() + "/end");
        }
        if (!listedMethods.isEmpty()) {
            endpoints.put("token_endpoint_auth_methods_supported", listedMethods);
        }
        return endpoints;
    }

    void authorize(HttpExchange exchange) throws IOException {
        Map<String, String> query = TestForm.read(exchange.getRequestURI().getRawQuery());
        boolean good = "code".equals(query.get("response_type"))
                && TestIssuer.CLIENT.equals(query.get("client_id"))
                && Arrays.asList(query.getOrDefault("scope", "").split(" ")).contains("openid")
                && "S256".equals(query.get("code_challenge_method"))
                && query.getOrDefault("code_challenge", "").length() == 43
                && query.containsKey("nonce")
                && query.containsKey("redirect_uri");
        if (!good) {
            TestIssuer.send(exchange, 400, "{}");
            return;
        }
        String code = UUID.randomUUID().toString();
        codes.put(code, query);
        exchange.getResponseHeaders()
                .add(
                        "Location",
                        query.get("redirect_uri") + "?code=" + code + "&state=" + query.get("state") + "&iss="
                                + URLEncoder.encode(issuer.issuer(), StandardCharsets.UTF_8));
        exchange.sendResponseHeaders(302, -1);
    }

    void token(HttpExchange exchange, Map<String, String> form) throws IOException {
        if (!isClient(exchange, form)) {
            TestIssuer.send(exchange, 401, "{\"error\":\"invalid_client\"}");
            return;
        }
        if ("refresh_token".equals(form.get("grant_type"))) {
            refresh(exchange, form.getOrDefault("refresh_token", ""));
            return;
        }
        Map<String, String> asked = codes.getOrDefault(form.getOrDefault("code", ""), Map.of());
        codes.remove(form.getOrDefault("code", ""));
        boolean good = !asked.isEmpty()
                && "authorization_code".equals(form.get("grant_type"))
                && Objects.equals(asked.get("redirect_uri"), form.get("redirect_uri"))
                && challenge(form.getOrDefault("code_verifier", "")).equals(asked.get("code_challenge"));
        if (!good) {
            TestIssuer.send(exchange, 400, "{\"error\":\"invalid_grant\"}");
            return;
        }
        Map<String, Object> claims = claims(user);
        claims.put("nonce", asked.getOrDefault("nonce", ""));
        Map<String, Object> response = new HashMap<>(Map.of(
                "access_token",
                profile.isEmpty() ? "x" : "access " + user,
                "expires_in",
                300,
                "token_type",
                "Bearer",
                "scope",
                granted.isEmpty() ? asked.getOrDefault("scope", "") : granted,
                "id_token",
                issuer.key().sign(change.apply(claims))));
        if (refreshes) {
            response.put("refresh_token", refreshToken(user));
        }
        TestIssuer.send(exchange, 200, JSONObjectUtils.toJSONString(response));
    }

    private Map<String, Object> claims(String of) {
        Map<String, Object> claims = issuer.claims(of, TestIssuer.CLIENT);
        claims.remove("scope");
        if (profile.isEmpty()) {
            claims.put("email", of + "@example.com");
        }
        claims.put("roles", List.of("staff"));
        return claims;
    }

    private String refreshToken(String of) {
        String token = UUID.randomUUID().toString();
        refreshTokens.put(token, of);
        return token;
    }

    private void refresh(HttpExchange exchange, String token) throws IOException {
        if (refreshStatus != 0) {
            TestIssuer.send(exchange, refreshStatus, refreshError);
            return;
        }
        String of = refreshTokens.remove(token);
        if (of == null) {
            refreshTokens.clear();
            TestIssuer.send(exchange, 400, "{\"error\":\"invalid_grant\"}");
            return;
        }
        refreshed.incrementAndGet();
        Map<String, Object> response = new HashMap<>(Map.of(
                "access_token",
                "access " + of,
                "expires_in",
                "300",
                "token_type",
                "Bearer",
                "refresh_token",
                refreshToken(of)));
        if (sendsIdTokens) {
            response.put("id_token", issuer.key().sign(change.apply(claims(of))));
        } else if (sendsEmptyIdTokens) {
            response.put("id_token", "");
        }
        TestIssuer.send(exchange, 200, JSONObjectUtils.toJSONString(response));
    }

    void userInfo(HttpExchange exchange) throws IOException {
        String token = exchange.getRequestHeaders().getFirst("Authorization");
        boolean good = token != null && token.startsWith("Bearer access ");
        String of = good ? token.substring("Bearer access ".length()) : "";
        Map<String, Object> claims = claims(of);
        claims.put("email", of + "@example.com");
        claims.putAll(profile);
        TestIssuer.send(exchange, good ? 200 : 401, JSONObjectUtils.toJSONString(change.apply(claims)));
    }

    private static String challenge(String verifier) {
        return Base64URL.encode(Sha256.of(verifier)).toString();
    }
}
