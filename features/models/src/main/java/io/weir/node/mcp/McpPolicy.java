package io.weir.node.mcp;

import io.weir.config.model.Policy;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueParsers;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The policy {@code mcp}.
 *
 * @param maxBytes of a request, and of a response or event that may hold a list of tools
 * @param resource the server's URL for clients; empty takes it from each request
 * @param authorizationServers empty takes the issuers of the route's tokens
 * @param scopes empty takes those that the route's rules name
 */
public record McpPolicy(
        String name,
        int maxBytes,
        Optional<URI> resource,
        List<String> authorizationServers,
        Optional<List<String>> scopes)
        implements Policy {
    private static final long DEFAULT_BYTES = 4 << 20;
    private static final long MAX_BYTES = 64 << 20;

    /** It becomes the path of a route, so it must be in the normal form. */
    private static final Pattern PLAIN_PATH = Pattern.compile("(/[\\w~-][\\w.~-]*)*/?");

    static McpPolicy read(String name, MappingReader fields) {
        List<String> scopes = fields.words("scopes", ValueParsers.SCOPE, ValueParsers::scope);
        McpPolicy policy = new McpPolicy(
                name,
                (int) fields.size("body", DEFAULT_BYTES, 1024, MAX_BYTES),
                fields.value(
                        "resource",
                        text -> ServerUrls.secure(text)
                                .filter(url ->
                                        PLAIN_PATH.matcher(url.getRawPath()).matches()),
                        ServerUrls.SECURE + ", whose path has only letters, digits and -._~"),
                fields.oneOrMore("authorization-servers", ServerUrls.SECURE, text -> ServerUrls.secure(text)
                        .map(url -> text)),
                fields.has("scopes") ? Optional.of(scopes) : Optional.empty());
        fields.end();
        return policy;
    }
}
