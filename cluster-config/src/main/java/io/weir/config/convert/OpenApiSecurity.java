package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the security requirements of an OpenAPI or Swagger description into policies. */
final class OpenApiSecurity {
    private static final String OR_BACKEND = "--backend-checks-credentials";

    private final Draft draft;
    private final Statement schemes;
    private final ImportOptions options;

    OpenApiSecurity(Draft draft, Statement root, ImportOptions options) {
        this.draft = draft;
        this.schemes = root.all("openapi").isEmpty()
                ? root.child("securityDefinitions")
                : root.child("components").child("securitySchemes");
        this.options = options;
    }

    /** Returns false if no alternative could be converted. */
    boolean convert(Statement security, List<String> policies) {
        security.takenWhole();
        if (!security.isPresent()) {
            return true;
        }
        if (options.backendChecksCredentials()) {
            security.differs("Weir forwards all requests with their credentials, and the backend checks them");
            return true;
        }
        if (security.children.stream().anyMatch(alternative -> !alternative.isPresent())) {
            security.differs("credentials are optional, and left to the backend");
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
                alternatives.add(all.size() == 1 ? all.get(0) : map("all-of", all));
                tokens |= all.stream().anyMatch(credential -> credential.containsKey("jwt"));
                scopes.add(alternative.children.stream()
                        .flatMap(scheme -> alternative.texts(scheme.name).stream())
                        .collect(Collectors.toCollection(TreeSet::new)));
            }
        }
        if (alternatives.isEmpty()) {
            security.impossible(Draft.BLOCKED);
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
        String type = scheme.text("type", "");
        switch (type.equals("http") ? scheme.text("scheme", "").toLowerCase(Locale.ROOT) : type) {
            case "apiKey" -> {
                // Swagger 2.0 has no other way to describe bearer tokens.
                if (scheme.text("name", "").equalsIgnoreCase("Authorization")
                        && !options.issuer().isEmpty()) {
                    return token(options.issuer(), security);
                }
                security.impossible(
                        "the keys of " + name + " are not in the file: add consumers, or use " + OR_BACKEND);
                return map("api-key", map(scheme.text("in", "header"), scheme.text("name", "")));
            }
            case "basic" -> {
                security.impossible(
                        "the passwords of " + name + " are not in the file: add consumers, or use " + OR_BACKEND);
                return map("basic", map("realm", "api"));
            }
            case "bearer", "oauth2", "openIdConnect" -> {
                String issuer = options.issuer().isEmpty()
                        ? scheme.text("openIdConnectUrl", "").replaceFirst("/\\.well-known/.*", "")
                        : options.issuer();
                if (!issuer.isEmpty()) {
                    return token(issuer, security);
                }
                security.impossible(name + " names no issuer: use --issuer and --audience, or " + OR_BACKEND);
            }
            default -> security.impossible(name + " is not imported: add a policy authenticate, or use " + OR_BACKEND);
        }
        return map();
    }

    private Map<String, Object> token(String issuer, Statement security) {
        if (options.audience().isEmpty()) {
            security.impossible("the audience of tokens is not in the file: use --audience, or replace CHANGE-ME");
        }
        return map(
                "jwt",
                map("issuer", issuer, "audience", options.audience().isEmpty() ? "CHANGE-ME" : options.audience()));
    }
}
