package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Hmac;
import io.weir.config.model.Credential.Replay;
import io.weir.config.model.Credential.Signature;
import io.weir.config.model.EnumNames;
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
import java.util.Set;
import java.util.function.Function;

/** Reads one credential of {@code authenticate}: a mapping with one field, whose name is the kind. */
final class CredentialReader {
    /** The expected form of an any-of or all-of item. */
    static final String EXPECTED = "a mapping such as { api-key: { header: X-Api-Key } }";

    private static final String BY = "san-dns, san-uri, san-email, subject, subject-cn or fingerprint";
    private static final String HMAC_HEADER = "request-line or a header name in lower case";
    private static final String HMAC_ALGORITHM = "hmac-sha256, hmac-sha384 or hmac-sha512";

    /** The reader of one kind. It ends the fields itself and returns empty after an error. */
    private record Kind(String expected, Function<MappingReader, Optional<Credential>> read) {}

    private static final Map<String, Kind> KINDS = new LinkedHashMap<>();

    static {
        KINDS.put(
                "api-key",
                new Kind("{ header: NAME }, { query: NAME } or { cookie: NAME }", CredentialReader::apiKeyPlace));
        KINDS.put("basic", new Kind("{} or { realm: TEXT }", CredentialReader::basic));
        KINDS.put("jwt", new Kind("a mapping such as { issuer: https://id.example.com }", JwtReader::read));
        KINDS.put("introspection", new Kind(IntrospectionReader.EXPECTED, IntrospectionReader::read));
        KINDS.put("forward-auth", new Kind("{ url: URL }", ForwardAuthReader::read));
        KINDS.put("oidc", new Kind("a mapping with issuer, client-id and client-secret", OidcReader::read));
        KINDS.put("mtls", new Kind("{ by: san-uri }", CredentialReader::mtls));
        KINDS.put("signature", new Kind("{} or a mapping such as { max-age: 1m }", SignatureReader::read));
        KINDS.put("hmac", new Kind("{} or a mapping such as { clock-skew: 1m }", CredentialReader::hmac));
        KINDS.put("anonymous", new Kind("{ consumer: NAME } or {}", CredentialReader::anonymous));
    }

    private CredentialReader() {}

    static Optional<Credential> read(MappingReader fields) {
        Optional<Credential> found = Optional.empty();
        int count = 0;
        for (Map.Entry<String, Kind> kind : KINDS.entrySet()) {
            Optional<MappingReader> child = fields.child(kind.getKey(), kind.getValue().expected);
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
        Credential.By by = fields.required("by", CredentialReader::by, BY, Credential.By.FINGERPRINT);
        fields.end();
        return Optional.of(new Credential.Mtls(by));
    }

    private static Optional<Credential.By> by(String text) {
        return ValueParsers.oneOf(Credential.By.values(), EnumNames::of, text);
    }

    private static Optional<Credential> basic(MappingReader fields) {
        String realm = fields.value("realm", CredentialReader::realm, "printable ASCII text without \" and \\")
                .orElse(Credential.Basic.REALM);
        Optional<String> users =
                fields.value("users", ValueParsers::fileOrSecret, "file:PATH of a file of htpasswd -B");
        fields.end();
        return Optional.of(new Credential.Basic(realm, users));
    }

    private static Optional<String> realm(String text) {
        return ValueParsers.headerValue(text).filter(realm -> realm.indexOf('"') < 0 && realm.indexOf('\\') < 0);
    }

    private static Optional<Credential> anonymous(MappingReader fields) {
        Optional<String> consumer = fields.value("consumer", ConsumerReader::name, ConsumerReader.NAME);
        consumer.ifPresent(
                name -> fields.reading().names().use(NameRegistry.Kind.CONSUMER, name, fields.place("consumer")));
        fields.end();
        return Optional.of(new Credential.Anonymous(consumer));
    }

    /** Reads the location of an API key. */
    private static Optional<Credential> apiKeyPlace(MappingReader fields) {
        List<Credential> places = new ArrayList<>();
        Optional<String> scheme =
                fields.value("scheme", ValueParsers::headerName, "a word that precedes the key, e.g. Token");
        fields.value("header", ValueParsers::headerName, ValueParsers.FIELD)
                .ifPresent(name -> places.add(new Credential.ApiKey(Credential.Place.HEADER, name, scheme)));
        fields.value("query", ValueParsers::queryName, "a query parameter's name")
                .ifPresent(name -> places.add(new Credential.ApiKey(Credential.Place.QUERY, name, Optional.empty())));
        fields.value("cookie", ValueParsers::headerName, "a cookie's name")
                .ifPresent(name -> places.add(new Credential.ApiKey(Credential.Place.COOKIE, name, Optional.empty())));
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

    /** Reads a policy's {@code hmac}. */
    private static Optional<Credential> hmac(MappingReader fields) {
        Hmac hmac = new Hmac(
                SignatureReader.listed(fields, "headers", HMAC_HEADER, SignatureReader::fieldName, Hmac.HEADERS),
                SignatureReader.listed(
                        fields, "algorithms", HMAC_ALGORITHM, CredentialReader::hmacAlgorithm, Hmac.ALGORITHMS),
                fields.value("clock-skew", SignatureReader::age, "a duration from 1s to 24h")
                        .orElse(Hmac.CLOCK_SKEW),
                fields.value("replay", CredentialReader::hmacReplay, "allow or refuse")
                        .orElse(Replay.ALLOW),
                fields.value("body", SignatureReader::body, SignatureReader.BODY)
                        .orElse(Signature.MAX_BODY_BYTES));
        fields.end();
        return Optional.of(hmac);
    }

    private static Optional<Replay> hmacReplay(String text) {
        return SignatureReader.replay(text, List.of(Replay.ALLOW, Replay.REFUSE));
    }

    private static Optional<SignatureAlgorithm> hmacAlgorithm(String text) {
        return SignatureAlgorithm.of(text).filter(SignatureAlgorithm::isShared);
    }

    /** Reads {@code forward-auth} of a policy. */
    private static final class ForwardAuthReader {
        static final Duration TIMEOUT = Duration.ofSeconds(2);
        static final List<String> REQUEST_FIELDS = List.of("Authorization", "Cookie");
        private static final String FIELDS = "end-to-end headers, e.g. [Authorization, X-Api-Key]";
        private static final URI NOWHERE = URI.create("https://nowhere.invalid/");

        private ForwardAuthReader() {}

        static Optional<Credential> read(MappingReader fields) {
            List<String> asked = fields.words(
                    "copy-request-headers",
                    FIELDS,
                    text -> text.equals(Credential.ForwardAuth.ALL) ? Optional.of(text) : field(text));
            Credential read = new Credential.ForwardAuth(
                    fields.required("url", ServerUrls::any, ServerUrls.ANY, NOWHERE),
                    fields.has("copy-request-headers") ? asked : REQUEST_FIELDS,
                    fields.words("copy-response-headers", FIELDS, HeaderEditTarget::addableHeader),
                    fields.value("consumer-header", ForwardAuthReader::field, ValueParsers.FIELD),
                    fields.value("timeout", IntrospectionReader::timeout, IntrospectionReader.TIMEOUTS)
                            .orElse(TIMEOUT),
                    fields.value("when-down", ValueParsers.either("allow", "deny"), "deny or allow")
                            .orElse(false),
                    fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET),
                    fields.value(
                            "login",
                            ForwardAuthReader::login,
                            "a path or an http(s) URL, whose query may contain {url} or {uri}"),
                    fields.flag("original-url", false),
                    fields.words("client-response-headers", FIELDS, HeaderEditTarget::addableHeader),
                    fields.flag("verify", true));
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
        static final String TIMEOUTS = "a duration from 100ms to 4s";
        private static final Duration MAX_CACHE = Duration.ofHours(1);
        private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);
        /** An exchange waits for 5 s at most. */
        private static final Duration MAX_TIMEOUT = Duration.ofSeconds(4);

        private static final URI NOWHERE = URI.create("https://nowhere.invalid/");
        private static final SecretRef NOTHING = new SecretRef(SecretRef.Kind.ENV, "NOTHING");

        private IntrospectionReader() {}

        static Optional<Credential> read(MappingReader fields) {
            Credential read = new Credential.Introspection(
                    fields.required("endpoint", ServerUrls::secure, ServerUrls.SECURE, NOWHERE),
                    fields.required(
                            "client-id",
                            ValueParsers::nonEmptyHeaderValue,
                            "the gateway's client id at the provider",
                            ""),
                    fields.required("client-secret", ValueParsers::secretRef, ValueParsers.SECRET, NOTHING),
                    clientAuth(fields).orElse(Credential.ClientAuth.CLIENT_SECRET_BASIC),
                    fields.value("issuer", ValueParsers::nonEmptyHeaderValue, "the issuer exactly as in its responses"),
                    fields.oneOrMore("audience", JwtReader.AUDIENCE, ValueParsers::nonEmptyHeaderValue),
                    JwtReader.requiredClaims(fields),
                    fields.value("cache", IntrospectionReader::cache, "a duration of at most 1h")
                            .orElse(CACHE),
                    fields.value("timeout", IntrospectionReader::timeout, TIMEOUTS)
                            .orElse(TIMEOUT),
                    fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET),
                    fields.child("from", JwtReader.FROM).flatMap(JwtReader::place),
                    JwtReader.mapping(fields));
            fields.end();
            return Optional.of(read);
        }

        private static Optional<Duration> cache(String text) {
            return Units.duration(text).filter(time -> time.compareTo(MAX_CACHE) <= 0);
        }

        static Optional<Duration> timeout(String text) {
            return Units.duration(text)
                    .filter(time -> time.compareTo(MIN_TIMEOUT) >= 0 && time.compareTo(MAX_TIMEOUT) <= 0);
        }
    }

    /** Reads the reference to a shared secret, and the {@code encoding} beside it. */
    static Optional<SecretRef> secret(MappingReader fields) {
        boolean base64 = fields.value(
                        "encoding",
                        text -> Optional.of(text).filter(Set.of("raw", "base64")::contains),
                        "raw or base64")
                .filter("base64"::equals)
                .isPresent();
        if (base64 && !fields.has("secret")) {
            fields.mistake("encoding", "has no effect here", "encoding only with secret");
        }
        return fields.value("secret", ValueParsers::secretRef, ValueParsers.SECRET)
                .map(ref -> new SecretRef(ref.kind(), ref.name(), base64));
    }

    static Optional<Credential.ClientAuth> clientAuth(MappingReader fields) {
        return fields.value(
                "client-auth",
                text -> ValueParsers.oneOf(Credential.ClientAuth.values(), Credential.ClientAuth::word, text),
                "client_secret_basic or client_secret_post");
    }
}
