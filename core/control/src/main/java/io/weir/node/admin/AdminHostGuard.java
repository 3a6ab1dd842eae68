package io.weir.node.admin;

import io.weir.config.model.HostPort;
import io.weir.config.parse.ServerUrls;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.IpAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.Host;

/**
 * Protects against browser-based attacks: rejects foreign host names (DNS rebinding) and cross-origin changes (CSRF).
 * Immutable.
 */
final class AdminHostGuard {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1");

    private final Set<String> configured;
    private final String address;
    private final boolean wildcard;
    private final String scheme;

    /** @param hosts the configured host names */
    AdminHostGuard(HostPort address, Iterable<String> hosts, boolean tls) {
        this.address = normalize(address.host());
        this.wildcard = this.address.equals("0.0.0.0") || this.address.equals("::");
        this.configured = java.util.stream.StreamSupport.stream(hosts.spliterator(), false)
                .map(AdminHostGuard::normalize)
                .collect(Collectors.toUnmodifiableSet());
        this.scheme = tls ? "https" : "http";
    }

    /** @throws AdminException 421 for a foreign host, 403 for a cross-origin change */
    void check(HttpRequest request) {
        Optional<Host> host = request.getHeader(Host.class);
        String name = host.map(said -> normalize(said.host().address())).orElse("");
        if (!isOwn(name)) {
            Problem problem =
                    new Problem(421, "wrong-host", "Unknown host", "The Host header is not a name of the admin API.");
            throw new AdminException(
                    ProblemReport.of(problem).at("Host", "the address of the admin API, or one of weir.admin.hosts"));
        }
        String method = request.method().value();
        if (!method.equals("GET") && !method.equals("HEAD")) {
            checkOrigin(request, name, host.map(Host::port).orElse(0));
        }
    }

    /** An IP literal cannot be rebound, so a wildcard listener accepts any. */
    private boolean isOwn(String name) {
        return LOOPBACK.contains(name)
                || name.equals(address)
                || configured.contains(name)
                || wildcard && isIpLiteral(name);
    }

    private static boolean isIpLiteral(String name) {
        return name.indexOf(':') >= 0 && name.chars().allMatch(c -> Character.digit(c, 16) >= 0 || c == ':' || c == '.')
                || name.matches("\\d{1,3}(\\.\\d{1,3}){3}");
    }

    private void checkOrigin(HttpRequest request, String host, int port) {
        Optional<String> site = value(request, "Sec-Fetch-Site");
        boolean foreignSite = site.filter(said -> !said.equals("same-origin") && !said.equals("none"))
                .isPresent();
        Optional<String> origin = value(request, "Origin");
        if (foreignSite || origin.filter(said -> !isSame(said, host, port)).isPresent()) {
            Problem problem = new Problem(
                    403,
                    "cross-origin",
                    "Cross-origin request rejected",
                    "Browsers may send changes only from the origin of the admin API.");
            throw new AdminException(
                    ProblemReport.of(problem).at(foreignSite ? "Sec-Fetch-Site" : "Origin", "the same origin"));
        }
    }

    private boolean isSame(String origin, String host, int port) {
        try {
            URI uri = new URI(origin);
            return scheme.equals(uri.getScheme())
                    && !ServerUrls.host(uri).isEmpty()
                    && normalize(ServerUrls.host(uri)).equals(host)
                    && effective(ServerUrls.port(uri)) == effective(port);
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private int effective(int port) {
        return port > 0 ? port : scheme.equals("https") ? 443 : 80;
    }

    private static Optional<String> value(HttpRequest request, String field) {
        return request.getHeader(field).map(found -> found.value().strip());
    }

    /** Lower case, without the brackets of IPv6 and without a last dot. */
    private static String normalize(String host) {
        String open = IpAddress.withoutBrackets(host.toLowerCase(Locale.ROOT));
        return open.endsWith(".") ? open.substring(0, open.length() - 1) : open;
    }
}
