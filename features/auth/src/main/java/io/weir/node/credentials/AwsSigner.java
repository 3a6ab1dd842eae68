package io.weir.node.credentials;

import io.weir.config.model.BackendCredentials;
import io.weir.node.state.UpstreamCredentials;
import io.weir.protocol.http.Problem;
import java.io.ByteArrayInputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Signs requests with AWS Signature Version 4. The target is sent in the spelling that was signed, so that the backend cannot read it
 * differently. Thread-safe.
 */
final class AwsSigner implements UpstreamCredentials {
    private static final Problem MALFORMED = Problem.of(400, "bad-request", "The request is malformed");
    private static final Problem NOT_SIGNED = Problem.of(403, "not-signed", "The gateway does not sign this request");
    private static final String AMZ = "x-amz-";
    private static final String CONTENT_SHA256 = "x-amz-content-sha256";
    /** The headers and parameters of a client's own signature. They are removed. */
    private static final Set<String> SIGNATURE = Set.of(
            "authorization",
            "x-amz-date",
            CONTENT_SHA256,
            "x-amz-security-token",
            "x-amz-region-set",
            "x-amz-algorithm",
            "x-amz-credential",
            "x-amz-expires",
            "x-amz-signedheaders",
            "x-amz-signature");
    /** SDKs send these, and they grant nothing. */
    private static final List<String> HARMLESS = List.of(
            "x-amz-meta-*",
            "x-amz-checksum-*",
            "x-amz-sdk-checksum-algorithm",
            "x-amz-user-agent",
            "x-amz-api-version",
            "x-amz-te");
    /** Besides {@code x-amz-}. Proxies on the way may change other headers. */
    private static final Set<String> SIGNED = Set.of("host", "content-type", "content-md5");

    private static final Set<String> METHODS =
            Stream.of(SdkHttpMethod.values()).map(Enum::name).collect(Collectors.toSet());
    private static final Pattern NEEDS_ESCAPE = Pattern.compile("[^A-Za-z0-9._~!$&'()*+,;=:@/%-]+");

    private final BackendCredentials.Aws settings;
    private final AwsIdentity identity;
    private final List<String> allowed;
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();

    /** Decoded. The value is null without an equals sign. */
    private record Parameter(String name, @Nullable String value) {
        String encoded() {
            return SdkHttpUtils.urlEncode(name) + (value == null ? "" : "=" + SdkHttpUtils.urlEncode(value));
        }
    }

    /** @param path encoded */
    private record Target(String path, List<Parameter> query) {
        String encoded() {
            return query.isEmpty()
                    ? path
                    : query.stream().map(Parameter::encoded).collect(Collectors.joining("&", path + "?", ""));
        }
    }

    /** Blocks. */
    AwsSigner(BackendCredentials.Aws settings, AwsIdentity identity) {
        this.settings = settings;
        this.identity = identity;
        allowed = Stream.concat(HARMLESS.stream(), settings.clientHeaders().stream())
                .toList();
        // Loads the library here, and not on an event loop.
        sign(
                new Head("GET", "/?a", List.of(new Header("Host", "localhost"))),
                ByteBuffer.allocate(0),
                AwsCredentialsIdentity.create("id", "secret"));
    }

    @Override
    public @Nullable CompletionStage<?> prepare() {
        return identity.prepare();
    }

    @Override
    public boolean isAvailable() {
        return identity.key() != null;
    }

    @Override
    public Optional<Failure> failure() {
        return identity.failure();
    }

    @Override
    public int maxBodyBytes() {
        return settings.isS3() ? 0 : settings.maxBodyBytes();
    }

    /** Removing a header would be worse than rejecting it: a copy without {@code x-amz-copy-source} stores an empty object. */
    @Override
    public @Nullable Problem check(Supplier<Head> fromClient) {
        Head head = fromClient.get();
        if (!METHODS.contains(head.method())) {
            return NOT_SIGNED.withDetail("AWS has no such method");
        }
        for (Header header : head.headers()) {
            if (header.is(CONTENT_SHA256) && header.value().startsWith("STREAMING-")
                    || header.is("content-encoding") && lower(header.value()).contains("aws-chunked")) {
                return NOT_SIGNED.withDetail("The encoding aws-chunked is not supported; send the plain body");
            } else if (!isAllowed(header.name())) {
                return NOT_SIGNED.withDetail("The header " + header.name() + " is not allowed");
            }
        }
        Target target = target(head.target());
        if (target == null) {
            return MALFORMED.withDetail("The path or the query is not percent-encoded UTF-8");
        }
        // S3 also takes its headers from the query.
        return target.query().stream().allMatch(parameter -> isAllowed(parameter.name()))
                ? null
                : NOT_SIGNED.withDetail("A query parameter that begins with x-amz- is not allowed");
    }

    private boolean isAllowed(String spelled) {
        String name = lower(spelled);
        return !name.startsWith(AMZ)
                || SIGNATURE.contains(name)
                || allowed.stream()
                        .anyMatch(one -> one.endsWith("*")
                                ? name.startsWith(one.substring(0, one.length() - 1))
                                : name.equals(one));
    }

    @Override
    public @Nullable Head apply(Head head, @Nullable ByteBuffer body) {
        AwsCredentialsIdentity key = identity.key();
        return key == null ? null : sign(head, body, key);
    }

    private @Nullable Head sign(Head head, @Nullable ByteBuffer body, AwsCredentialsIdentity key) {
        Target target = target(head.target());
        boolean s3 = settings.isS3();
        if (target == null || body == null && !s3) {
            return null;
        }
        // With http, the library would insist on hashing the body. The signature has only the header Host.
        SdkHttpRequest.Builder request = SdkHttpRequest.builder()
                .protocol("https")
                .host("localhost")
                .method(SdkHttpMethod.fromValue(head.method()))
                .encodedPath(target.path());
        target.query()
                .forEach(one -> request.appendRawQueryParameter(one.name(), one.value() == null ? "" : one.value()));
        List<Header> headers = withoutSignature(head);
        for (Header header : headers) {
            String name = lower(header.name());
            if (name.startsWith(AMZ) || SIGNED.contains(name)) {
                request.appendHeader(
                        name, new String(header.value().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
            }
        }
        SignRequest.Builder<AwsCredentialsIdentity> signing = SignRequest.builder(key)
                .request(request.build())
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, settings.service())
                .putProperty(AwsV4HttpSigner.REGION_NAME, settings.region())
                .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, !s3)
                .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, !s3)
                .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, !s3);
        if (!s3 && body != null) {
            signing.payload(() ->
                    new ByteArrayInputStream(body.array(), body.arrayOffset() + body.position(), body.remaining()));
        }
        signer.sign(signing.build()).request().forEachHeader((name, values) -> {
            if (SIGNATURE.contains(lower(name))) {
                headers.add(new Header(name, values.getFirst()));
            }
        });
        return new Head(head.method(), target.encoded(), headers);
    }

    @Override
    public Head explain(Head head) {
        Target target = target(head.target());
        return new Head(head.method(), target == null ? head.target() : target.encoded(), withoutSignature(head))
                .with(
                        "Authorization",
                        "AWS4-HMAC-SHA256 <signature of " + identity.source() + " for " + settings.service() + " in "
                                + settings.region() + ">");
    }

    private static List<Header> withoutSignature(Head head) {
        List<Header> headers = new ArrayList<>(head.headers());
        headers.removeIf(header -> SIGNATURE.contains(lower(header.name())));
        return headers;
    }

    /** Null if it is malformed. S3 signs the encoded key; other services sign the path as it is sent. */
    private @Nullable Target target(String sent) {
        int mark = sent.indexOf('?');
        String path = mark < 0 ? sent : sent.substring(0, mark);
        try {
            List<Parameter> query = new ArrayList<>();
            for (String pair :
                    mark < 0 ? new String[0] : sent.substring(mark + 1).split("&", -1)) {
                String[] parts = pair.split("=", 2);
                String name = decoded(parts[0]);
                if (!name.isEmpty() && !SIGNATURE.contains(lower(name))) {
                    query.add(new Parameter(name, parts.length == 1 ? null : decoded(parts[1])));
                }
            }
            String key = decoded(path.replace("+", "%2B"));
            return path.startsWith("/")
                    ? new Target(
                            settings.isS3()
                                    ? SdkHttpUtils.urlEncodeIgnoreSlashes(key)
                                    : NEEDS_ESCAPE
                                            .matcher(path)
                                            .replaceAll(
                                                    raw -> URLEncoder.encode(raw.group(), StandardCharsets.ISO_8859_1)),
                            query)
                    : null;
        } catch (IllegalArgumentException | CharacterCodingException malformed) {
            return null;
        }
    }

    /** A plus is a space. */
    private static String decoded(String text) throws CharacterCodingException {
        byte[] bytes = URLDecoder.decode(text, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
