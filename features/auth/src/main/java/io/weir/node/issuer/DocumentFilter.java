package io.weir.node.issuer;

import io.weir.config.model.Route.Match;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Serves a public document of a token endpoint: its metadata or its key set. */
final class DocumentFilter implements Filter {
    private final Filter onGet;

    private DocumentFilter(Filter onGet) {
        this.onGet = onGet;
    }

    /** RFC 8414 §2. */
    static Filter metadata(TokenEndpoint endpoint, Match route) {
        return fixed(endpoint, document(endpoint, route));
    }

    /** With the members that readers of OpenID Connect Discovery §3 require. */
    static Filter openIdMetadata(TokenEndpoint endpoint, Match route) {
        ObjectNode document = document(endpoint, route);
        document.putArray("subject_types_supported").add("public");
        document.putArray("id_token_signing_alg_values_supported").add("RS256");
        return fixed(endpoint, document);
    }

    static Filter keySet(TokenEndpoint endpoint, SigningKeys keys) {
        return new DocumentFilter(exchange -> keys.use(
                exchange,
                endpoint.terms(),
                current -> send(exchange, endpoint, current.published()),
                () -> exchange.deny(TokenFilter.NO_KEYS)));
    }

    static String keySetPath(TokenEndpoint endpoint) {
        return endpoint.path() + "/.well-known/jwks.json";
    }

    private static ObjectNode document(TokenEndpoint endpoint, Match route) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.put("issuer", endpoint.issuer());
        document.put("token_endpoint", endpoint.url(tokenPath(endpoint, route)));
        // RFC 8414 does not require it, but the official MCP clients do. The token endpoint rejects the GET of a
        // browser.
        document.put("authorization_endpoint", endpoint.url(tokenPath(endpoint, route)));
        document.put("jwks_uri", endpoint.url(keySetPath(endpoint)));
        document.putArray("grant_types_supported").add("client_credentials");
        document.putArray("token_endpoint_auth_methods_supported")
                .add("client_secret_basic")
                .add("client_secret_post");
        // Required, and must not be empty (§3.2), though no user can log in.
        document.putArray("response_types_supported").add("none");
        return document;
    }

    private static String tokenPath(TokenEndpoint endpoint, Match route) {
        String path = route.path();
        String usual = endpoint.path() + "/token";
        if (route.pathRegex().isEmpty() && path.matches("[\\w./~-]+")) {
            return path;
        }
        if (route.pathRegex().isEmpty()
                && path.endsWith("/**")
                && usual.startsWith(path.substring(0, path.length() - 2))) {
            return usual;
        }
        throw new StagingException("the metadata of " + endpoint.issuer()
                + " needs the URL of its token-endpoint: give the route a plain match.path, such as " + usual);
    }

    private static Filter fixed(TokenEndpoint endpoint, ObjectNode document) {
        byte[] body = document.toString().getBytes(StandardCharsets.UTF_8);
        return new DocumentFilter(exchange -> send(exchange, endpoint, body));
    }

    private static Outcome send(FilterContext exchange, TokenEndpoint endpoint, byte[] body) {
        exchange.response()
                .addHeader("Cache-Control", "max-age=" + endpoint.terms().cacheSeconds());
        exchange.response().send(200, "application/json", body);
        return Outcome.RESPONDED;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Method method = exchange.head().method();
        exchange.response().addHeader("Access-Control-Allow-Origin", "*");
        if (method == Method.GET || method == Method.HEAD) {
            return onGet.onRequest(exchange);
        }
        if (method == Method.OPTIONS) {
            exchange.response().addHeader("Access-Control-Allow-Headers", "*");
            exchange.response().send(204, "", new byte[0]);
            return Outcome.RESPONDED;
        }
        exchange.response().addHeader("Allow", "GET, HEAD, OPTIONS");
        return exchange.deny(Problem.METHOD_NOT_ALLOWED);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        if (exchange.head().method() != Method.GET && exchange.head().method() != Method.HEAD) {
            return onRequest(exchange);
        }
        note.accept("this is a document of a token endpoint, which the gateway serves itself");
        exchange.response().send(200, "application/json", new byte[0]);
        return Outcome.RESPONDED;
    }
}
