package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.TokenKeys;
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

    private static final Pattern PATHS = Pattern.compile("(/[A-Za-z0-9._~-]{1,100}){1,10}");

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

    private static final ValueType<String> PATH =
            ValueTypes.PATH.parsedBy(OidcReader::path, "a path of plain characters, e.g. /app/callback");
    private static final ValueType<Duration> TIME = ValueType.duration(MIN_DURATION, MAX_DURATION);

    private OidcReader() {}

    static Optional<Credential> read(MappingReader fields) {
        String issuer = fields.about("The URL of the identity provider. It needs `https`, except on loopback.")
                .required(
                        "issuer",
                        ValueTypes.URL.parsedBy(text -> ServerUrls.secure(text).map(URI::toString), ServerUrls.SECURE),
                        "");
        TokenKeys.Discovered keys = new TokenKeys.Discovered(
                fields.about(
                                "The document that describes the provider.",
                                "the issuer's URL with `/.well-known/openid-configuration`")
                        .value("discovery", ValueTypes.SECURE_URL),
                fields.about(
                                "The certificate authorities with which the provider is verified, in PEM.",
                                "the system's authorities")
                        .value("trust", ValueTypes.PUBLIC_CONTENT),
                false);
        Credential.Oidc oidc = new Credential.Oidc(
                issuer,
                keys,
                fields.about("The gateway's client id at the provider.")
                        .required(
                                "client-id", ValueTypes.ASCII.expecting("the gateway's client id at the provider"), ""),
                fields.about("The gateway's client secret. It is read again for each login.")
                        .required("client-secret", ValueTypes.SECRET, NOTHING),
                scopes(fields),
                parameters(fields),
                fields.about("A request for this path starts a login. Its query parameter"
                                + " `to` names the page on this host that opens afterwards.")
                        .valueOr("login", PATH, LOGIN),
                fields.about("The provider sends browsers back to this path."
                                + " Register it at the provider, after the base URL.")
                        .valueOr("callback", PATH, CALLBACK),
                fields.about("A request for this path ends the session here and at the provider, and then"
                                + " opens `/`. Register the base URL with `/` at the provider for that.")
                        .valueOr("logout", PATH, LOGOUT),
                fields.about("The provider reports ended sessions to this path. Register it at the"
                                + " provider, after the base URL, and with the session id (`sid`) if possible.")
                        .valueOr("backchannel-logout", PATH, BACK_CHANNEL),
                fields.about(
                                "The gateway's public address, without a path. It is"
                                        + " needed behind a proxy that terminates TLS.",
                                "the scheme and `Host` of the request")
                        .value(
                                "base-url",
                                ValueTypes.URL.parsedBy(
                                        OidcReader::base, "a URL without a path, e.g. https://shop.example.com")),
                session(fields),
                fields.about("The claims that the session keeps for `forward` and for"
                                + " authorization. Those that the ID token lacks are fetched from [UserInfo](reference/policies/authenticate-oidc.md#userinfo)."
                                + " The session's own id is `{claim.weir-session}`.")
                        .words("claims", ValueTypes.CLAIM.expecting("a claim's name")),
                fields.about(
                                "The groups that the session keeps, with `*` for any text. Keep every"
                                        + " group that a rule uses, because the others count as unknown.",
                                "all")
                        .words(
                                "keep-groups",
                                ValueType.text("group", OidcReader::group, "a group, e.g. admins or \"shop-*\"")),
                JwtReader.mapping(fields),
                fields.about(
                                "How the client secret is sent. Set it if the"
                                        + " client is registered for one of the two.",
                                "`client_secret_basic`, unless the provider lists only the other")
                        .value("client-auth", CredentialReader.CLIENT_AUTH),
                fields.about("Backends get the [access"
                                + " token](reference/policies/authenticate-oidc.md#access-tokens) in this header.")
                        .value("forward-access-token", ValueTypes.ADDABLE_HEADER),
                fields.about("What a logout sends to the provider. `id-token` sends `id_token_hint`,"
                                + " which Okta requires, and the session keeps ID tokens of up to 4 KiB for"
                                + " it. `client-id` keeps the cookie small, and is also used when the session"
                                + " has already ended. `off` ends only the session at the gateway.")
                        .valueOr(
                                "provider-logout",
                                ValueType.oneOf(Credential.ProviderLogout.values()),
                                Credential.ProviderLogout.ID_TOKEN));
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
        fields.about("Further parameters of the authorization request, such"
                        + " as `{ audience: orders, prompt: consent }`.")
                .pairs("parameters", "parameters of the login, e.g. { prompt: consent }", (name, value, _) -> {
                    if (OWN_PARAMETERS.contains(name)) {
                        fields.mistake("parameters", "\"" + name + "\" is set by the gateway itself", "others");
                    }
                    parameters.put(name, value);
                });
        return parameters;
    }

    private static List<String> scopes(MappingReader fields) {
        List<String> scopes = new ArrayList<>(
                fields.about("The scopes that are requested. `openid` is always among them.", "`[openid]`")
                        .words("scopes", ValueTypes.SCOPE.expecting("a scope, e.g. email")));
        if (!scopes.contains(OPENID)) {
            // Required by OpenID Connect Core §3.1.2.1.
            scopes.add(0, OPENID);
        }
        return scopes;
    }

    private static Credential.Session session(MappingReader fields) {
        Credential.Session usual = Credential.Session.DEFAULT;
        return fields.about("The session that a login creates.")
                .child("session", "{ cookie: NAME, lifetime: 8h, idle: 30m, refresh: 10m }")
                .map(child -> {
                    Credential.Session session = new Credential.Session(
                            child.about("The name of the session's cookie. Begin it with"
                                            + " `__Host-` if others control hosts of the same site.")
                                    .valueOr("cookie", ValueTypes.COOKIE, usual.cookie()),
                            child.about("The session ends this long after the login.")
                                    .valueOr("lifetime", TIME, usual.lifetime()),
                            child.about("The session ends after this time without a request.")
                                    .valueOr("idle", TIME, usual.idle()),
                            child.about(
                                            "How old the groups and other claims may get before they are fetched again. The"
                                                    + " provider must issue refresh tokens, which it often does only for the scope"
                                                    + " `offline_access`. Without one, the session ends after this time.",
                                            "never")
                                    .value("refresh", TIME));
                    child.end();
                    return session;
                })
                .orElse(usual);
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
