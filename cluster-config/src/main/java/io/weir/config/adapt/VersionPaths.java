package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedPath.PathRule;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.Api.Adaptation;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Maps paths between a version and the last version of its chain. Uses only reversible {@code path} rules: a parameter
 * that comes from outside the path yields no result. Results may include paths that do not exist. Immutable.
 */
public final class VersionPaths {
    /** Each rule can multiply the number of reverse mappings. */
    private static final int MAX_PATHS = 16;

    private final List<List<PathRule>> forward;
    private final List<List<PathRule>> back;
    private final List<List<PathRule>> backForGet;

    /** @param chain from the client's version to the backend's; empty if they are the same */
    public VersionPaths(List<Adaptation> chain) {
        forward = chain.stream()
                .map(one -> rules(one, path -> new PathRule(path.from(), path.to())))
                .toList();
        back = chain.stream()
                .map(one -> rules(one, path -> new PathRule(path.to(), path.from())))
                .toList();
        backForGet = chain.stream()
                .map(one -> rules(
                        one.request().stream().filter(VersionPaths::appliesToGet),
                        path -> new PathRule(path.to(), path.from())))
                .toList();
    }

    private static boolean appliesToGet(AdaptationRule rule) {
        return !(rule instanceof AdaptationRule.Conditional only)
                || only.when().methods().isEmpty()
                || only.when().methods().contains("GET");
    }

    /** The path with which a client of this version gets the backend's {@code path}. */
    public String forLink(String path) {
        String link = path;
        for (int i = backForGet.size() - 1; i >= 0; i--) {
            link = first(backForGet.get(i), link);
        }
        return link;
    }

    /** Maps paths from one pattern, such as <code>/a/{id}/**</code>, to another. Other paths stay. */
    public static UnaryOperator<String> mapping(String from, String to) {
        List<PathRule> rule = List.of(new PathRule(from, to));
        return path -> first(rule, path);
    }

    private static String first(List<PathRule> rules, String path) {
        return made(rules, path).stream().findFirst().orElse(path);
    }

    /** Ignores conditions, because a resource is written and read with different methods. */
    private static List<PathRule> rules(Adaptation adaptation, Function<AdaptationRule.Path, PathRule> made) {
        return rules(adaptation.request().stream(), made);
    }

    private static List<PathRule> rules(Stream<AdaptationRule> rules, Function<AdaptationRule.Path, PathRule> made) {
        return rules.map(AdaptationRule::action)
                .filter(AdaptationRule.Path.class::isInstance)
                .map(AdaptationRule.Path.class::cast)
                .map(made)
                .toList();
    }

    /** The backend paths that {@code path} may map to. */
    public Set<String> toBackend(String path) {
        Set<String> known = new LinkedHashSet<>(Set.of(path));
        forward.forEach(rules -> through(rules, known));
        return known;
    }

    /** The paths in this version that may map to the backend's {@code path}. */
    public Set<String> fromBackend(String path) {
        Set<String> known = new LinkedHashSet<>(Set.of(path));
        for (int i = back.size() - 1; i >= 0; i--) {
            through(back.get(i), known);
        }
        return known;
    }

    private static void through(List<PathRule> rules, Set<String> known) {
        for (String one : List.copyOf(known)) {
            for (String made : made(rules, one)) {
                if (known.size() < MAX_PATHS) {
                    known.add(made);
                }
            }
        }
    }

    private static Set<String> made(List<PathRule> rules, String path) {
        Set<String> made = new LinkedHashSet<>();
        for (PathRule rule : rules) {
            Map<String, String> parameters = new HashMap<>();
            if (rule.matches(path, parameters)) {
                try {
                    made.add(rule.build(parameters));
                } catch (AdaptationException fromElsewhere) {
                    // The parameter does not come from the path.
                }
            }
        }
        return made;
    }
}
