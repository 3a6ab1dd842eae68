package io.weir.kubernetes.translate;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Names the routes. Counts and sessions are kept under these names, so they follow a rule's name or match. Releases up to 0.7.0 have named
 * routes by position: such a name stays with its match for as long as the part has it. Immutable.
 */
final class RouteNames {
    static final RouteNames NEW = new RouteNames("");

    private static final int DIGITS = 10;
    private static final Pattern BY_POSITION =
            Pattern.compile("\\{\"name\":\"(?:(?<http>(?:http|grpc)route_[^_\"]+_[^_\"]+)(?<rule>_\\d+_\\d+(?:_\\d+)?)"
                    + "|(?<ingress>ingress_[^\"]+)(?<path>_\\d+))(?:_closed)?\"");

    /** What follows the object in those names, by the object and the {@link #digest} of the match. */
    private final Map<String, List<String>> kept = new HashMap<>();

    /** @param part the live one */
    RouteNames(String part) {
        LiveRoutes.lines(part).forEach(line -> {
            Matcher name = BY_POSITION.matcher(line);
            if (name.lookingAt()) {
                boolean isHttp = name.group("http") != null;
                try {
                    JsonNode route = Json.parse(line.getBytes(StandardCharsets.UTF_8));
                    kept.computeIfAbsent(
                                    name.group(isHttp ? "http" : "ingress")
                                            + digest(
                                                    route.path("match"),
                                                    route.path("rank").asInt(0)),
                                    _ -> new ArrayList<>(1))
                            .add(name.group(isHttp ? "rule" : "path"));
                } catch (UncheckedIOException _) {
                    // An operator has edited the part.
                }
            }
        });
    }

    /**
     * The possible names of the routes for one match of a rule, which may differ between listeners. The last one is new.
     *
     * @param rule its name, or empty
     */
    List<String> ofMatch(ObjectKey route, String rule, int index, HttpMatch match) {
        String digest = digest(match.conditions(), match.rank());
        return names(route.itemName(), digest, rule.isEmpty() ? "_match-" + digest : "_rule-" + rule + "_" + index);
    }

    String ofPath(IngressPath path, JsonNode pattern, int rank) {
        return names(
                        path.ingress().itemName(IngressPath.label(path.host())),
                        digest(Json.mapping("path", pattern), rank),
                        "_path-" + Json.digest(path.type() + path.path()).substring(0, DIGITS))
                .getFirst();
    }

    private List<String> names(String object, String digest, String fresh) {
        List<String> names = new ArrayList<>(kept.getOrDefault(object + digest, List.of()));
        names.add(fresh);
        names.replaceAll(suffix -> object + suffix);
        return names;
    }

    /** Without the hosts and listeners, which are not the rule's. */
    private static String digest(JsonNode match, int rank) {
        JsonNode own =
                match instanceof ObjectNode fields ? fields.deepCopy().without(List.of("hosts", "sites")) : match;
        return Json.digest(own.toString() + rank).substring(0, DIGITS);
    }
}
