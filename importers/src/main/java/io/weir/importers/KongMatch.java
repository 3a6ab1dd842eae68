package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hosts, methods and paths of a Kong route, or of one alternative of its expression.
 *
 * @param paths prefixes, or regexes; those of an expression begin with {@code ~}
 */
record KongMatch(List<String> hosts, List<String> methods, List<String> paths) {
    private static final Pattern PREDICATE =
            Pattern.compile("\\s*http\\.(path|host|method)\\s*(==|\\^=|~)\\s*(?:\"([^\"\\\\]*)\"|r#\"(.*?)\"#)\\s*");

    /** Empty if the route has an expression with other fields, negation or nested alternatives. */
    static List<KongMatch> of(Statement route) {
        String expression = route.text("expression", "");
        if (expression.isEmpty()) {
            return List.of(new KongMatch(route.texts("hosts"), route.texts("methods"), route.texts("paths")));
        }
        List<KongMatch> alternatives = new ArrayList<>();
        for (String alternative : expression.split("\\|\\|", -1)) {
            Map<String, List<String>> values = new HashMap<>();
            for (String text : unwrapped(alternative).split("&&", -1)) {
                Matcher predicate = PREDICATE.matcher(unwrapped(text));
                if (!predicate.matches()
                        || !predicate.group(1).equals("path")
                                && !predicate.group(2).equals("==")) {
                    return List.of();
                }
                String value = predicate.group(predicate.group(3) == null ? 4 : 3);
                if (values.put(
                                predicate.group(1),
                                List.of(predicate.group(1).equals("path") ? path(predicate.group(2), value) : value))
                        != null) {
                    return List.of();
                }
            }
            // Kong's || binds more tightly than its &&.
            if (values.size() > 1
                    && expression.contains("||")
                    && !alternative.strip().matches("(?s)\\([^()]*\\)")) {
                return List.of();
            }
            alternatives.add(new KongMatch(
                    values.getOrDefault("host", List.of()),
                    values.getOrDefault("method", List.of()),
                    values.getOrDefault("path", List.of())));
        }
        return alternatives;
    }

    private static String unwrapped(String text) {
        return text.strip().replaceFirst("(?s)^\\(([^()]*)\\)$", "$1");
    }

    private static String path(String operator, String value) {
        return switch (operator) {
            case "==" -> "~" + Draft.quoted(value) + "$";
            case "^=" -> value;
            default -> value.startsWith("^") && !value.contains("|") ? "~" + value : "~.*?(?:" + value + ")";
        };
    }

    /** For {@code match.hosts}, which has no ports and no wildcard at the end. */
    List<?> weirHosts(Statement origin) {
        List<String> names = hosts.stream()
                .map(host -> host.replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        if (hosts.stream().anyMatch(host -> host.matches(".*:\\d+"))) {
            origin.differs("the port of a host is not compared");
        }
        return names.stream().noneMatch(host -> host.endsWith("*"))
                ? names
                : List.of(map(
                        "regex",
                        names.stream()
                                .map(host -> Draft.quoted(host).replace("\\*", ".+"))
                                .collect(Collectors.joining("|", "^(?:", ")$"))));
    }
}
