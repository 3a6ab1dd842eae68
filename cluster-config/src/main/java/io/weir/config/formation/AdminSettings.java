package io.weir.config.formation;

import io.weir.config.model.HostPort;
import io.weir.config.parse.Quantities;
import io.weir.config.parse.WebAddresses;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads {@code weir.admin}, the admin API listener. Plaintext requires loopback or an explicit opt-in. */
final class AdminSettings {
    private static final String TLS = "weir.admin.tls";
    private static final String CLIENTS = "a name of a client certificate, or its distinguished name";

    private static final int MAX_LENGTH = 500;

    private AdminSettings() {}

    static NodeSettings.Admin read(SettingReader reader, Path dataDir, List<String> problems) {
        String host = reader.required("weir.admin.address", Quantities::host, "a host or an IP address", "");
        HostPort address = new HostPort(host, reader.integer("weir.admin.port", 0, 65_535));
        Path token = reader.value("weir.admin.token-file", Formation::path, "a file")
                .orElseGet(() -> dataDir.resolve("admin-token"));
        List<String> hosts = reader.list("weir.admin.hosts", Quantities::host, "a host name that clients use");
        boolean allowPlaintext = reader.flag("weir.admin.allow-plaintext");
        Optional<NodeSettings.AdminTls> tls = tls(reader, problems);
        if (tls.isEmpty() && !isLoopback(host) && !allowPlaintext) {
            problems.add("weir.admin.address: is " + host + ", which others can reach, and " + TLS
                    + " is missing (expected certificate and key; weir cert local creates them for testing; or "
                    + "weir.admin.allow-plaintext = true, which exposes tokens on the network)");
        }
        return new NodeSettings.Admin(address, token, hosts, tls, AdminOidcSettings.read(reader, problems));
    }

    private static Optional<NodeSettings.AdminTls> tls(SettingReader reader, List<String> problems) {
        Optional<Path> certificate = reader.value(TLS + ".certificate", Formation::path, "a PEM file");
        Optional<Path> key = reader.value(TLS + ".key", Formation::path, "a PEM file");
        Optional<Path> trust = reader.value(TLS + ".trust", Formation::path, "a PEM file");
        boolean required = reader.flag(TLS + ".required");
        NodeSettings.AdminClients clients = roles(reader, TLS + ".", CLIENTS);
        if (certificate.isPresent() != key.isPresent()) {
            problems.add(TLS + ": is not complete (expected certificate and key)");
        }
        if (certificate.isEmpty() && (trust.isPresent() || required || clients.isAny())) {
            problems.add(TLS + ".certificate: is missing (client certificate settings require certificate and key)");
        }
        if (trust.isEmpty() && (required || clients.isAny())) {
            problems.add(TLS + ".trust: is missing (expected the CAs of client certificates)");
        }
        return certificate.isPresent() && key.isPresent()
                ? Optional.of(new NodeSettings.AdminTls(certificate.get(), key.get(), trust, required, clients))
                : Optional.empty();
    }

    /** Reads the members of each role from the lists under {@code prefix}. */
    static NodeSettings.AdminClients roles(SettingReader reader, String prefix, String expected) {
        return new NodeSettings.AdminClients(
                texts(reader, prefix + "viewers", expected),
                texts(reader, prefix + "operators", expected),
                texts(reader, prefix + "admins", expected));
    }

    static List<String> texts(SettingReader reader, String key, String expected) {
        List<String> texts = new ArrayList<>();
        for (String text : reader.list(key, AdminSettings::text, expected)) {
            texts.add(text);
        }
        return texts;
    }

    static Optional<String> text(String text) {
        return text.isBlank() || text.length() > MAX_LENGTH ? Optional.empty() : Optional.of(text);
    }

    /** Does no DNS lookup. */
    static boolean isLoopback(String host) {
        String lower = host.toLowerCase(Locale.ROOT);
        return lower.equals("localhost")
                || lower.equals("::1")
                || lower.equals("[::1]")
                || lower.matches("127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}");
    }

    /** Reads {@code weir.admin.oidc}, the token issuer that the admin API trusts. */
    private static final class AdminOidcSettings {
        private static final String KEY = "weir.admin.oidc.";
        private static final String CLAIM = "a claim's name, e.g. groups or realm_access.roles";
        private static final String ROLE = "a value of the claim " + KEY + "role-claim";

        private AdminOidcSettings() {}

        static Optional<NodeSettings.AdminOidc> read(SettingReader reader, List<String> problems) {
            Optional<String> issuer =
                    reader.value(KEY + "issuer", AdminSettings::text, "the issuer exactly as in its tokens");
            List<String> audience = AdminSettings.texts(reader, KEY + "audience", "the audience of the tokens");
            Optional<URI> jwks = reader.value(KEY + "jwks", WebAddresses::secure, WebAddresses.SECURE);
            Optional<Path> trust = reader.value(KEY + "trust", Formation::path, "a PEM file");
            Optional<String> name = reader.value(KEY + "name-claim", AdminSettings::text, CLAIM);
            Optional<String> role = reader.value(KEY + "role-claim", AdminSettings::text, CLAIM);
            NodeSettings.AdminClients roles = AdminSettings.roles(reader, KEY, ROLE);
            if (issuer.isEmpty()) {
                boolean rest = !audience.isEmpty() || jwks.isPresent() || trust.isPresent() || roles.isAny();
                if (rest || name.isPresent() || role.isPresent()) {
                    problems.add(KEY + "issuer: is missing (expected the issuer exactly as in its tokens)");
                }
                return Optional.empty();
            }
            check(issuer.get(), audience, jwks, roles, problems);
            return Optional.of(new NodeSettings.AdminOidc(
                    issuer.get(), audience, jwks, trust, name.orElse("sub"), role.orElse("groups"), roles));
        }

        private static void check(
                String issuer,
                List<String> audience,
                Optional<URI> jwks,
                NodeSettings.AdminClients roles,
                List<String> problems) {
            if (audience.isEmpty()) {
                problems.add(
                        KEY + "audience: is missing (without it, tokens issued for other services would be accepted)");
            }
            if (!roles.isAny()) {
                problems.add(KEY + "viewers: is missing, as are operators and admins (expected at least one of them)");
            }
            if (jwks.isEmpty() && WebAddresses.secure(issuer).isEmpty()) {
                problems.add(KEY + "issuer: cannot be used for key discovery (expected " + WebAddresses.SECURE + ", or "
                        + KEY + "jwks as well)");
            }
        }
    }
}
