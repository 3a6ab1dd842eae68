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
    private static final String CLIENT_ID = "the gateway's client id at the provider";
    private static final String TOKEN_TYPE = "urn:ietf:params:oauth:token-type:";
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(30);

    private BackendCredentialsReader() {}

    static Optional<BackendCredentials> read(MappingReader upstream) {
        return child(
                        upstream.about("What the gateway sends to authenticate itself to the"
                                + " backend: a secret, an OAuth 2 token or an AWS signature."),
                        "credentials",
                        "a mapping such as { bearer: \"env:KEY\" }")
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
                secret(
                                fields.about(
                                        "A secret that is sent as `Authorization: Bearer …`. It is one line of up to"
                                                + " 16 KiB. Use exactly one of `bearer`, `header`, `oauth2` and `aws`."),
                                "bearer")
                        .map(ref -> new BackendCredentials.Fixed("Authorization", new HeaderSecret(ref, "Bearer "))),
                header(fields),
                child(
                                fields.about("The gateway fetches access tokens with the client"
                                        + " credentials grant or by an exchange, and sends them to the backend."),
                                "oauth2",
                                "a mapping with token-url, client-id and client-secret")
                        .map(BackendCredentialsReader::oauth2),
                child(
                                fields.about("The gateway signs requests with AWS Signature Version 4."),
                                "aws",
                                "a mapping with service, region, access-key-id and secret-access-key")
                        .map(BackendCredentialsReader::aws));
        fields.end();
        if (Stream.of("bearer", "header", "oauth2", "aws").filter(fields::has).count() != 1) {
            fields.mistakes().add(fields.place(), "needs one of bearer, header, oauth2 and aws", "exactly one");
        }
        return forms.stream().<BackendCredentials>flatMap(Optional::stream).findFirst();
    }

    private static Optional<BackendCredentials.Fixed> header(MappingReader fields) {
        Optional<String> name = fields.about("The header in which `value` is sent.")
                .value("header", ValueTypes.ADDABLE_HEADER.expecting(HeaderEditTarget.NAME));
        Optional<SecretRef> value =
                secret(fields.about("The secret that is sent in `header`.", "required with `header`"), "value");
        String prefix = fields.about("Text that precedes `value`, such as `\"Basic \"`.")
                .valueOr(
                        "prefix",
                        ValueType.text(
                                "text",
                                text -> ValueParsers.headerValue(text + "x").map(_ -> text),
                                "the start of a header value, e.g. \"Token \""),
                        "");
        if (fields.has("header") && !fields.has("value")) {
            fields.missing("value", ValueParsers.SECRET);
        }
        onlyWith(fields, "value", "header");
        onlyWith(fields, "prefix", "header");
        return name.flatMap(
                header -> value.map(ref -> new BackendCredentials.Fixed(header, new HeaderSecret(ref, prefix))));
    }

    private static BackendCredentials.OAuth2 oauth2(MappingReader fields) {
        URI url = fields.about("The provider's token endpoint. It needs `https`, except on loopback.")
                .required("token-url", ValueTypes.SECURE_URL, URI.create("https://invalid"));
        Optional<BackendCredentials.TokenExchange> exchange = exchange(fields);
        // A workload's own token can be all that the provider asks for.
        boolean mayBeAnonymous =
                exchange.flatMap(BackendCredentials.TokenExchange::subjectToken).isPresent()
                        && !fields.has("client-secret")
                        && !fields.has("private-key");
        String id = fields.about(
                        "The gateway's client id at the provider.", "required, unless `subject-token` is a secret")
                .value("client-id", ValueTypes.ASCII.expecting(CLIENT_ID))
                .orElse("");
        if (!fields.has("client-id") && (fields.has("client-secret") || fields.has("private-key"))) {
            fields.missing("client-id", CLIENT_ID);
        }
        Optional<SecretRef> secret =
                secret(fields.about("The gateway's client secret. Use either this or `private-key`."), "client-secret");
        Credential.ClientAuth auth = CredentialReader.clientAuthOrBasic(fields);
        Optional<SecretRef> key = secret(
                fields.about("An unencrypted key in PEM for `private_key_jwt`: RSA (RS256), P-256,"
                        + " P-384 or P-521. The audience of the assertion is `token-url`."),
                "private-key");
        BackendCredentials.OAuth2 read = new BackendCredentials.OAuth2(
                url,
                id,
                secret.or(() -> key),
                secret.map(_ -> auth),
                fields.about("The `kid` of the assertion that is signed with `private-key`.")
                        .value("key-id", ValueTypes.ASCII.expecting("the id of the key at the provider")),
                fields.about("The scopes that the gateway requests.").oneOrMore("scopes", ValueTypes.SCOPE),
                fields.about("Sent as the parameter `audience` of the token request.")
                        .value("audience", ValueTypes.ASCII.expecting("the name of the API at the provider")),
                fields.about("Sent as the parameter `resource` of the token request (RFC 8707).")
                        .oneOrMore(
                                "resource",
                                ValueType.text(
                                        "URI",
                                        BackendCredentialsReader::resource,
                                        "an absolute URI without a fragment")),
                secret(
                        fields.about(
                                "The certificate authorities with which the provider is verified, in PEM.",
                                "the system's authorities"),
                        "trust"),
                fields.about("How long one token request may take.")
                        .valueOr(
                                "timeout",
                                ValueType.duration(Duration.ofMillis(100), MAX_TIMEOUT),
                                Duration.ofSeconds(5)),
                exchange);
        fields.end();
        if (fields.has("client-secret") == fields.has("private-key") && !mayBeAnonymous) {
            fields.mistakes().add(fields.place(), "needs one of client-secret and private-key", "exactly one");
        }
        onlyWith(fields, "client-auth", "client-secret");
        onlyWith(fields, "key-id", "private-key");
        return read;
    }

    private static Optional<BackendCredentials.TokenExchange> exchange(MappingReader fields) {
        Optional<Optional<SecretRef>> subject = fields.about(
                        "The token that is [exchanged](reference/backend-credentials.md#token-exchange) for the backend's:"
                                + " the one that the `caller` has sent, or the gateway's own.")
                .value(
                        "subject-token",
                        ValueTypes.SECRET
                                .<Optional<SecretRef>>parsedBy(
                                        text -> text.equals("caller")
                                                ? Optional.of(Optional.empty())
                                                : Optional.of(ValueTypes.SECRET.apply(text))
                                                        .filter(Optional::isPresent),
                                        "caller, " + ValueParsers.SECRET)
                                .also(new Syntax.Words(List.of("caller"))));
        Optional<String> type = fields.about(
                        "What kind of token `subject-token` is.", "`access_token` for the caller's, otherwise `jwt`")
                .value("subject-token-type", ValueType.words("access_token", "jwt", "id_token"));
        onlyWith(fields, "subject-token-type", "subject-token");
        return subject.map(token -> new BackendCredentials.TokenExchange(
                token, TOKEN_TYPE + type.orElse(token.isEmpty() ? "access_token" : "jwt")));
    }

    private static Optional<BackendCredentials.AwsKey> awsKey(MappingReader fields) {
        String needed = "required without `role`";
        BackendCredentials.AwsKey key = new BackendCredentials.AwsKey(
                secret(fields.about("The id of the access key.", needed), "access-key-id")
                        .orElse(NOTHING),
                secret(fields.about("The secret of the access key.", needed), "secret-access-key")
                        .orElse(NOTHING),
                secret(
                        fields.about("The token of temporary credentials that another program renews."),
                        "session-token"));
        if (!fields.has("role")) {
            Stream.of("access-key-id", "secret-access-key")
                    .filter(field -> !fields.has(field))
                    .forEach(field -> fields.missing(field, ValueParsers.SECRET + ", or role"));
            return Optional.of(key);
        }
        if (Stream.of("access-key-id", "secret-access-key", "session-token").anyMatch(fields::has)) {
            fields.mistake(
                    "role", "cannot be combined with an access key", "role, or access-key-id and secret-access-key");
        }
        return Optional.empty();
    }

    private static Optional<URI> resource(String text) {
        try {
            return Optional.of(new URI(text)).filter(uri -> uri.isAbsolute() && uri.getRawFragment() == null);
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private static BackendCredentials.Aws aws(MappingReader fields) {
        BackendCredentials.Aws read = new BackendCredentials.Aws(
                fields.about("The signing name of the service, such as `s3`,"
                                + " `bedrock`, `lambda` or `execute-api`.")
                        .required("service", ValueType.matching("name", AWS_NAME, "a signing name, e.g. s3"), ""),
                fields.about("The region of the service, such as `us-east-1`.")
                        .required("region", ValueType.matching("name", AWS_NAME, "a region, e.g. us-east-1"), ""),
                awsKey(fields),
                fields.about(
                                "Each node gets temporary credentials for the [role](reference/backend-credentials.md#roles)"
                                        + " of its pod or its machine.")
                        .value("role", ValueType.oneOf(BackendCredentials.AwsRole.values())),
                (int) fields.about("The body is collected and hashed for the signature, and a larger one gets"
                                + " 413. Bodies for S3 are streamed, so the field is not allowed there.")
                        .size("max-body", 10 << 20, 1, 64 << 20),
                fields.about("Further `x-amz-` headers that clients may send, such as"
                                + " `x-amz-target` for DynamoDB. A name may end in `*`.")
                        .words(
                                "client-headers",
                                ValueType.text(
                                        "header name",
                                        text -> ValueParsers.matching(AMZ_HEADER, text.toLowerCase(Locale.ROOT)),
                                        "a header name that begins with x-amz- and may end in *")));
        fields.end();
        if (read.isS3() && fields.has("max-body")) {
            fields.mistake("max-body", "has no effect for S3, whose bodies are streamed", "a request-limits policy");
        }
        return read;
    }

    private static Optional<SecretRef> secret(MappingReader fields, String field) {
        return fields.value(field, ValueTypes.SECRET);
    }

    private static void onlyWith(MappingReader fields, String field, String other) {
        if (fields.has(field) && !fields.has(other)) {
            fields.mistake(field, "has no effect without " + other, other + " as well, or no " + field);
        }
    }
}
