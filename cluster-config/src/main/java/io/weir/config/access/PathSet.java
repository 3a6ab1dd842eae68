package io.weir.config.access;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.weir.config.model.Route;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The paths of a route or a rule, as a regex.
 *
 * @param parameters the names of its groups, if it stands for a plain path
 */
record PathSet(Pattern regex, List<String> parameters) {
    static final PathSet ALL = new PathSet(Pattern.compile(""));

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^}]*)\\}|/\\*\\*$");
    private static final Pattern COMPLETE = Pattern.compile("(\\$|\\.[*+]\\)*)$");
    private static final Pattern ANCHORED = Pattern.compile("^(\\(\\?\\w+\\))?\\^");

    /** With them, a set that has only some of the paths below a prefix is told from one that has all. */
    private static final List<String> FILLERS = List.of("/", "/x", "x/Y-1.z", "/x/Y-1.z");

    PathSet(Pattern regex) {
        this(regex, List.of());
    }

    static PathSet of(Route.Match match) {
        return match.pathRegex().map(PathSet::new).orElseGet(() -> of(match.path()));
    }

    /** @param pattern as in {@code match.path} */
    static PathSet of(String pattern) {
        StringBuilder regex = new StringBuilder("^");
        List<String> parameters = new ArrayList<>();
        int end = 0;
        for (Matcher found = PLACEHOLDER.matcher(pattern); found.find(); end = found.end()) {
            regex.append(Pattern.quote(pattern.substring(end, found.start())))
                    .append(found.group(1) == null ? "(?:/(.*))?" : "([^/]+)");
            parameters.add(found.group(1) == null ? "" : found.group(1));
        }
        return new PathSet(Pattern.compile(regex + Pattern.quote(pattern.substring(end)) + "$"), parameters);
    }

    boolean has(String path) {
        return regex.matcher(path).find();
    }

    List<String> samples() {
        return samples(FILLERS).orElse(List.of());
    }

    /** Empty if there are too many. */
    Optional<List<String>> samples(Collection<String> fillers) {
        String own = regex.pattern();
        String whole = (ANCHORED.matcher(own).find() ? "" : "/?.*") + "(?:" + own + ")"
                + (COMPLETE.matcher(own).find() ? "" : ".*");
        return Optional.of(RegexSamples.of(whole, fillers))
                .filter(all -> all.size() < RegexSamples.MAX)
                .map(all -> all.stream()
                        .filter(path -> path.startsWith("/") && !path.contains("//") && has(path))
                        .distinct()
                        .toList());
    }

    /** What the template makes of one of these paths. Empty if it reads more than the path. */
    Optional<String> fill(Template template, String path) {
        Matcher found = regex.matcher(path);
        found.find();
        StringBuilder text = new StringBuilder();
        for (Template.Part part : template.parts()) {
            if (part instanceof Template.Text plain) {
                text.append(plain.text());
                continue;
            }
            Template.Filled filled = (Template.Filled) part;
            int group = groupOf(filled.variable());
            if (group < 1 || group > found.groupCount()) {
                return Optional.empty();
            }
            text.append(Optional.ofNullable(found.group(group))
                    .or(filled::otherwise)
                    .orElse(""));
        }
        return Optional.of(text.toString().replace("//", "/"));
    }

    private int groupOf(Variable variable) {
        String name = variable.name();
        return switch (variable.kind()) {
            case PATH, PATH_REST -> parameters.indexOf(name) + 1;
            case MATCH ->
                parameters.isEmpty()
                        ? regex.namedGroups().getOrDefault(name, name.matches("\\d{1,2}") ? Integer.parseInt(name) : 0)
                        : 0;
            default -> 0;
        };
    }
}
