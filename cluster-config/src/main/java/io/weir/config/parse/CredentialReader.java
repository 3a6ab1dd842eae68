package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Hmac;
import io.weir.config.model.Credential.Replay;
import io.weir.config.model.Credential.Signature;
import io.weir.config.model.SecretRef;
import io.weir.config.model.SignatureAlgorithm;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads one credential of {@code authenticate}: a mapping with one field, whose name is the kind. */
final class CredentialReader {
    /** The expected form of an any-of or all-of item. */
    static final String EXPECTED = "a mapping such as { api-key: { header: X-Api-Key } }";

    private static final String HMAC_HEADER = "request-line or a header name in lower case";

    /** The reader of one kind. It ends the fields itself and returns empty after an error. */
    private record Kind(String meaning, String expected, Function<MappingReader, Optional<Credential>> read) {}

    static final ValueType<Credential.ClientAuth> CLIENT_AUTH =
            ValueType.oneOf(Credential.ClientAuth.values(), Credential.ClientAuth::word);

    private static final Map<String, Kind> KINDS = new LinkedHashMap<>();

    static {
        KINDS.put(
                "api-key",
                new Kind(
                        "An API key of a [consumer](reference/consumers.md).",
                        "{ header: NAME }, { query: NAME } or { cookie: NAME }",
                        CredentialReader::apiKeyPlace));
        KINDS.put(
                "basic",
                new Kind(
                        "A consumer's user name and password (RFC 7617).",
                        "{} or { realm: TEXT }",
                        CredentialReader::basic));
        KINDS.put(
                "jwt",
                new Kind(
                        "A signed token (RFC 7519).",
                        "a mapping such as { issuer: https://id.example.com }",
                        JwtReader::read));
        KINDS.put(
                "introspection",
                new Kind(
                        "A token that its issuer checks (RFC 7662).",
                        IntrospectionReader.EXPECTED,
                        IntrospectionReader::read));
        KINDS.put(
                "forward-auth",
                new Kind("Another server decides about each request.", "{ url: URL }", ForwardAuthReader::read));
        KINDS.put(
                "oidc",
                new Kind(
                        "A login for people with browsers (OpenID Connect).",
                        "a mapping with issuer, client-id and client-secret",
                        OidcReader::read));
        KINDS.put(
                "mtls",
                new Kind(
                        "The client certificate, which the [listener](reference/listeners.md#tls) has verified.",
                        "{ by: san-uri }",
                        CredentialReader::mtls));
        KINDS.put(
                "signature",
                new Kind(
                        "A signed request (RFC 9421).",
                        "{} or a mapping such as { max-age: 1m }",
                        SignatureReader::read));
        KINDS.put(
                "hmac",
                new Kind(
                        "A request that is signed with a shared secret, as in Kong and draft-cavage.",
                        "{} or a mapping such as { clock-skew: 1m }",
                        CredentialReader::hmac));
        KINDS.put(
                "anonymous",
                new Kind(
                        "Accepts requests without credentials. Invalid credentials still get"
                                + " 401. It can only be the last item of the outermost `any-of`.",
                        "{ consumer: NAME } or {}",
                        CredentialReader::anonymous));
    }

    private CredentialReader() {}

    static Optional<Credential> read(MappingReader fields) {
        Optional<Credential> found = Optional.empty();
        int count = 0;
        for (Map.Entry<String, Kind> kind : KINDS.entrySet()) {
            Optional<MappingReader> child =
                    fields.about(kind.getValue().meaning).child(kind.getKey(), kind.getValue().expected);
            if (child.isPresent()) {
                found = kind.getValue().read.apply(child.get());
                count++;
            }
        }
        fields.end();
        if (count > 1 || fields.isEmpty()) {
            String kinds = "one of " + String.join(", ", KINDS.keySet()) + ", any-of, all-of";
            fields.mistakes().add(fields.place(), "is not exactly one credential", kinds);
        }
        return found;
    }

    private static Optional<Credential> mtls(MappingReader fields) {
        Credential.By by = fields.about("The part of the certificate that is compared with the consumers'"
                        + " `certificates`. With `subject-cn`, the common name may also be a"
                        + " consumer's name. A certificate that matches several consumers is rejected.")
                .required("by", ValueType.oneOf(Credential.By.values()), Credential.By.FINGERPRINT);
        fields.end();
        return Optional.of(new Credential.Mtls(by));
    }

    private static Optional<Credential> basic(MappingReader fields) {
        String realm = fields.about("The realm that browsers show when they ask for the password.")
                .valueOr(
                        "realm",
                        ValueType.text("text", CredentialReader::realm, "printable ASCII text without \" and \\"),
                        Credential.Basic.REALM);
        Optional<String> users = fields.about("A file of `htpasswd -B` with further users, of up to 1 MiB, which"
                        + " each node [watches](reference/files.md). It may have apr1 hashes"
                        + " too, but those are quickly guessed. A user with the name of a"
                        + " consumer is that consumer, and the others have no groups.")
                .value(
                        "users",
                        ValueType.of(
                                ValueParsers::fileOrSecret,
                                "file:PATH or secret:NAME of a file of htpasswd -B",
                                new Syntax.Text("`file:PATH`, `secret:NAME`", "(?:file|secret):[\\s\\S]+")));
        fields.end();
        return Optional.of(new Credential.Basic(realm, users));
    }

    private static Optional<String> realm(String text) {
        return ValueParsers.headerValue(text).filter(realm -> realm.indexOf('"') < 0 && realm.indexOf('\\') < 0);
    }

    private static Optional<Credential> anonymous(MappingReader fields) {
        Optional<String> consumer = fields.about("Requests without credentials count as those of this consumer.")
                .value("consumer", ValueType.text("text", ConsumerReader::name, ConsumerReader.NAME));
        consumer.ifPresent(
                name -> fields.reading().names().use(NameRegistry.Kind.CONSUMER, name, fields.place("consumer")));
        fields.end();
        return Optional.of(new Credential.Anonymous(consumer));
    }

    /** Reads the location of an API key. */
    private static Optional<Credential> apiKeyPlace(MappingReader fields) {
        List<Credential> places = new ArrayList<>();
        Optional<String> scheme = fields.about(
                        "A word that precedes the key in `header`, as in `Authorization: Token KEY`.")
                .value(
                        "scheme",
                        ValueType.matching("word", ValueParsers.TOKEN, "a word that precedes the key, e.g. Token"));
        Optional<SecretRef> keys = keyList(fields);
        fields.about("The header that has the key. Use exactly one of `header`, `query` and `cookie`.")
                .value("header", ValueTypes.HEADER)
                .ifPresent(name -> places.add(new Credential.ApiKey(Credential.Place.HEADER, name, scheme, keys)));
        fields.about("The query parameter that has the key.")
                .value("query", ValueTypes.QUERY_NAME)
                .ifPresent(name ->
                        places.add(new Credential.ApiKey(Credential.Place.QUERY, name, Optional.empty(), keys)));
        fields.about("The cookie that has the key.")
                .value("cookie", ValueTypes.COOKIE)
                .ifPresent(name ->
                        places.add(new Credential.ApiKey(Credential.Place.COOKIE, name, Optional.empty(), keys)));
        fields.end();
        long asked = List.of("header", "query", "cookie").stream()
                .filter(fields::has)
                .count();
        if (asked != 1) {
            fields.mistakes().add(fields.place(), "needs one of header, query and cookie", "exactly one");
        }
        if (scheme.isPresent() && !fields.has("header")) {
            fields.mistake("scheme", "has no effect here", "a header");
        }
        return places.stream().findFirst();
    }

    /** People write the keys themselves here by mistake, so the error does not quote the value. */
    private static Optional<SecretRef> keyList(MappingReader fields) {
        SyntaxNode tree = fields.about(
                        "A [list of keys](reference/policies/authenticate.md#a-list-of-keys) that is accepted instead"
                                + " of the keys of consumers.",
                        "the keys of consumers")
                .takes("keys", ValueTypes.SECRET)
                .tree("keys");
        Optional<SecretRef> list =
                Optional.ofNullable(tree).map(SyntaxNodes::text).flatMap(ValueTypes.SECRET);
        if (tree != null && list.isEmpty()) {
            fields.mistake("keys", "is " + tree.hidden(), ValueTypes.SECRET.expected());
        }
        return list;
    }

    /** Reads a policy's {@code hmac}. */
    private static Optional<Credential> hmac(MappingReader fields) {
        Hmac hmac = new Hmac(
                SignatureReader.listed(
                        fields.about("What must be signed besides `date` or `x-date`: headers in lower"
                                + " case, and `request-line`. `digest` is required only for requests"
                                + " with a body, and `content-digest` is accepted in its place."),
                        "headers",
                        ValueType.text("name in lower case", SignatureReader::fieldName, HMAC_HEADER),
                        Hmac.HEADERS),
                SignatureReader.listed(
                        fields.about("The accepted algorithms."),
                        "algorithms",
                        ValueType.oneOf(Hmac.ALGORITHMS, SignatureAlgorithm::word),
                        Hmac.ALGORITHMS),
                fields.about("How far the signed date may be from the node's clock.")
                        .valueOr("clock-skew", SignatureReader.AGE, Hmac.CLOCK_SKEW),
                fields.about("With `refuse`, a signature is accepted only once, over all nodes."
                                + " Two equal requests within a second then count as one.")
                        .valueOr("replay", ValueType.oneOf(new Replay[] {Replay.ALLOW, Replay.REFUSE}), Replay.ALLOW),
                fields.about("The largest body whose `Digest` (SHA-256 or"
                                + " SHA-512) or `Content-Digest` is checked.")
                        .valueOr("body", SignatureReader.BODY, Signature.MAX_BODY_BYTES));
        fields.end();
        return Optional.of(hmac);
    }

    /** Reads {@code forward-auth} of a policy. */
    private static final class ForwardAuthReader {
        static final Duration TIMEOUT = Duration.ofSeconds(2);
        static final List<String> REQUEST_FIELDS = List.of("Authorization", "Cookie");
        private static final ValueType<Duration> TIMEOUTS =
                ValueType.duration(Credential.ForwardAuth.MIN_TIMEOUT, Credential.ForwardAuth.MAX_TIMEOUT);
        private static final String FIELDS = "end-to-end headers, e.g. [Authorization, X-Api-Key]";
        private static final URI NOWHERE = URI.create("https://nowhere.invalid/");

        private ForwardAuthReader() {}

        static Optional<Credential> read(MappingReader fields) {
            Credential read = new Credential.ForwardAuth(
                    fields.about("The server that decides. It gets a `GET` with"
                                    + " `X-Forwarded-Method`, `-Uri`, `-Host`, `-Proto` and `-For`.")
                            .required("url", ValueTypes.URL, NOWHERE),
                    fields.about("The headers of the request that are sent to the server. `\"*\"`"
                                    + " stands for all except those of the connection and the body, conditions and `Range`."
                                    + " `Authorization` is then not forwarded to the backend.")
                            .wordsOr(
                                    "copy-request-headers",
                                    ValueTypes.HEADER.parsedBy(
                                            text -> text.equals(Credential.ForwardAuth.ALL)
                                                    ? Optional.of(text)
                                                    : field(text),
                                            FIELDS),
                                    REQUEST_FIELDS),
                    fields.about("The headers of the server's response that are sent to the backend. They are"
                                    + " removed from client requests on all routes, unless the server gets them.")
                            .words("copy-response-headers", ValueTypes.ADDABLE_HEADER.expecting(FIELDS)),
                    fields.about("The header of the server's response that has the consumer's name.")
                            .value(
                                    "consumer-header",
                                    ValueTypes.HEADER.parsedBy(ForwardAuthReader::field, ValueParsers.FIELD)),
                    fields.about("How long the server may take.").valueOr("timeout", TIMEOUTS, TIMEOUT),
                    fields.about("What happens if the server gives no decision: the client gets"
                                    + " 503, or the request is accepted without a consumer.")
                            .valueOr("when-down", ValueType.either("allow", "deny"), false),
                    fields.about(
                                    "The certificate authorities with which the server is verified, in PEM.",
                                    "the system's authorities")
                            .value("trust", ValueTypes.PUBLIC_CONTENT),
                    fields.about("After a 401 of the server, the client gets a 302 to this place. In its"
                                    + " query, `{url}` stands for the escaped URL of the request, and `{uri}`"
                                    + " for its path and query: `https://login.example.com/?rd={url}`.")
                            .value(
                                    "login",
                                    ValueType.text(
                                            "path or URL",
                                            ForwardAuthReader::login,
                                            "a path or an http(s) URL, whose query may contain {url} or {uri}")),
                    fields.about("The server also gets `X-Original-URL`, `-URI`, `-Method`,"
                                    + " `X-Auth-Request-Redirect` and `X-Real-IP`, as servers that are set up for"
                                    + " nginx expect.")
                            .flag("original-url", false),
                    fields.about("The headers of a 2xx response of the server that are sent to the"
                                    + " client, such as `Set-Cookie` for a renewed session.")
                            .words("client-response-headers", ValueTypes.ADDABLE_HEADER.expecting(FIELDS)),
                    fields.about("With `false`, every certificate of the server is accepted.")
                            .flag("verify", true));
            if (fields.has("trust") && !fields.flag("verify", true)) {
                fields.mistake("trust", "has no effect with verify: false", "one of the two");
            }
            fields.reserved("cache").end();
            return Optional.of(read);
        }

        private static Optional<String> login(String text) {
            int query = text.indexOf('?');
            String plain = query < 0
                    ? text
                    : text.substring(0, query)
                            + text.substring(query)
                                    .replace(Credential.ForwardAuth.URL, "")
                                    .replace(Credential.ForwardAuth.URI, "");
            return plain.matches("(/|https?://[^/]).*") && RedirectReader.isUrlText(plain)
                    ? Optional.of(text)
                    : Optional.empty();
        }

        private static Optional<String> field(String text) {
            return ValueParsers.headerName(text).filter(ValueParsers::mayEdit);
        }
    }

    /** Reads {@code introspection} of a policy. */
    private static final class IntrospectionReader {
        static final String EXPECTED = "a mapping with endpoint, client-id and client-secret";
        static final Duration CACHE = Duration.ofSeconds(60);
        static final Duration TIMEOUT = Duration.ofSeconds(3);

        private static final Duration MAX_CACHE = Duration.ofHours(1);
        private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);
        /** An exchange waits for 5 s at most. */
        private static final Duration MAX_TIMEOUT = Duration.ofSeconds(4);

        private static final URI NOWHERE = URI.create("https://nowhere.invalid/");
        private static final SecretRef NOTHING = new SecretRef(SecretRef.Kind.ENV, "NOTHING");

        private static final ValueType<Duration> TIMEOUTS = ValueType.duration(MIN_TIMEOUT, MAX_TIMEOUT);

        private IntrospectionReader() {}

        static Optional<Credential> read(MappingReader fields) {
            Credential read = new Credential.Introspection(
                    fields.about("The issuer's introspection endpoint. It needs `https`, except on loopback.")
                            .required("endpoint", ValueTypes.SECURE_URL, NOWHERE),
                    fields.about("The gateway's client id at the issuer.")
                            .required(
                                    "client-id",
                                    ValueTypes.ASCII.expecting("the gateway's client id at the provider"),
                                    ""),
                    fields.about("The gateway's client secret. It is read again for each call.")
                            .required("client-secret", ValueTypes.SECRET, NOTHING),
                    clientAuthOrBasic(fields),
                    fields.about(
                                    "The value that `iss` must have if the response contains"
                                            + " it. It is also the issuer in `consumers[].jwt`.",
                                    "not checked")
                            .value("issuer", ValueTypes.ASCII.expecting("the issuer exactly as in its responses")),
                    JwtReader.audience(fields),
                    JwtReader.requiredClaims(fields),
                    fields.about("How long a result is used, at most until the token expires. A"
                                    + " token that the issuer revokes stays valid for this time."
                                    + " With `0`, the issuer is asked for each request.")
                            .valueOr("cache", ValueType.duration(Duration.ZERO, MAX_CACHE), CACHE),
                    fields.about("The request gets 503 if the issuer has given no valid response after this time.")
                            .valueOr("timeout", TIMEOUTS, TIMEOUT),
                    fields.about(
                                    "The certificate authorities with which the issuer is verified, in PEM.",
                                    "the system's authorities")
                            .value("trust", ValueTypes.PUBLIC_CONTENT),
                    fields.about("Where the token is.", "`Authorization: Bearer`")
                            .child("from", JwtReader.FROM)
                            .flatMap(JwtReader::place),
                    JwtReader.acceptsBound(fields),
                    JwtReader.mapping(fields));
            fields.end();
            return Optional.of(read);
        }
    }

    /** Reads the reference to a shared secret, and the {@code encoding} beside it. The caller says what the secret means. */
    static Optional<SecretRef> secret(MappingReader fields) {
        Optional<SecretRef> secret = fields.value("secret", ValueTypes.SECRET);
        boolean base64 = fields.about("How `secret` is written. `raw` is any bytes, and line ends are removed"
                        + " only from the end of UTF-8 text. `base64` also reads base64url.")
                .valueOr("encoding", ValueType.either("base64", "raw"), false);
        if (base64 && !fields.has("secret")) {
            fields.mistake("encoding", "has no effect here", "encoding only with secret");
        }
        return secret.map(ref -> new SecretRef(ref.kind(), ref.name(), base64));
    }

    static Credential.ClientAuth clientAuthOrBasic(MappingReader fields) {
        return fields.about("How the client secret is sent.")
                .valueOr("client-auth", CLIENT_AUTH, Credential.ClientAuth.CLIENT_SECRET_BASIC);
    }
}
