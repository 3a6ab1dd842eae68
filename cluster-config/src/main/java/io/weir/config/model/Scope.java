package io.weir.config.model;

import io.weir.config.model.Route.Match;
import java.util.List;
import java.util.Optional;

/**
 * What a team may claim. Of {@code hosts} and {@code paths}, an empty one does not restrict the other.
 *
 * @param hosts exact, or {@code *.example.com} for one or more labels
 * @param paths prefixes of whole segments, without a trailing slash
 * @param consumers names, which may end in {@code *}
 * @param upstreams and {@code policies} are those of other parts. Only parts have them, and {@code consumers}, {@code plans} and {@code fields}
 * @param fields such as {@code consumers.metadata}, besides those that every team may use
 */
public record Scope(
        List<String> hosts,
        List<String> paths,
        List<String> consumerGroups,
        List<String> consumers,
        List<String> plans,
        List<String> upstreams,
        List<String> policies,
        List<String> fields) {
    /** In a list of names, it stands for all. */
    public static final String ANY = "*";

    public Scope(List<String> hosts, List<String> paths, List<String> consumerGroups) {
        this(hosts, paths, consumerGroups, List.of(), List.of(), List.of(), List.of(), List.of());
    }

    /** Without {@link #consumers}, the names begin with that of the part. */
    public List<String> consumersOf(String part) {
        return consumers.isEmpty() ? List.of(part + "-" + ANY) : consumers;
    }

    public static boolean lists(List<String> names, String name) {
        return names.contains(ANY) || names.contains(name);
    }

    public static final Scope ALL = new Scope(List.of(), List.of(), List.of());

    /** @param host exact or a wildcard; empty for every host */
    public boolean hasHost(String host) {
        return hosts.isEmpty()
                || hosts.stream()
                        .anyMatch(own -> own.equals(host)
                                || own.startsWith("*.")
                                        && host.endsWith(own.substring(1))
                                        && !host.startsWith(Match.REGEX));
    }

    /** Whether it has this path and all below it. */
    public boolean hasPath(String path) {
        return paths.isEmpty() || paths.stream().anyMatch(own -> path.equals(own) || path.startsWith(own + "/"));
    }

    /** Whether a route lies within it. A scope for all hosts and paths reserves none. */
    public boolean reserves(List<String> routeHosts, String path) {
        return hasPath(path)
                && (hosts.isEmpty()
                        ? !paths.isEmpty() && !paths.contains("")
                        : routeHosts.stream().anyMatch(this::hasHost));
    }

    /** The prefix without a trailing slash, if it is a plain path other than the root. */
    public static Optional<String> prefix(String text) {
        return Optional.of(text.replaceFirst("/$", ""))
                .filter(path -> path.matches("(/[\\w~-][\\w.~-]*|/\\.[\\w-][\\w.~-]*)+"));
    }
}
