package io.weir.node.mcp;

import io.weir.config.adapt.JsonBody;
import io.weir.config.model.AccessRule;
import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.Route.Match;
import io.weir.config.parse.ServerUrls;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.RequestUrl;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Where the clients of a route get tokens (RFC 9728). As a filter, it serves the document. Immutable. */
final class ResourceMetadata implements Filter {
    private static final String WELL_KNOWN = "/.well-known/oauth-protected-resource";
    private static final String BEARER = "Bearer ";
    private static final Pattern SCOPE = Pattern.compile(", scope=\"([^\"]*)\"");

    private final Optional<URI> resource;
    private final List<String> servers;
    private final List<String> scopes;

    private ResourceMetadata(Optional<URI> resource, List<String> servers, List<String> scopes) {
        this.resource = resource;
        this.servers = servers;
        this.scopes = scopes;
    }

    /** Empty if the route's policies name no authorization server. */
    static Optional<ResourceMetadata> of(McpPolicy policy, List<Policy> ofRoute) {
        Set<String> issuers = new LinkedHashSet<>();
        Set<String> scopes = new LinkedHashSet<>();
        for (Policy other : ofRoute) {
            if (other instanceof Policy.Authenticate authenticate) {
                authenticate.requirement().credentials().stream()
                        .flatMap(ResourceMetadata::issuers)
                        .filter(issuer ->
                                !issuer.contains("*") && ServerUrls.any(issuer).isPresent())
                        .forEach(issuers::add);
            } else if (other instanceof Policy.Authorize authorize) {
                scopes(authorize.rule()).forEach(scopes::add);
            }
        }
        List<String> servers =
                policy.authorizationServers().isEmpty() ? List.copyOf(issuers) : policy.authorizationServers();
        return servers.isEmpty()
                ? Optional.empty()
                : Optional.of(new ResourceMetadata(
                        policy.resource(), servers, policy.scopes().orElse(List.copyOf(scopes))));
    }

    /** MCP clients send tokens only in {@code Authorization}. */
    private static Stream<String> issuers(Credential credential) {
        if (credential instanceof Credential.Jwt jwt && jwt.from().isEmpty()) {
            return jwt.issuers().stream();
        }
        return credential instanceof Credential.Introspection introspection
                        && introspection.from().isEmpty()
                ? introspection.issuer().stream()
                : Stream.empty();
    }

    /** Without those below {@code not}, which would lock a client out. */
    private static Stream<String> scopes(AccessRule rule) {
        if (rule instanceof AccessRule.AllOf all) {
            return all.items().stream().flatMap(ResourceMetadata::scopes);
        } else if (rule instanceof AccessRule.AnyOf any) {
            return any.items().stream().flatMap(ResourceMetadata::scopes);
        }
        return rule instanceof AccessRule.Scope scope ? Stream.of(scope.name()) : Stream.empty();
    }

    /** The requests for the document: those from where the route can be reached, whatever headers and methods it requires. */
    Match beside(Match route) {
        return route.beside(documentPath(resource.map(URI::getRawPath).orElse(route.path())));
    }

    /** RFC 9728 §3.1. */
    private static String documentPath(String resourcePath) {
        return resourcePath.equals("/") ? WELL_KNOWN : WELL_KNOWN + resourcePath;
    }

    private String origin(FilterContext exchange) {
        return resource.map(url -> url.getScheme() + "://" + url.getRawAuthority())
                .orElseGet(() -> RequestUrl.scheme(exchange) + "://" + RequestUrl.authority(exchange.head()));
    }

    /** Adds the document's URL and the scopes to the bearer challenge, and puts it first, because clients read no other. */
    List<String> challenges(FilterContext exchange, Collection<String> usual) {
        List<String> all = new ArrayList<>(usual);
        all.removeIf(challenge -> challenge.startsWith(BEARER));
        String bearer = usual.stream()
                .filter(challenge -> challenge.startsWith(BEARER))
                .findFirst()
                .orElse(BEARER + "realm=\"weir\"");
        // Some clients ask for just these scopes, and would lose those that they have.
        Set<String> wanted = new LinkedHashSet<>(scopes);
        Matcher missing = SCOPE.matcher(bearer);
        if (missing.find()) {
            wanted.addAll(List.of(missing.group(1).split(" ", -1)));
        }
        String url = origin(exchange)
                + documentPath(resource.map(URI::getRawPath).orElseGet(exchange.head()::forwardedPath));
        all.add(
                0,
                missing.replaceFirst("")
                        + (wanted.isEmpty() ? "" : ", scope=\"" + String.join(" ", wanted) + "\"")
                        + ", resource_metadata=\"" + url.replace("\\", "%5C").replace("\"", "%22") + "\"");
        return all;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Method method = exchange.head().method();
        // The document is public, and clients in browsers need it before they have a token.
        exchange.response().addHeader("Access-Control-Allow-Origin", "*");
        if (method == Method.OPTIONS) {
            exchange.response().addHeader("Access-Control-Allow-Headers", "*");
            exchange.response().send(204, "", new byte[0]);
        } else if (method == Method.GET || method == Method.HEAD) {
            exchange.response().send(200, JsonRpc.CONTENT_TYPE, JsonBody.bytes(document(exchange)));
        } else {
            exchange.response().addHeader("Allow", "GET, HEAD, OPTIONS");
            exchange.deny(Problem.METHOD_NOT_ALLOWED);
        }
        return Outcome.RESPONDED;
    }

    private ObjectNode document(FilterContext exchange) {
        String path = exchange.head().forwardedPath();
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.put(
                "resource",
                resource.map(URI::toString)
                        .orElseGet(
                                () -> origin(exchange) + path.substring(Math.min(path.length(), WELL_KNOWN.length()))));
        servers.forEach(document.putArray("authorization_servers")::add);
        if (!scopes.isEmpty()) {
            scopes.forEach(document.putArray("scopes_supported")::add);
        }
        document.putArray("bearer_methods_supported").add("header");
        return document;
    }
}
