package io.weir.config.parse;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.Credential;
import io.weir.config.model.HeaderSecret;
import io.weir.config.model.SecretRef;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads {@code credentials} of an upstream. */
final class BackendCredentialsReader {
    private static final SecretRef NOTHING = new SecretRef(SecretRef.Kind.ENV, "");
    private static final Pattern AWS_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,62}");
    private static final Pattern AMZ_HEADER = Pattern.compile("x-amz-(?:[a-z0-9-]{1,100}|[a-z0-9-]{0,100}\\*)");
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(30);

    private BackendCredentialsReader() {}

    static Optional<BackendCredentials> read(MappingReader upstream) {
        return child(upstream, "credentials", "a mapping such as { bearer: \"env:KEY\" }")
                .flatMap(BackendCredentialsReader::credentials);
    }

    /** A word in place of the mapping may be the secret, so the error does not repeat it. */
    private static Optional<MappingReader> child(MappingReader parent, String field, String expected) {
        if (parent.tree(field) instanceof SyntaxNode.Scalar word) {
            parent.mistake(field, "is " + word.hidden(), expected);
            return Optional.empty();
        }
        return parent.child(field, expected);
    }

    private static Optional<BackendCredentials> credentials(MappingReader fields) {
        List<Optional<? extends BackendCredentials>> forms = List.of(
                secret(fields, "bearer")
                        .map(ref -> new BackendCredentials.Fixed("Authorization", new HeaderSecret(ref, "Bearer "))),
                header(fields),
                child(fields, "oauth2", "a mapping with token-url, client-id and client-secret")
                        .map(BackendCredentialsReader::oauth2),
                child(fields, "aws", "a mapping with service, region, access-key-id and secret-access-key")
                        .map(BackendCredentialsReader::aws));
        fields.end();
        if (Stream.of("bearer", "header", "oauth2", "aws").filter(fields::has).count() != 1) {
            fields.mistakes().add(fields.place(), "needs one of bearer, header, oauth2 and aws", "exactly one");
        }
        return forms.stream().<BackendCredentials>flatMap(Optional::stream).findFirst();
    }

    private static Optional<BackendCredentials.Fixed> header(MappingReader fields) {
        Optional<String> name = fields.value("header", HeaderEditTarget::addableHeader, HeaderEditTarget.NAME);
        Optional<SecretRef> value = secret(fields, "value");
        String prefix = fields.value(
                        "prefix",
                        text -> ValueParsers.headerValue(text + "x").map(valid -> text),
                        "the start of a header value, e.g. \"Token \"")
                .orElse("");
        if (fields.has("header") && !fields.has("value")) {
            fields.missing("value", ValueParsers.SECRET);
        }
        onlyWith(fields, "value", "header");
        onlyWith(fields, "prefix", "header");
        return name.flatMap(
                header -> value.map(ref -> new BackendCredentials.Fixed(header, new HeaderSecret(ref, prefix))));
    }

    private static BackendCredentials.OAuth2 oauth2(MappingReader fields) {
        URI url = fields.required("token-url", ServerUrls::secure, ServerUrls.SECURE, URI.create("https://invalid"));
        String id = fields.required(
                "client-id", ValueParsers::nonEmptyHeaderValue, "the gateway's client id at the provider", "");
        Optional<SecretRef> secret = secret(fields, "client-secret");
        Credential.ClientAuth auth =
                CredentialReader.clientAuth(fields).orElse(Credential.ClientAuth.CLIENT_SECRET_BASIC);
        Optional<SecretRef> key = secret(fields, "private-key");
        BackendCredentials.OAuth2 read = new BackendCredentials.OAuth2(
                url,
                id,
                secret.or(() -> key).orElse(NOTHING),
                secret.map(ref -> auth),
                fields.value("key-id", ValueParsers::nonEmptyHeaderValue, "the id of the key at the provider"),
                fields.oneOrMore("scopes", ValueParsers.SCOPE, ValueParsers::scope),
                fields.value("audience", ValueParsers::nonEmptyHeaderValue, "the name of the API at the provider"),
                fields.oneOrMore("resource", "an absolute URI without a fragment", BackendCredentialsReader::resource),
                secret(fields, "trust"),
                fields.value("timeout", BackendCredentialsReader::timeout, "a duration from 100ms to 30s")
                        .orElse(Duration.ofSeconds(5)));
        fields.end();
        if (fields.has("client-secret") == fields.has("private-key")) {
            fields.mistakes().add(fields.place(), "needs one of client-secret and private-key", "exactly one");
        }
        onlyWith(fields, "client-auth", "client-secret");
        onlyWith(fields, "key-id", "private-key");
        return read;
    }

    private static Optional<Duration> timeout(String text) {
        return Units.duration(text).filter(value -> value.compareTo(MAX_TIMEOUT) <= 0 && value.toMillis() >= 100);
    }

    private static Optional<URI> resource(String text) {
        try {
            return Optional.of(new URI(text)).filter(uri -> uri.isAbsolute() && uri.getRawFragment() == null);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static BackendCredentials.Aws aws(MappingReader fields) {
        BackendCredentials.Aws read = new BackendCredentials.Aws(
                fields.required(
                        "service", text -> ValueParsers.matching(AWS_NAME, text), "a signing name, e.g. s3", ""),
                fields.required(
                        "region", text -> ValueParsers.matching(AWS_NAME, text), "a region, e.g. us-east-1", ""),
                fields.required("access-key-id", ValueParsers::secretRef, ValueParsers.SECRET, NOTHING),
                fields.required("secret-access-key", ValueParsers::secretRef, ValueParsers.SECRET, NOTHING),
                secret(fields, "session-token"),
                (int) fields.size("max-body", 10 << 20, 1, 64 << 20),
                fields.words(
                        "client-headers",
                        "a header name that begins with x-amz- and may end in *",
                        text -> ValueParsers.matching(AMZ_HEADER, text.toLowerCase(Locale.ROOT))));
        fields.end();
        if (read.isS3() && fields.has("max-body")) {
            fields.mistake("max-body", "has no effect for S3, whose bodies are streamed", "a request-limits policy");
        }
        return read;
    }

    private static Optional<SecretRef> secret(MappingReader fields, String field) {
        return fields.value(field, ValueParsers::secretRef, ValueParsers.SECRET);
    }

    private static void onlyWith(MappingReader fields, String field, String other) {
        if (fields.has(field) && !fields.has(other)) {
            fields.mistake(field, "has no effect without " + other, other + " as well, or no " + field);
        }
    }
}
