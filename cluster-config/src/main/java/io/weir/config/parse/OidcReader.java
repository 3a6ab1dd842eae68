package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.TokenKeys;
import io.weir.config.model.EnumNames;
import io.weir.config.model.SecretRef;
import io.weir.protocol.http.value.Unicode;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads a policy's {@code oidc}. */
final class OidcReader {
    private static final String LOGIN = "/.weir/oidc/login";
    private static final String CALLBACK = "/.weir/oidc/callback";
    private static final String LOGOUT = "/logout";
    private static final String BACK_CHANNEL = "/.weir/oidc/backchannel-logout";
    private static final String OPENID = "openid";
    private static final String PATH = "a path of plain characters, e.g. /app/callback";
    private static final Pattern PATHS = Pattern.compile("(/[A-Za-z0-9._~-]{1,100}){1,10}");
    private static final Pattern SCOPES = Pattern.compile("[\\x21\\x23-\\x5b\\x5d-\\x7e]{1,200}");
    private static final Duration MIN_DURATION = Duration.ofMinutes(1);
    private static final Duration MAX_DURATION = Duration.ofDays(30);
    private static final Set<String> OWN_PARAMETERS = Set.of(
            "response_type",
            "response_mode",
            "client_id",
            "redirect_uri",
            "scope",
            "state",
            "nonce",
            "code_challenge",
            "code_challenge_method",
            "request",
            "request_uri");
    private static final int MAX_GROUP_LENGTH = 1_000;
    private static final SecretRef NOTHING = new SecretRef(SecretRef.Kind.ENV, "NOTHING");

    private OidcReader() {}

    static Optional<Credential> read(MappingReader fields) {
        String issuer =
                fields.required("issuer", text -> ServerUrls.secure(text).map(URI::toString), ServerUrls.SECURE, "");
        TokenKeys.Discovered keys = new TokenKeys.Discovered(
                fields.value("discovery", ServerUrls::secure, ServerUrls.SECURE),
                fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET),
                false);
        Credential.Oidc oidc = new Credential.Oidc(
                issuer,
                keys,
                fields.required(
                        "client-id", ValueParsers::nonEmptyHeaderValue, "the gateway's client id at the provider", ""),
                fields.required("client-secret", ValueParsers::secretRef, ValueParsers.SECRET, NOTHING),
                scopes(fields),
                parameters(fields),
                fields.value("login", OidcReader::path, PATH).orElse(LOGIN),
                fields.value("callback", OidcReader::path, PATH).orElse(CALLBACK),
                fields.value("logout", OidcReader::path, PATH).orElse(LOGOUT),
                fields.value("backchannel-logout", OidcReader::path, PATH).orElse(BACK_CHANNEL),
                fields.value("base-url", OidcReader::base, "a URL without a path, e.g. https://shop.example.com"),
                session(fields),
                fields.words("claims", "a claim's name", ValueParsers::claim),
                fields.words("keep-groups", "a group, e.g. admins or \"shop-*\"", OidcReader::group),
                JwtReader.mapping(fields),
                CredentialReader.clientAuth(fields),
                fields.value("forward-access-token", HeaderEditTarget::addableHeader, ValueParsers.FIELD),
                fields.value(
                                "provider-logout",
                                text -> ValueParsers.oneOf(Credential.ProviderLogout.values(), EnumNames::of, text),
                                "id-token, client-id or off")
                        .orElse(Credential.ProviderLogout.ID_TOKEN));
        fields.end();
        differ(fields, oidc);
        if (!oidc.groups().isEmpty() && oidc.mapping().groups().isEmpty()) {
            fields.mistake("keep-groups", "no claim is configured for groups", "groups-claim as well");
        }
        return Optional.of(oidc);
    }

    private static void differ(MappingReader fields, Credential.Oidc oidc) {
        Map<String, String> paths = new LinkedHashMap<>();
        paths.put("callback", oidc.callback());
        paths.put("logout", oidc.logout());
        paths.put("login", oidc.login());
        paths.put("backchannel-logout", oidc.backChannelLogout());
        Map<String, String> seen = new HashMap<>();
        paths.forEach((name, path) -> {
            String first = seen.putIfAbsent(path, name);
            if (first != null) {
                fields.mistake(name, "is the " + first + " as well", "two paths");
            }
        });
    }

    private static Map<String, String> parameters(MappingReader fields) {
        Map<String, String> parameters = new LinkedHashMap<>();
        fields.pairs("parameters", "parameters of the login, e.g. { prompt: consent }", (name, value, place) -> {
            if (OWN_PARAMETERS.contains(name)) {
                fields.mistake("parameters", "\"" + name + "\" is set by the gateway itself", "others");
            }
            parameters.put(name, value);
        });
        return parameters;
    }

    private static List<String> scopes(MappingReader fields) {
        List<String> scopes = new ArrayList<>(
                fields.words("scopes", "a scope, e.g. email", text -> ValueParsers.matching(SCOPES, text)));
        if (!scopes.contains(OPENID)) {
            // Required by OpenID Connect Core §3.1.2.1.
            scopes.add(0, OPENID);
        }
        return scopes;
    }

    private static Credential.Session session(MappingReader fields) {
        Credential.Session usual = Credential.Session.DEFAULT;
        return fields.child("session", "{ cookie: NAME, lifetime: 8h, idle: 30m, refresh: 10m }")
                .map(child -> {
                    Credential.Session session = new Credential.Session(
                            child.value("cookie", ValueParsers::headerName, "a cookie's name")
                                    .orElse(usual.cookie()),
                            child.value("lifetime", OidcReader::time, "a duration from 1m to 30d")
                                    .orElse(usual.lifetime()),
                            child.value("idle", OidcReader::time, "a duration from 1m to 30d")
                                    .orElse(usual.idle()),
                            child.value("refresh", OidcReader::time, "a duration from 1m to 30d"));
                    child.end();
                    return session;
                })
                .orElse(usual);
    }

    private static Optional<Duration> time(String text) {
        return Units.duration(text)
                .filter(time -> time.compareTo(MIN_DURATION) >= 0 && time.compareTo(MAX_DURATION) <= 0);
    }

    private static Optional<String> path(String text) {
        boolean dots = text.contains("/./") || text.contains("/../") || text.endsWith("/.") || text.endsWith("/..");
        return PATHS.matcher(text).matches() && !dots ? Optional.of(text) : Optional.empty();
    }

    private static Optional<String> group(String text) {
        return text.isEmpty() || text.length() > MAX_GROUP_LENGTH
                ? Optional.empty()
                : Optional.of(Unicode.normalize(text));
    }

    private static Optional<URI> base(String text) {
        return ServerUrls.any(text).filter(uri -> uri.getRawPath().isEmpty() && uri.getRawQuery() == null);
    }
}
