package io.weir.node.app;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.node.StringNode;

/**
 * The configuration that {@code weir proxy} stands for, as people would write it. Pure.
 *
 * @param backends each is {@code PORT}, {@code HOST:PORT} or a URL without a path
 * @param hosts with any, there is HTTPS with a certificate by ACME
 * @param trust the file with the authorities of the ACME server
 */
record ProxyConfiguration(
        List<String> backends,
        List<String> hosts,
        Optional<String> listen,
        String listenTls,
        Optional<String> healthPath,
        String directory,
        Optional<String> trust,
        Optional<String> email) {
    private static final Pattern BACKEND =
            Pattern.compile("(?<scheme>https?://)?(?<host>\\[[^]]+]|[^:/]*?)(?:(?:^|:)(?<port>\\d+))?/?");

    /** @throws IllegalArgumentException if a backend is no address */
    String text() {
        StringBuilder text = new StringBuilder("weir: 1\n");
        if (!hosts.isEmpty()) {
            text.append("certificates:\n  - name: site\n    acme:\n      directory: %s\n      hosts: %s\n"
                    .formatted(quoted(directory), list(hosts)));
            email.ifPresent(address -> text.append("      contact: " + quoted("mailto:" + address) + "\n"));
            trust.ifPresent(file -> text.append("      trust: " + quoted("file:" + file) + "\n"));
        }
        text.append("listeners:\n  - { name: http, address: %s }\n"
                .formatted(quoted(listen.orElse(hosts.isEmpty() ? "127.0.0.1:8080" : "0.0.0.0:80"))));
        if (!hosts.isEmpty()) {
            text.append(
                    "  - { name: https, address: %s, tls: { certificates: [site] } }\n".formatted(quoted(listenTls)));
        }
        text.append(upstream());
        if (hosts.isEmpty()) {
            return text + "routes:\n  - { name: app, match: { path: /** }, to: app }\n";
        }
        String port = listenTls.substring(listenTls.lastIndexOf(':') + 1);
        return text
                + "policies:\n  - { name: to-https, https-redirect: %s }\n"
                        .formatted(port.equals("443") ? "{}" : "{ port: " + port + " }")
                + "routes:\n  - { name: app, match: { hosts: %s }, policies: [to-https], to: app }\n"
                        .formatted(list(hosts));
    }

    private String upstream() {
        long secure = backends.stream()
                .filter(backend -> backend.startsWith("https://"))
                .count();
        if (secure > 0 && secure < backends.size()) {
            throw new IllegalArgumentException("only some backends begin with https:// (expected all or none)");
        }
        // Any path could be one that the application rejects, so the default probe only connects.
        return "upstreams:\n  - name: app\n    endpoints: "
                + list(backends.stream().map(ProxyConfiguration::endpoint).toList()) + "\n"
                + (secure > 0 ? "    tls: {}\n    host: client\n" : "")
                + "    health: { active: { "
                + healthPath.map(path -> "path: " + quoted(path)).orElse("tcp: true") + " } }\n";
    }

    private static String endpoint(String backend) {
        Matcher parts = BACKEND.matcher(backend);
        if (!parts.matches() || parts.group("port") == null && parts.group("scheme") == null) {
            throw new IllegalArgumentException(
                    "'" + backend + "' is no backend (expected PORT, HOST:PORT, or a URL without a path)");
        }
        String usual = "https://".equals(parts.group("scheme")) ? "443" : "80";
        return (parts.group("host").isEmpty() ? "127.0.0.1" : parts.group("host")) + ":"
                + Optional.ofNullable(parts.group("port")).orElse(usual);
    }

    private static String list(List<String> items) {
        return items.stream().map(ProxyConfiguration::quoted).collect(Collectors.joining(", ", "[", "]"));
    }

    /** A string of JSON is one of YAML. */
    private static String quoted(String text) {
        return StringNode.valueOf(text).toString();
    }
}
