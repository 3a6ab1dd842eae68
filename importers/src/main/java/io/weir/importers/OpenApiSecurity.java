package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the security requirements of an OpenAPI or Swagger description into policies. */
final class OpenApiSecurity {
    private static final String OR_BACKEND = "--backend-checks-credentials";

    private static final Pattern DISCOVERY = Pattern.compile("(.*)/\\.well-known/openid-configuration");
    private static final Pattern KEYCLOAK = Pattern.compile("(.*/realms/[^/]+)/protocol/openid-connect/(auth|token)");
    private static final Pattern ISSUER =
            Pattern.compile("(https://[\\w.-]+|http://(localhost|127\\.0\\.0\\.1))(:\\d+)?(/[\\w./~%-]*)?");

    private static final Map<String, Object> BEARER_KEY =
            map("api-key", map("header", "Authorization", "scheme", "Bearer"));

    private final Draft draft;
    private final Statement schemes;
    private final ImportOptions options;
    private boolean lacksCredentials;
    private boolean lacksIssuer;
    private boolean lacksAudience;
    private boolean hasOpenOperations;

    OpenApiSecurity(Draft draft, Statement root, ImportOptions options) {
        this.draft = draft;
        this.schemes = root.all("openapi").isEmpty()
                ? root.child("securityDefinitions")
                : root.child("components").child("securitySchemes");
        this.options = options;
    }

    /** Notes that some operations are closed unless the backend checks their credentials. */
    void lacksCredentials() {
        lacksCredentials = true;
    }

    /** The options that the operations so far need; empty if there are none. */
    String advice() {
        String tokens = lacksIssuer ? "--issuer URL and --audience TEXT" : lacksAudience ? "--audience TEXT" : "";
        if (lacksCredentials || !tokens.isEmpty()) {
            return "Some operations respond with 401 or 501 to every caller. Use --require-keys to sell them in plans, "
                    + (tokens.isEmpty() ? "" : tokens + " to check tokens in Weir, ")
                    + "or " + OR_BACKEND + " to leave authentication to the backend.";
        }
        return hasOpenOperations
                ? "Some operations are open to everyone. Use --require-keys to sell them in plans too."
                : "";
    }

    /** The places at which the description expects a key or a token. */
    private List<Map<String, Object>> keyPlaces() {
        Set<Map<String, Object>> places = new LinkedHashSet<>();
        for (Statement scheme : schemes.children) {
            switch (type(scheme)) {
                case "apiKey" -> places.add(key(scheme));
                case "bearer", "oauth2", "openIdConnect" -> places.add(BEARER_KEY);
                default -> {}
            }
        }
        if (places.contains(BEARER_KEY)) {
            places.remove(map("api-key", map("header", "Authorization")));
        }
        return places.isEmpty() ? List.of(map("api-key", map("header", "X-Api-Key"))) : List.copyOf(places);
    }

    private static String type(Statement scheme) {
        String type = scheme.text("type", "");
        return type.equals("http") ? scheme.text("scheme", "").toLowerCase(Locale.ROOT) : type;
    }

    private static Map<String, Object> key(Statement scheme) {
        return map("api-key", map(scheme.text("in", "header"), scheme.text("name", "")));
    }

    /** Returns false if no alternative could be converted. */
    boolean convert(Statement security, List<String> policies) {
        security.takenWhole();
        if (options.requiresKeys()) {
            security.differs("Weir requires an API key of a consumer, without scopes, and does not pass it on");
            policies.add(draft.policy("authenticate", security, map("any-of", keyPlaces())));
            return true;
        }
        if (!security.isPresent()) {
            hasOpenOperations |= !options.backendChecksCredentials();
            return true;
        }
        if (options.backendChecksCredentials()) {
            security.differs("Weir forwards all requests with their credentials, and the backend checks them");
            return true;
        }
        if (security.children.stream().anyMatch(alternative -> !alternative.isPresent())) {
            security.differs("credentials are optional, and left to the backend");
            hasOpenOperations = true;
            return true;
        }
        Set<Object> alternatives = new LinkedHashSet<>();
        Set<Set<String>> scopes = new LinkedHashSet<>();
        boolean tokens = false;
        for (Statement alternative : security.children) {
            List<Map<String, Object>> all = alternative.children.stream()
                    .map(scheme -> credential(scheme.name, security))
                    .toList();
            if (!all.isEmpty() && all.stream().noneMatch(Map::isEmpty)) {
                alternatives.add(all.size() == 1 ? all.getFirst() : map("all-of", all));
                tokens |= all.stream().anyMatch(credential -> credential.containsKey("jwt"));
                scopes.add(alternative.children.stream()
                        .flatMap(scheme -> alternative.texts(scheme.name).stream())
                        .collect(Collectors.toCollection(TreeSet::new)));
            }
        }
        if (alternatives.isEmpty()) {
            security.impossible(Draft.BLOCKED);
            lacksIssuer |= security.children.stream()
                    .flatMap(alternative -> alternative.children.stream())
                    .anyMatch(scheme -> type(schemes.child(scheme.name)).matches("oauth2|openIdConnect"));
            lacksCredentials();
            return false;
        }
        security.differs(
                tokens
                        ? "Weir checks the credentials and passes them on"
                        : "Weir checks the credentials and does not pass them on");
        policies.add(draft.policy(
                "authenticate",
                security,
                map("any-of", List.copyOf(alternatives), "forward-credentials", tokens ? (Object) true : "")));
        // Scopes are alternatives only for one credential. Otherwise those of one would admit another.
        List<Object> needed = (alternatives.size() == 1
                        ? scopes.stream()
                        : Stream.of(
                                scopes.stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new))))
                .<Object>map(all -> map(
                        "all-of", all.stream().map(scope -> map("scope", scope)).toList()))
                .toList();
        if (!needed.contains(map())) {
            if (alternatives.size() > 1) {
                security.differs("every caller needs all listed scopes");
            }
            policies.add(draft.policy("authorize", security, map("any-of", needed)));
        }
        return true;
    }

    /** Empty if it cannot be converted. */
    private Map<String, Object> credential(String name, Statement security) {
        Statement scheme = schemes.child(name);
        return switch (type(scheme)) {
            case "apiKey" -> {
                // Swagger 2.0 has no other way to describe bearer tokens.
                if (scheme.text("name", "").equalsIgnoreCase("Authorization")
                        && !options.issuer().isEmpty()) {
                    yield token(scheme, security);
                }
                security.differs(
                        "callers of " + name + " need the API key of a consumer, from a portal or weir key new");
                yield key(scheme);
            }
            case "basic" -> {
                security.differs("callers of " + name + " need the password of a consumer");
                yield map("basic", map("realm", "api"));
            }
            case "bearer", "oauth2", "openIdConnect" -> token(scheme, security);
            default -> {
                security.differs(name + " is not imported: add a policy authenticate, or use " + OR_BACKEND);
                yield map();
            }
        };
    }

    /** Empty if it needs an issuer that is not known. */
    private Map<String, Object> token(Statement scheme, Statement security) {

        Map<String, Object> jwt = options.issuer().isEmpty() ? issuer(scheme) : map("issuer", options.issuer());
        if (jwt.isEmpty() && type(scheme).equals("bearer")) {
            security.differs("the bearer tokens of " + scheme.name
                    + " are API keys of consumers; for JWTs, use --issuer and --audience");
            return BEARER_KEY;
        }
        if (jwt.isEmpty()) {
            security.differs(scheme.name + " is left out, because it names no issuer: use --issuer and --audience, or "
                    + OR_BACKEND);
            return map();
        }
        List<String> audiences = amazon(scheme).texts("audience");
        if (!options.audience().isEmpty()) {
            jwt.put("audience", options.audience());
        } else if (!audiences.isEmpty()) {
            jwt.put("audience", audiences);
        } else {
            lacksAudience = true;
            security.impossible("the audience of tokens is not in the file: use --audience, or replace CHANGE-ME");
            jwt.put("audience", "CHANGE-ME");
        }
        return map("jwt", jwt);
    }

    /** The fields of a credential {@code jwt} for the issuer that the scheme names; empty if there is none. */
    private static Map<String, Object> issuer(Statement scheme) {
        String url = issuerUrl(scheme);
        String discovery = scheme.text("openIdConnectUrl", "");
        if (!ISSUER.matcher(url).matches()) {
            return map();
        }
        // The URL of discovery does not show whether the issuer ends with a slash (OpenID Connect Discovery §4.1).
        return discovery.equals(url + "/.well-known/openid-configuration")
                ? map("issuer", List.of(url, url + "/"), "discovery", discovery)
                : map("issuer", url);
    }

    private static String issuerUrl(Statement scheme) {
        Stream<Matcher> endpoints = Stream.concat(Stream.of(scheme), scheme.child("flows").children.stream())
                .flatMap(flow -> flow.all("tokenUrl", "authorizationUrl").stream())
                .map(url -> KEYCLOAK.matcher(url.value()));
        return amazon(scheme)
                .text(
                        "issuer",
                        Stream.concat(Stream.of(DISCOVERY.matcher(scheme.text("openIdConnectUrl", ""))), endpoints)
                                .filter(Matcher::matches)
                                .map(url -> url.group(1))
                                .findFirst()
                                .orElse(""));
    }

    /** The extension of Amazon's API Gateway, which has issuer and audience. */
    private static Statement amazon(Statement scheme) {
        return scheme.child("x-amazon-apigateway-authorizer").child("jwtConfiguration");
    }
}
