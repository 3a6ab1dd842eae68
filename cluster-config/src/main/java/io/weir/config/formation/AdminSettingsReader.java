package io.weir.config.formation;

import static io.weir.config.formation.SettingTypes.FILE;
import static io.weir.config.formation.SettingTypes.FLAG;
import static io.weir.config.formation.SettingTypes.HOST;
import static io.weir.config.formation.SettingTypes.PEM;

import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.model.HostPort;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads {@code weir.admin}, the listener of the admin API. Plaintext requires loopback or an explicit opt-in. */
final class AdminSettingsReader {
    static final Setting.Group SETTINGS = new Setting.Group("weir.admin.");

    private static final String TLS = "weir.admin.tls";
    private static final int MAX_LENGTH = 500;
    private static final ValueType<String> TEXT = ValueType.text("text", AdminSettingsReader::text, "a text");
    private static final ValueType<String> CLAIM = TEXT.expecting("a claim's name, e.g. groups or realm_access.roles");

    private static final Setting<String> ADDRESS = SETTINGS.value("address", HOST)
            .byDefault("127.0.0.1")
            .byDefault(Profile.KUBERNETES, "0.0.0.0")
            .about(
                    "Where the [admin API](operate/admin-access.md) and the dashboard listen. An address that others can reach needs TLS.");
    private static final Setting<Integer> PORT = SETTINGS.value("port", SettingTypes.PORT)
            .byDefault("8180")
            .about("The port of the admin API and the dashboard.");
    private static final Setting<Path> TOKEN_FILE = SETTINGS.value("token-file", FILE)
            .otherwise("`DATA-DIR/admin-token`")
            .about(
                    "The file with the node's own token. It is created at the first start, and only its owner can read it.");
    private static final Setting<String> HOSTS = SETTINGS.list("hosts", HOST.expecting("a host name that clients use"))
            .about("The names that a request may have in `Host`, besides the address and those of loopback.");
    private static final Setting<String> URL = SETTINGS.value(
                    "url",
                    ValueType.text(
                            "URL",
                            AdminSettingsReader::baseUrl,
                            "a URL without a query, such as https://weir.example.com:8180"))
            .about("Where people reach the admin API, such as `https://weir.example.com:8180`."
                    + " [Notifications](reference/alerts.md#webhooks) then link to the dashboard.");
    private static final Setting<Boolean> ALLOW_PLAINTEXT = SETTINGS.value("allow-plaintext", FLAG)
            .byDefault("false")
            .about(
                    "Lets the admin API run without TLS although others can reach its address. Tokens can then be read on the network.");

    private static final Setting<Path> CERTIFICATE = SETTINGS.value("tls.certificate", PEM)
            .otherwise("none; required if others can reach the address")
            .about("The certificate of the admin API. The PEM files are read again when they change.");
    private static final Setting<Path> KEY = SETTINGS.value("tls.key", PEM)
            .otherwise("required with a certificate")
            .about("The private key of that certificate.");
    private static final Setting<Path> TRUST =
            SETTINGS.value("tls.trust", PEM).about("The authorities that sign the certificates of clients.");
    private static final Setting<Boolean> REQUIRED = SETTINGS.value("tls.required", FLAG)
            .byDefault("false")
            .about("Whether each client needs a certificate. Health checks never need one.");
    private static final Roles BY_CERTIFICATE = Roles.declare(
            "tls.",
            TEXT.expecting("a name of a client certificate, or its distinguished name"),
            "A client whose certificate has one of these names is %s, and needs no token. A name is a host, a URI, a mail address,"
                    + " or a distinguished name such as `CN=a,O=b`.");

    private static final Setting<String> ISSUER = SETTINGS.value(
                    "oidc.issuer", TEXT.expecting("the issuer exactly as in its tokens"))
            .about(
                    "The OpenID Connect issuer whose tokens the admin API accepts. It needs an audience or a client id, and values for at least one role.");
    private static final Setting<String> AUDIENCE = SETTINGS.list(
                    "oidc.audience", TEXT.expecting("the audience of the tokens"))
            .otherwise("required with an issuer that has no client id")
            .about("A token must have one of these in its claim `aud`.");
    private static final Setting<URI> JWKS = SETTINGS.value("oidc.jwks", ValueTypes.SECURE_URL)
            .otherwise("found by discovery")
            .about("Where the issuer publishes its keys.");
    private static final Setting<Path> ISSUER_TRUST = SETTINGS.value("oidc.trust", PEM)
            .otherwise("the system's authorities")
            .about("The authorities that sign the certificate of the server with the keys.");
    private static final Setting<String> NAME_CLAIM = SETTINGS.value("oidc.name-claim", CLAIM)
            .byDefault("sub")
            .about("The claim with the user's name. The history and the audit log show it after `oidc:`.");
    private static final Setting<Boolean> TRUST_EMAIL = SETTINGS.value("oidc.trust-email", FLAG)
            .byDefault("false")
            .about(
                    "Whether the claim `email` counts if the issuer sends no `email_verified`. Set it only if users cannot choose their address.");
    private static final Setting<String> ROLE_CLAIM = SETTINGS.value("oidc.role-claim", CLAIM)
            .byDefault("groups")
            .about("The claim whose values give the roles. Write a nested one as `realm_access.roles`.");
    private static final Roles BY_CLAIM = Roles.declare(
            "oidc.",
            TEXT.expecting("a value of the claim weir.admin.oidc.role-claim"),
            "A user who has one of these values in that claim is %s.");

    private static final Setting<String> CLIENT_ID = SETTINGS.value(
                    "oidc.client-id", TEXT.expecting("the id of a client at the issuer"))
            .about(
                    "Gives the dashboard a [login at the issuer](operate/dashboard.md#sign-in-with-openid-connect), as this client. It needs a cluster secret.");
    private static final Setting<Path> CLIENT_SECRET = SETTINGS.value("oidc.client-secret-file", FILE)
            .otherwise("none, for a public client")
            .about("The file with the secret of that client.");
    private static final Setting<String> SCOPES = SETTINGS.list(
                    "oidc.scopes", TEXT.expecting("a scope, such as groups"))
            .otherwise("`profile`, `email`")
            .about("The scopes that a login requests besides `openid`.");
    private static final Setting<Duration> LIFETIME = SETTINGS.value(
                    "oidc.session-lifetime", ValueType.duration(Duration.ofSeconds(10), Duration.ofDays(7)))
            .byDefault("8h")
            .about("How long a login to the dashboard lasts.");

    /** The lists with the members of each role. */
    private record Roles(Setting<String> viewers, Setting<String> operators, Setting<String> admins) {
        /** @param meaning with {@code %s} for the role */
        static Roles declare(String prefix, ValueType<String> type, String meaning) {
            return new Roles(
                    SETTINGS.list(prefix + "viewers", type).about(meaning.replace("%s", "a viewer")),
                    SETTINGS.list(prefix + "operators", type).about(meaning.replace("%s", "an operator")),
                    SETTINGS.list(prefix + "admins", type).about(meaning.replace("%s", "an admin")));
        }

        NodeSettings.AdminClients read(SettingReader reader) {
            return new NodeSettings.AdminClients(reader.list(viewers), reader.list(operators), reader.list(admins));
        }
    }

    private AdminSettingsReader() {}

    static NodeSettings.Admin read(SettingReader reader, Path dataDir) {
        HostPort address = new HostPort(reader.get(ADDRESS), reader.get(PORT));
        Path token = reader.find(TOKEN_FILE).orElse(dataDir.resolve("admin-token"));
        List<String> hosts = reader.list(HOSTS);
        boolean allowPlaintext = reader.get(ALLOW_PLAINTEXT);
        Optional<NodeSettings.AdminTls> tls = tls(reader);
        if (tls.isEmpty() && !isLoopback(address.host()) && !allowPlaintext) {
            reader.problem(
                    ADDRESS,
                    "is " + address.host() + ", which others can reach, and " + TLS
                            + " is missing (expected certificate and key; weir cert local creates them for testing; or "
                            + ALLOW_PLAINTEXT.key() + " = true, which exposes tokens on the network)");
        }
        Optional<String> url = reader.find(URL);
        return new NodeSettings.Admin(address, token, hosts, tls, oidc(reader), url);
    }

    private static Optional<NodeSettings.AdminTls> tls(SettingReader reader) {
        Optional<Path> certificate = reader.find(CERTIFICATE);
        Optional<Path> key = reader.find(KEY);
        Optional<Path> trust = reader.find(TRUST);
        boolean required = reader.get(REQUIRED);
        NodeSettings.AdminClients clients = BY_CERTIFICATE.read(reader);
        if (certificate.isPresent() != key.isPresent()) {
            reader.problem(TLS, "is not complete (expected certificate and key)");
        }
        if (certificate.isEmpty() && (trust.isPresent() || required || clients.isAny())) {
            reader.problem(CERTIFICATE, "is missing (client certificate settings require certificate and key)");
        }
        if (trust.isEmpty() && (required || clients.isAny())) {
            reader.problem(TRUST, "is missing (expected the CAs of client certificates)");
        }
        return certificate.isPresent() && key.isPresent()
                ? Optional.of(new NodeSettings.AdminTls(certificate.get(), key.get(), trust, required, clients))
                : Optional.empty();
    }

    private static Optional<NodeSettings.AdminOidc> oidc(SettingReader reader) {
        Optional<String> issuer = reader.find(ISSUER);
        List<String> audience = reader.list(AUDIENCE);
        Optional<URI> jwks = reader.find(JWKS);
        Optional<Path> trust = reader.find(ISSUER_TRUST);
        String name = reader.get(NAME_CLAIM);
        String role = reader.get(ROLE_CLAIM);
        boolean trustsEmail = reader.get(TRUST_EMAIL);
        NodeSettings.AdminClients roles = BY_CLAIM.read(reader);
        Optional<NodeSettings.AdminLogin> login = login(reader);
        if (issuer.isEmpty()) {
            boolean rest = !audience.isEmpty() || jwks.isPresent() || trust.isPresent() || roles.isAny();
            if (rest || login.isPresent() || reader.isSet(NAME_CLAIM) || reader.isSet(ROLE_CLAIM)) {
                reader.problem(ISSUER, "is missing (expected the issuer exactly as in its tokens)");
            }
            return Optional.empty();
        }
        if (audience.isEmpty() && login.isEmpty()) {
            reader.problem(AUDIENCE, "is missing (without it, tokens issued for other services would be accepted)");
        }
        if (!roles.isAny()) {
            reader.problem(BY_CLAIM.viewers, "is missing, as are operators and admins (expected at least one of them)");
        }
        if (login.isPresent() && ServerUrls.secure(issuer.get()).isEmpty()) {
            reader.problem(ISSUER, "cannot be used for a login (expected " + ServerUrls.SECURE + ")");
        } else if (jwks.isEmpty() && ServerUrls.secure(issuer.get()).isEmpty()) {
            reader.problem(
                    ISSUER,
                    "cannot be used for key discovery (expected " + ServerUrls.SECURE + ", or " + JWKS.key()
                            + " as well)");
        }
        return Optional.of(
                new NodeSettings.AdminOidc(issuer.get(), audience, jwks, trust, name, role, trustsEmail, roles, login));
    }

    private static Optional<NodeSettings.AdminLogin> login(SettingReader reader) {
        Optional<String> client = reader.find(CLIENT_ID);
        Optional<Path> secret = reader.find(CLIENT_SECRET);
        List<String> scopes = reader.list(SCOPES);
        Duration lifetime = reader.get(LIFETIME);
        if (client.isEmpty() && (secret.isPresent() || !scopes.isEmpty() || reader.isSet(LIFETIME))) {
            reader.problem(CLIENT_ID, "is missing (expected the id of the dashboard's client at the issuer)");
        }
        return client.map(id -> new NodeSettings.AdminLogin(
                id, secret, scopes.isEmpty() ? List.of("profile", "email") : scopes, lifetime));
    }

    private static Optional<String> text(String text) {
        return text.isBlank() || text.length() > MAX_LENGTH ? Optional.empty() : Optional.of(text);
    }

    private static Optional<String> baseUrl(String text) {
        return Optional.of(text.replaceFirst("/+$", "")).filter(base -> base.matches("https?://[^\\s?#@<>]+"));
    }

    /** Does no DNS lookup. */
    static boolean isLoopback(String host) {
        String lower = host.toLowerCase(Locale.ROOT);
        return lower.equals("localhost")
                || lower.equals("::1")
                || lower.equals("[::1]")
                || lower.matches("127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}");
    }
}
