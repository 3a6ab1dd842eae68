package io.weir.kubernetes.translate;

import io.weir.config.model.Scope;
import io.weir.config.parse.ValueParsers;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads what a namespace may claim from the annotations of its Namespace, which only an admin of the cluster can change. */
final class Scopes {
    static final String REASON = "OutsideScope";

    private Scopes() {}

    static Scope of(Inputs inputs, String namespace) {
        return inputs.derived(
                List.of("scope", namespace),
                () -> inputs.find(new ObjectKey(Kind.NAMESPACE, "", namespace))
                        .map(found -> found.metadata().path("annotations"))
                        .map(annotations -> new Scope(
                                list(annotations.path("weir.io/hosts"), ValueParsers::hostPattern, "none.invalid"),
                                list(annotations.path("weir.io/paths"), Scope::prefix, "/none.invalid"),
                                list(annotations.path("weir.io/consumer-groups"), ValueParsers::name, "none.invalid")))
                        .orElse(Scope.ALL));
    }

    /** @param nothing stands in if no item is valid, so that a mistake allows nothing instead of everything */
    private static List<String> list(JsonNode annotation, Function<String, Optional<String>> parse, String nothing) {
        if (annotation.isMissingNode()) {
            return List.of();
        }
        List<String> items = Stream.of(annotation.asString("").split(","))
                .flatMap(item -> parse.apply(item.strip()).stream())
                .distinct()
                .toList();
        return items.isEmpty() ? List.of(nothing) : items;
    }

    static String hostMessage(Scope scope, String host) {
        return "the namespace may not use " + (host.isEmpty() ? "all hosts" : "the host " + host)
                + "; its annotation weir.io/hosts has " + String.join(", ", scope.hosts());
    }

    static String pathMessage(Scope scope, String path) {
        return "the namespace may not use the path " + path + "; its annotation weir.io/paths has "
                + String.join(", ", scope.paths());
    }

    /** Whether all that a regular expression matches from the start of a path is in the scope. */
    static boolean hasRegex(Scope scope, String regex) {
        if (scope.paths().isEmpty()) {
            return true;
        }
        for (String prefix : scope.paths()) {
            String start = prefix.replace(".", "\\.");
            if (regex.startsWith(start)
                    && regex.substring(start.length()).matches("(?s)(/|\\$|\\(/\\|\\$\\))(?![?*{])(.*)")
                    && !hasAlternatives(regex)) {
                return true;
            }
        }
        return false;
    }

    /** Outside of groups and classes. Quoted text counts as such, since it is not read here. */
    private static boolean hasAlternatives(String regex) {
        String bare = regex.replaceAll("\\\\.|\\[\\^?]?(?:\\\\.|[^]\\\\])*+]", "x");
        int depth = 0;
        for (int i = 0; i < bare.length(); i++) {
            char c = bare.charAt(i);
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == '|' && depth <= 0) {
                return true;
            }
        }
        return regex.contains("\\Q") || regex.contains("[:");
    }

    /** Confines the consumers that an {@code authenticate} policy of the namespace identifies. */
    static void confine(Inputs inputs, String namespace, ObjectNode authenticate) {
        List<String> groups = of(inputs, namespace).consumerGroups();
        if (groups.isEmpty() && authenticate.has("consumer-groups") && !hasOnlyOwnCredentials(authenticate)) {
            throw Problem.unsupported(
                    "consumer-groups lets the namespace act as those consumers; expected them in its annotation weir.io/consumer-groups");
        } else if (!groups.isEmpty() && !authenticate.has("consumer-groups")) {
            Json.with(authenticate, "consumer-groups", groups);
        } else if (!groups.isEmpty()
                && !(authenticate.path("consumer-groups").isArray()
                        && groups.containsAll(Json.texts(authenticate.path("consumer-groups"))))) {
            throw Problem.unsupported(
                    "consumer-groups has a group of others; expected a list of " + String.join(", ", groups));
        }
    }

    /** Whether it accepts only what the consumers have themselves. */
    private static boolean hasOnlyOwnCredentials(JsonNode authenticate) {
        return Stream.of("jwt", "introspection", "oidc", "mtls", "forward-auth", "users")
                .allMatch(field -> authenticate.findValue(field) == null);
    }
}
