import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * An application that shows who is calling, and below {@code /provider} a stand-in for an OpenID Connect provider that
 * asks for no password. Run with {@code java Backend.java 9501}.
 */
class Backend {
    private static final String DISCOVERY =
            """
            {"issuer": "%1$s", "jwks_uri": "%1$s/keys", "authorization_endpoint": "%1$s/authorize",
             "token_endpoint": "%1$s/token", "end_session_endpoint": "%1$s/logout",
             "token_endpoint_auth_methods_supported": ["client_secret_post"]}""";
    private static final String KEYS = """
            {"keys": [{"kty": "OKP", "crv": "Ed25519", "x": "%s"}]}""";
    private static final String CLAIMS =
            """
            {"iss": "%s", "aud": "example", "nonce": "%s", "exp": %d,
             "sub": "ann", "email": "ann@example.com", "email_verified": true, "groups": ["staff"]}""";
    private static final String TOKENS =
            """
            {"id_token": "%s", "access_token": "token-of-ann", "token_type": "Bearer", "expires_in": 3600}""";

    private static final Map<String, String> NONCES_BY_CODE = new HashMap<>();
    private static KeyPair keys;
    private static String issuer;

    public static void main(String[] arguments) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0])), 0);
        issuer = "http://127.0.0.1:" + server.getAddress().getPort() + "/provider";
        keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] encoded = keys.getPublic().getEncoded();
        String publicKey = base64(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));

        server.createContext("/", Backend::application);
        server.createContext("/provider/.well-known/", exchange -> send(exchange, 200, DISCOVERY.formatted(issuer)));
        server.createContext("/provider/keys", exchange -> send(exchange, 200, KEYS.formatted(publicKey)));
        server.createContext("/provider/authorize", Backend::authorize);
        server.createContext("/provider/token", Backend::token);
        server.createContext("/provider/logout", exchange -> send(exchange, 200, "logged out"));
        server.start();
        System.out.println("listening on " + server.getAddress().getPort());
    }

    private static void application(HttpExchange exchange) throws IOException {
        Headers headers = exchange.getRequestHeaders();
        String caller = headers.getFirst("X-Consumer-Name") + " (" + headers.getFirst("X-Email") + ")";
        send(exchange, 200, exchange.getRequestURI() + " for " + caller + " with " + headers.getFirst("Authorization"));
    }

    private static void authorize(HttpExchange exchange) throws IOException {
        Map<String, String> query = form(exchange.getRequestURI().getRawQuery());
        String code = UUID.randomUUID().toString();
        NONCES_BY_CODE.put(code, query.get("nonce"));
        String callback = query.get("redirect_uri") + "?code=" + code + "&state=" + query.get("state");
        exchange.getResponseHeaders().set("Location", callback);
        send(exchange, 302, "");
    }

    private static void token(HttpExchange exchange) throws IOException {
        Map<String, String> form = form(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        String nonce = NONCES_BY_CODE.remove(form.get("code"));
        if (!"example-secret".equals(form.get("client_secret"))) {
            send(exchange, 401, "{\"error\": \"invalid_client\"}");
        } else if (nonce == null) {
            send(exchange, 400, "{\"error\": \"invalid_grant\"}");
        } else {
            String claims = CLAIMS.formatted(issuer, nonce, System.currentTimeMillis() / 1000 + 3600);
            send(exchange, 200, TOKENS.formatted(sign(claims)));
        }
    }

    private static String sign(String claims) throws IOException {
        String input = base64("{\"alg\": \"EdDSA\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        try {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(keys.getPrivate());
            signature.update(input.getBytes(UTF_8));
            return input + "." + base64(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static Map<String, String> form(String text) {
        Map<String, String> form = new HashMap<>();
        for (String pair : text.split("&")) {
            String[] parts = pair.split("=", 2);
            form.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
        }
        return form;
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = (text + "\n").getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", text.startsWith("{") ? "application/json" : "text/plain");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
