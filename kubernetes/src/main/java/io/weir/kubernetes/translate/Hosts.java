package io.weir.kubernetes.translate;

import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueParsers;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A set of host names and wildcards. A wildcard stands for one or more labels, and the empty name for every host. */
final class Hosts {
    static final String ANY = "";

    private final Set<String> members = new HashSet<>();

    /** Every pattern that covers a member. */
    private final Set<String> covering = new HashSet<>();

    void add(String host) {
        if (members.add(host)) {
            covering.addAll(patternsFor(host));
        }
    }

    /** Whether some request matches both this host and a member. */
    boolean overlaps(String host) {
        return covering.contains(host) || mostSpecificFor(host).isPresent();
    }

    /** Of the members that cover the host. */
    Optional<String> mostSpecificFor(String host) {
        return patternsFor(host).stream().filter(members::contains).findFirst();
    }

    /** The host and the patterns that cover it, the most specific first. */
    static List<String> patternsFor(String host) {
        List<String> patterns = new ArrayList<>(List.of(host));
        for (int dot = host.indexOf('.'); dot >= 0; dot = host.indexOf('.', dot + 1)) {
            patterns.add("*" + host.substring(dot));
        }
        patterns.add(ANY);
        return patterns;
    }

    static boolean covers(String pattern, String host) {
        return pattern.equals(ANY)
                || pattern.equals(host)
                || (pattern.startsWith("*.") && host.endsWith(pattern.substring(1)));
    }

    /** The hosts that both a listener and a route accept. A route without hosts has those of the listener. */
    static List<String> intersection(String listener, List<String> route) {
        return route.isEmpty()
                ? List.of(listener)
                : route.stream()
                        .filter(host -> covers(listener, host) || covers(host, listener))
                        .map(host -> covers(listener, host) ? host : listener)
                        .distinct()
                        .toList();
    }

    static boolean isValid(String host) {
        return host.equals(ANY) || ValueParsers.hostPattern(host).isPresent();
    }

    /**
     * Whether it names the node itself or its link, where the admin API and the metadata of clouds are. Addresses in
     * unusual spellings, and all IPv6 addresses, count as such.
     */
    static boolean isLocal(String host) {
        String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (name.matches("(0x[0-9a-f]*|[0-9]+)(\\.(0x[0-9a-f]*|[0-9]+)){0,3}")) {
            return !name.matches("[1-9]\\d{0,2}(\\.(0|[1-9]\\d{0,2})){3}")
                    || name.startsWith("127.")
                    || name.startsWith("169.254.");
        }
        return name.isEmpty() || name.contains(":") || name.equals("localhost") || name.endsWith(".localhost");
    }

    /** @throws Problem.Failure unless it is the URL of a server that {@link #isLocal is not local} */
    static String remoteUrl(String url) {
        try {
            if (!isLocal(ServerUrls.host(new URI(url)))) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw Problem.unsupported("a URL is invalid: " + e.getReason());
        }
        throw Problem.unsupported(
                "a URL names no host, a loopback or a link-local address; expected the name of another server");
    }
}
