package io.weir.node.versions;

import io.weir.config.adapt.VersionPaths;
import io.weir.config.model.Api;
import io.weir.config.model.Route.Rewrite;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.node.state.decide.MediaVersions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates version references between client and backend. Immutable. */
final class VersionNaming {
    /** The scheme and the authority of a URL. The group is the host without its port. */
    private static final Pattern ORIGIN = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://([^/?#]*?)(?::\\d*)?(?=[/?#]|$)");

    private static final Pattern PORT = Pattern.compile(":\\d*$");

    private final List<String> hosts;
    private final Api.Versioning versioning;
    private final String begin;
    private final String clientVersion;
    private final String backendVersion;
    private final Optional<Rewrite> rewrite;
    private final @Nullable LocationRewriter relocation;
    private final VersionPaths paths;
    private final MediaVersions media;

    /**
     * @param own the client's version
     * @param other the backend's version
     */
    VersionNaming(Api api, Api.Version own, Api.Version other) {
        this.hosts = api.hosts();
        this.versioning = api.versioning();
        String path = api.path();
        this.begin = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        this.media =
                new MediaVersions(api.versions().stream().map(Api.Version::name).toList());
        this.clientVersion = own.name();
        this.backendVersion = other.name();
        this.rewrite = other.rewrite();
        this.relocation = LocationRewriter.of(other.rewrite().orElse(Rewrite.identity(true)));
        this.paths = new VersionPaths(
                api.chain(own).stream().flatMap(one -> one.adapt().stream()).toList());
    }

    /** Reverses the path rewrite of the backend's version; null if that keeps redirects. */
    @Nullable
    LocationRewriter relocation() {
        return relocation;
    }

    Api.By by() {
        return versioning.by();
    }

    /** The header or query parameter that carries the version. */
    String name() {
        return versioning.name();
    }

    String backendVersion() {
        return backendVersion;
    }

    String clientVersion() {
        return clientVersion;
    }

    /** The client's path after the version segment, or after the API prefix if it has none. */
    String rest(String path) {
        String named = begin + "/" + clientVersion;
        if (versioning.by() == Api.By.PATH && isUnder(path, named)) {
            return path.substring(named.length());
        }
        return isUnder(path, begin) ? path.substring(begin.length()) : path;
    }

    private static boolean isUnder(String path, String prefix) {
        return path.startsWith(prefix) && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/');
    }

    /** The upstream path for a request in the backend's version. */
    String path(String rest) {
        String path = versioning.by() == Api.By.PATH ? begin + "/" + backendVersion + rest : begin + rest;
        return rewrite.map(rule -> rule.apply(path)).orElse(path.isEmpty() ? "/" : path);
    }

    /** The query with the backend's version, if versioning is by query. */
    String query(String query) {
        return versioning.by() == Api.By.QUERY ? query(query, backendVersion) : query;
    }

    private String query(String query, String version) {
        StringBuilder out = new StringBuilder();
        for (String parameter : query.split("&", -1)) {
            if (!parameter.isEmpty() && !parameter.startsWith(versioning.name() + "=")) {
                out.append(out.isEmpty() ? "" : "&").append(parameter);
            }
        }
        return out.append(out.isEmpty() ? "" : "&")
                .append(versioning.name())
                .append('=')
                .append(version)
                .toString();
    }

    /** Translates media types ({@code Accept}, {@code Content-Type}) for the backend. */
    String mediaTypes(String types) {
        return media.renamed(types, clientVersion, backendVersion);
    }

    /** Translates media types for the client. */
    String clientMediaTypes(String types) {
        return media.renamed(types, backendVersion, clientVersion);
    }

    /**
     * Maps a URL in a response (RFC 9110 §10.2.2) to the client's version.
     *
     * @param host as sent by the client
     */
    String location(String url, String host) {
        Matcher origin = ORIGIN.matcher(url);
        boolean absolute = origin.lookingAt();
        if (absolute && !isOwn(origin.group(1), host)) {
            return url;
        }
        int start = absolute ? origin.end() : 0;
        String address = withClientPath(url, start);
        int end = address.length();
        for (int i = start; i < end; i++) {
            if (address.charAt(i) == '?' || address.charAt(i) == '#') {
                end = i;
            }
        }
        String path = address.substring(start, end);
        return switch (versioning.by()) {
            case PATH -> {
                String named = begin + "/" + backendVersion;
                yield isUnder(path, named)
                        ? address.substring(0, start) + begin + "/" + clientVersion
                                + address.substring(start + named.length())
                        : address;
            }
            case QUERY -> {
                String query = versioning.name() + "=" + backendVersion;
                int at = address.indexOf(query, end);
                boolean whole = at > 0
                        && "?&".indexOf(address.charAt(at - 1)) >= 0
                        && (at + query.length() == address.length()
                                || "&#".indexOf(address.charAt(at + query.length())) >= 0);
                yield whole && isUnder(path, begin)
                        ? address.substring(0, at) + versioning.name() + "=" + clientVersion
                                + address.substring(at + query.length())
                        : address;
            }
            case HEADER, MEDIA_TYPE -> address;
        };
    }

    /** Whether the API is served under this name. Other sites have versions of their own. */
    private boolean isOwn(String name, String requested) {
        String lower = name.toLowerCase(Locale.ROOT);
        return name.equalsIgnoreCase(PORT.matcher(requested).replaceFirst(""))
                || hosts.stream()
                        .anyMatch(own -> own.startsWith("*.") ? lower.endsWith(own.substring(1)) : lower.equals(own));
    }

    /** Reverses the {@code path} rules in a URL of the backend's version, whose path begins at {@code from}. */
    private String withClientPath(String address, int from) {
        String root = versioning.by() == Api.By.PATH ? begin + "/" + backendVersion : begin;
        if (!address.startsWith(root + "/", from) || address.startsWith("//")) {
            return address;
        }
        int start = from + root.length();
        int end = start;
        while (end < address.length() && "?#".indexOf(address.charAt(end)) < 0) {
            end++;
        }
        return address.substring(0, from)
                + LocationRewriter.absolute(root + paths.forLink(address.substring(start, end)))
                + address.substring(end);
    }
}
