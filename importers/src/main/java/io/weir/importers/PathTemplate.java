package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RequestTest.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The path of a request after the rewrites so far, as a template. */
record PathTemplate(String text) {
    private static final String OWN = "{request.path}";
    static final PathTemplate UNCHANGED = new PathTemplate(OWN);

    boolean isUnchanged() {
        return text.equals(OWN);
    }

    /** The path, if all these requests have the same. */
    Optional<String> constant(Requests requests) {
        List<String> paths = requests.values(RequestTest.PATH);
        return Optional.of(paths.size() == 1 ? text.replace(OWN, paths.getFirst()) : text)
                .filter(path -> !path.contains("{"));
    }

    /** The condition that this path passes the test. */
    Condition passes(RequestTest test, Requests requests) {
        if (isUnchanged()) {
            return Condition.of(test);
        }
        Optional<String> constant = constant(requests);
        if (constant.isPresent()) {
            return Condition.of(test.matches(constant.get()));
        }
        RequestTest known = RequestTest.of(RequestTest.PATH, Kind.PREFIX, text.substring(0, text.indexOf('{')));
        return known.implies(test) ? Condition.ALWAYS : known.excludes(test) ? Condition.NEVER : Condition.UNKNOWN;
    }

    /**
     * What the groups of a regex that has matched this path stand for.
     *
     * @param requests with the regex as the route's path, if the groups need that
     * @param values by number and by name; empty if they are not known
     */
    record Groups(Requests requests, Map<String, String> values) {}

    Groups groups(RequestTest regex, Requests requests) {
        com.google.re2j.Pattern pattern = Regexes.compile(regex.value());
        Map<String, Integer> numbers = new HashMap<>(pattern.namedGroups());
        IntStream.rangeClosed(1, pattern.groupCount()).forEach(number -> numbers.put(String.valueOf(number), number));
        Optional<com.google.re2j.Matcher> fixed =
                constant(requests).map(pattern::matcher).filter(com.google.re2j.Matcher::find);
        Map<String, String> values = new HashMap<>();
        if (fixed.isPresent()) {
            numbers.forEach((name, number) ->
                    values.put(name, Objects.requireNonNullElse(fixed.get().group(number), "")));
        } else if (isUnchanged() && !numbers.isEmpty()) {
            numbers.forEach((name, number) -> values.put(name, "{match." + number + "}"));
            return new Groups(requests.capturing(regex), values);
        }
        return new Groups(requests, values);
    }

    /**
     * Lets a route forward this path. Returns the requests with the groups that this needs, or nothing if it is not possible.
     *
     * @param rewrite the fields of its policy {@code rewrite}
     */
    Optional<Requests> apply(Requests requests, Map<String, Object> route, Map<String, Object> rewrite) {
        String path = isUnchanged() ? text : constant(requests).orElse(text);
        if (path.matches("/[^{]*" + Pattern.quote(OWN))) {
            route.put("path-rewrite", map("prefix", "/", "replacement", path.replace(OWN, "/")));
        } else if (!isUnchanged()) {
            if (path.contains("{?")
                    || path.contains("{request.uri}")
                    || path.contains(OWN) && requests.captured().isPresent()) {
                return Optional.empty();
            }
            Draft.set(rewrite, "request.path", (path.startsWith("/") ? "" : "/") + path.replace(OWN, "{match.1}"));
            if (path.contains(OWN)) {
                return Optional.of(requests.capturingPath());
            }
        }
        return Optional.of(requests);
    }
}
