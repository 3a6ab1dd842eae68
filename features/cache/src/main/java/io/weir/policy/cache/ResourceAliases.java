package io.weir.policy.cache;

import io.weir.config.adapt.VersionPaths;
import io.weir.config.model.Api;
import io.weir.config.model.Api.Adaptation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Maps a resource to its URLs in all versions of an API, so that a change invalidates all of them. Immutable. */
public final class ResourceAliases {
    /** For unversioned routes. */
    public static final ResourceAliases NONE = new ResourceAliases("", List.of());

    private record Version(String prefix, String name, boolean isDefault, VersionPaths paths) {}

    /** The query parameter that selects the version; empty if there is none. */
    private final String parameter;

    private final List<Version> versions;

    private ResourceAliases(String parameter, List<Version> versions) {
        this.parameter = parameter;
        this.versions = versions;
    }

    public static ResourceAliases of(Api api) {
        String path = api.path();
        String begin = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        boolean inPath = api.versioning().by() == Api.By.PATH;
        List<Version> versions = new ArrayList<>();
        for (Api.Version version : api.versions()) {
            List<Adaptation> chain = api.chain(version).stream()
                    .flatMap(one -> one.adapt().stream())
                    .toList();
            VersionPaths paths = new VersionPaths(chain);
            if (inPath) {
                versions.add(new Version(begin + "/" + version.name(), version.name(), version.isDefault(), paths));
            }
            if (!inPath || version.isDefault()) {
                versions.add(new Version(begin, version.name(), version.isDefault(), paths));
            }
        }
        return new ResourceAliases(
                api.versioning().by() == Api.By.QUERY ? api.versioning().name() : "", List.copyOf(versions));
    }

    /** @param target path and query; included in the result */
    Set<String> targets(String target) {
        int question = target.indexOf('?');
        String path = question < 0 ? target : target.substring(0, question);
        String query = question < 0 ? "" : target.substring(question);
        int longest = versions.stream()
                .filter(version -> isUnder(path, version.prefix))
                .mapToInt(version -> version.prefix.length())
                .max()
                .orElse(-1);
        Set<String> same = new LinkedHashSet<>(Set.of(target));
        for (Version own : versions) {
            if (own.prefix.length() == longest && isUnder(path, own.prefix)) {
                for (String known : own.paths.toBackend(path.substring(longest))) {
                    for (Version other : versions) {
                        for (String rest : other.paths.fromBackend(known)) {
                            named(query, other).forEach(named -> same.add(other.prefix + rest + named));
                        }
                    }
                }
            }
        }
        return same;
    }

    private static boolean isUnder(String path, String prefix) {
        return path.startsWith(prefix) && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/');
    }

    /** The query with the version parameter, if used; for the default version also without it. */
    private List<String> named(String query, Version version) {
        if (parameter.isEmpty()) {
            return List.of(query);
        }
        List<String> parameters = new ArrayList<>();
        int at = -1;
        for (String one : query.isEmpty() ? new String[0] : query.substring(1).split("&", -1)) {
            if (one.startsWith(parameter + "=")) {
                at = parameters.size();
            } else {
                parameters.add(one);
            }
        }
        String without = parameters.isEmpty() ? "" : "?" + String.join("&", parameters);
        parameters.add(at < 0 ? parameters.size() : at, parameter + "=" + version.name);
        String with = "?" + String.join("&", parameters);
        return version.isDefault ? List.of(with, without) : List.of(with);
    }
}
