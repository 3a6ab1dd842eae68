package io.weir.node.state.decide;

import io.weir.config.adapt.VersionPaths;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Rewrite;
import io.weir.config.model.Template;
import java.net.URL;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps the URLs and cookie scopes in a backend's response headers to the public address, like nginx's proxy_redirect,
 * proxy_cookie_path and proxy_cookie_domain. Immutable.
 */
public final class LocationRewriter {
    /** The headers that {@link #header} may change. */
    public static final List<String> HEADERS = List.of("location", "content-location", "link", "refresh", "set-cookie");

    /** Groups: scheme, authority, path, query and fragment. Relative references need no mapping and do not match. */
    private static final Pattern URL = Pattern.compile("(?is)(?:(?:(https?):)?//([^/?#]+)|(?=/(?!/)))([^?#]*)(.*)");

    /** Groups: what precedes the URL, the URL, and a closing quote. Browsers do not require {@code url=}. */
    private static final Pattern REFRESH =
            Pattern.compile("(?i)([\\d.]+[ \\t;,]+(?:url\\s*=\\s*)?['\"]?)(.*?)(['\"]?)");

    private static final Pattern COOKIE_SCOPE = Pattern.compile("(?i)(;\\s*(path|domain)\\s*=\\s*)([^;]*)");
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    /** A route's expression that amounts to a prefix; the groups are that prefix and a group before the rest. */
    private static final Pattern PREFIX_REGEX = Pattern.compile("\\^([\\w/-]*?)(?:/|(\\(/\\|\\$\\)))\\(\\.[*+]\\)\\$?");

    private final UnaryOperator<String> paths;
    private final UnaryOperator<String> cookiePaths;

    /**
     * The two ends of an exchange.
     *
     * @param host the authority that the client asked for
     * @param secure whether it used TLS
     * @param backend the authorities by which the backend knows itself
     */
    public record Origins(String host, boolean secure, List<String> backend) {}

    private LocationRewriter(UnaryOperator<String> paths, UnaryOperator<String> cookiePaths) {
        this.paths = paths;
        this.cookiePaths = cookiePaths;
    }

    /** Null if response URLs are not rewritten. */
    public static @Nullable LocationRewriter of(Rewrite rewrite) {
        return !rewrite.mapsLocation() ? null : ofPrefix(rewrite.barePrefix(), rewrite.bareReplacement());
    }

    /** Reverses the path of a {@code rewrite} policy. Empty if that loses a part of the client's path, or uses other values. */
    public static Optional<LocationRewriter> of(Route.Match match, Template path) {
        String client = match.path();
        String backend = path.toString().replace("{path.**}", "**").replace("{path.", "{");
        if (match.pathRegex().isPresent()) {
            Matcher prefix = PREFIX_REGEX.matcher(match.pathRegex().get().pattern());
            if (!prefix.matches()) {
                return Optional.empty();
            }
            client = prefix.group(1) + "/**";
            backend = backend.replace(prefix.group(2) == null ? "{match.1}" : "{match.2}", "**");
        }
        if (!variables(client).equals(variables(backend)) || client.endsWith("/**") != backend.endsWith("/**")) {
            return Optional.empty();
        }
        return Optional.of(
                variables(client).equals(List.of("**"))
                        ? ofPrefix(client.replace("/**", ""), backend.replace("/**", ""))
                        : new LocationRewriter(VersionPaths.mapping(backend, client), UnaryOperator.identity()));
    }

    private static List<String> variables(String pattern) {
        return Arrays.stream(pattern.split("/"))
                .filter(segment -> segment.contains("{") || segment.contains("*"))
                .sorted()
                .toList();
    }

    private static LocationRewriter ofPrefix(String prefix, String replacement) {
        // A path that has the prefix is public already, unless all of the backend's paths have it.
        boolean nested = isUnder(replacement, prefix);
        UnaryOperator<String> paths = path -> isUnder(path, replacement) && (nested || !isUnder(path, prefix))
                ? prefix + path.substring(replacement.length())
                : path;
        return new LocationRewriter(paths, path -> {
            String scope = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
            boolean coversAll = scope.equals(replacement) || isUnder(replacement, scope) && !isUnder(prefix, scope);
            return coversAll ? prefix : paths.apply(path);
        });
    }

    private static boolean isUnder(String path, String prefix) {
        return path.startsWith(prefix)
                && (path.length() == prefix.length() || "/;".indexOf(path.charAt(prefix.length())) >= 0);
    }

    /** @param name one of {@link #HEADERS} */
    public String header(String name, String value, Origins origins) {
        return name.equals("set-cookie") ? cookie(value, origins) : mapUrls(name, value, url -> url(url, origins));
    }

    /** Applies {@code map} to the URLs in the value of one of {@link #HEADERS} other than {@code set-cookie}. */
    public static String mapUrls(String name, String value, UnaryOperator<String> map) {
        return switch (name) {
            case "link" -> links(value, map);
            case "refresh" -> {
                Matcher refresh = REFRESH.matcher(value);
                yield refresh.matches() ? refresh.group(1) + map.apply(refresh.group(2)) + refresh.group(3) : value;
            }
            default -> map.apply(value);
        };
    }

    /** RFC 8288 §3: targets are in angle brackets, which quoted parameters may contain too. */
    private static String links(String value, UnaryOperator<String> map) {
        StringBuilder out = new StringBuilder();
        boolean quoted = false;
        int copied = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (quoted && c == '\\') {
                i++;
            } else if (c == '"') {
                quoted = !quoted;
            } else if (c == '<' && !quoted) {
                int end = value.indexOf('>', i);
                if (end < 0) {
                    break;
                }
                out.append(value, copied, i + 1).append(map.apply(value.substring(i + 1, end)));
                copied = end;
                i = end;
            }
        }
        return out.append(value, copied, value.length()).toString();
    }

    /** URLs of the backend become paths, since clients cannot reach it. Those of other hosts stay. */
    private String url(String address, Origins origins) {
        Matcher url = URL.matcher(address);
        if (!url.matches()) {
            return address;
        }
        String target = absolute(paths.apply(url.group(3))) + url.group(4);
        if (url.group(2) == null) {
            return target;
        }
        String scheme = Objects.requireNonNullElse(url.group(1), origins.secure ? "https" : "http");
        String authority = withPort(url.group(2), scheme);
        // A backend that knows the public port but not the scheme writes http://HOST:443.
        if (authority.equalsIgnoreCase(withPort(origins.host, scheme))
                || origins.secure && authority.equalsIgnoreCase(withPort(origins.host, "https"))) {
            return origins.secure ? "https://" + origins.host + target : address.substring(0, url.start(3)) + target;
        }
        for (String backend : origins.backend) {
            // Some servers combine the name in Host with their own port.
            String port = backend.substring(name(backend).length());
            boolean mixed = !port.isEmpty()
                    && Stream.concat(Stream.of(origins.host), origins.backend.stream())
                            .anyMatch(host -> url.group(2).equalsIgnoreCase(name(host) + port));
            if (authority.equalsIgnoreCase(withPort(backend, scheme)) || mixed) {
                return target;
            }
        }
        return address;
    }

    private String cookie(String value, Origins origins) {
        if (value.regionMatches(true, 0, "__Host-", 0, "__Host-".length())) {
            return value; // browsers accept it only with Path=/
        }
        return COOKIE_SCOPE.matcher(value).replaceAll(attribute -> {
            String scope = attribute.group(3).strip();
            if (attribute.group(2).equalsIgnoreCase("path")) {
                return scope.startsWith("/")
                        ? "$1" + Matcher.quoteReplacement(absolute(cookiePaths.apply(scope)))
                        : "$0";
            }
            boolean internal = !isInDomain(origins.host, scope)
                    && origins.backend.stream().anyMatch(backend -> isInDomain(backend, scope));
            return internal ? "" : "$0";
        });
    }

    private static boolean isInDomain(String authority, String domain) {
        return ("." + name(authority))
                .toLowerCase(Locale.ROOT)
                .endsWith((domain.startsWith(".") ? "" : ".") + domain.toLowerCase(Locale.ROOT));
    }

    /** With exactly one leading slash: browsers read what follows two slashes or backslashes as a host. */
    public static String absolute(String path) {
        int start = 0;
        while (start < path.length() && (path.charAt(start) == '/' || path.charAt(start) == '\\')) {
            start++;
        }
        return "/" + path.substring(start);
    }

    private static String name(String authority) {
        return PORT.matcher(authority).replaceFirst("");
    }

    private static String withPort(String authority, String scheme) {
        return PORT.matcher(authority).find()
                ? authority
                : authority + (scheme.equalsIgnoreCase("https") ? ":443" : ":80");
    }
}
