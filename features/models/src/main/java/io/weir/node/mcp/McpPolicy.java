package io.weir.node.mcp;

import io.weir.config.model.Policy;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueTypes;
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
        List<String> scopes = fields.about(
                        "The scopes that clients request at the login.",
                        "those in the `scope` conditions of the route's `authorize` policies")
                .words("scopes", ValueTypes.SCOPE);
        McpPolicy policy = new McpPolicy(
                name,
                (int) fields.about("The largest request. A larger one gets 413. It is also the largest response or"
                                + " event that is [filtered](reference/policies/mcp.md#the-list-of-tools).")
                        .size("body", DEFAULT_BYTES, 1024, MAX_BYTES),
                fields.about(
                                "The server's URL, for which clients request their tokens. Set it if a proxy in"
                                        + " front changes the host, or if the route's path is a regular expression.",
                                "the scheme, host and path of the request")
                        .value(
                                "resource",
                                ValueTypes.URL.parsedBy(
                                        text -> ServerUrls.secure(text)
                                                .filter(url -> PLAIN_PATH
                                                        .matcher(url.getRawPath())
                                                        .matches()),
                                        ServerUrls.SECURE + ", whose path has only letters, digits and -._~")),
                fields.about(
                                "Where clients log in.",
                                "the issuers of the route's `jwt` and `introspection`, except those with `*`")
                        .oneOrMore(
                                "authorization-servers",
                                ValueTypes.URL.parsedBy(
                                        text -> ServerUrls.secure(text).map(_ -> text), ServerUrls.SECURE)),
                fields.has("scopes") ? Optional.of(scopes) : Optional.empty());
        fields.end();
        return policy;
    }
}
