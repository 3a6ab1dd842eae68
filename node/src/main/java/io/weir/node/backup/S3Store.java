package io.weir.node.backup;

import io.weir.config.model.BackupSchedule;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ServerUrls;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Failures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.apache.commons.codec.digest.DigestUtils;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/** A bucket of S3 or of a compatible server. Three operations do not justify the SDK's client, so only its signer is used. */
public final class S3Store implements BackupStore {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** An upload may take a second for each so many bytes. */
    private static final long SLOWEST_RATE = 256 << 10;

    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    private final BackupSchedule.S3 settings;
    private final Http http;
    private final Path temporary;
    private final AwsCredentialsIdentity identity;
    private final List<X509Certificate> trust;

    /** Sends a call, with the content of the file as its body if there is one. */
    public interface Http extends BiFunction<HttpCalls.Call, Optional<Path>, CompletionStage<HttpCalls.Reply>> {}

    /** Reads the secrets. */
    S3Store(BackupSchedule.S3 settings, Secrets secrets, Http http, Path temporary) throws IOException {
        this.settings = settings;
        this.http = http;
        this.temporary = temporary;
        String id = word(settings.accessKeyId(), secrets);
        String secret = word(settings.secretAccessKey(), secrets);
        identity = settings.sessionToken().isEmpty()
                ? AwsCredentialsIdentity.create(id, secret)
                : AwsSessionCredentialsIdentity.create(
                        id, secret, word(settings.sessionToken().get(), secrets));
        trust = settings.trust()
                .map(ref -> TlsContexts.trustedCertificates(ref, secrets))
                .orElse(List.of());
    }

    private static String word(SecretRef ref, Secrets secrets) throws IOException {
        String text = secrets.text(ref).strip();
        if (!text.matches("[!-~]+")) {
            throw new IOException(ref + " must contain one word of printable ASCII characters");
        }
        return text;
    }

    @Override
    public Path workFolder() throws IOException {
        return Files.createDirectories(temporary);
    }

    /** The server compares the body with its MD5, which buckets with Object Lock require. */
    @Override
    public void put(String name, Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            String md5 = Base64.getEncoder().encodeToString(DigestUtils.md5(content));
            HttpCalls.Reply reply = send(
                    request(SdkHttpMethod.PUT, settings.prefix() + name).putHeader("Content-MD5", md5),
                    Optional.of(file));
            // S3 confirms with an ETag and no body. A login page or a default host also responds with 200.
            if (reply.body().length > 0 || !reply.fields().containsKey("etag")) {
                requireListed(name, reply);
            }
        }
    }

    private void requireListed(String name, HttpCalls.Reply upload) throws IOException {
        String problem = "PUT " + address(settings, settings.prefix() + name) + " got status " + upload.status()
                + code(upload) + ", but the file is not listed; check that the endpoint is an S3 API";
        List<String> names;
        try {
            names = list(name);
        } catch (IOException e) {
            throw new IOException(problem + ": " + e.getMessage(), e);
        }
        if (!names.contains(name)) {
            throw new IOException(problem);
        }
    }

    @Override
    public List<String> list(String start) throws IOException {
        List<String> names = new ArrayList<>();
        List<String> token = List.of();
        do {
            SdkHttpRequest.Builder request = request(SdkHttpMethod.GET, "")
                    .putRawQueryParameter("list-type", "2")
                    .putRawQueryParameter("prefix", settings.prefix() + start);
            token.forEach(next -> request.putRawQueryParameter("continuation-token", next));
            byte[] page = send(request, Optional.empty()).body();
            texts(page, "Key").stream()
                    .filter(key -> key.startsWith(settings.prefix() + start))
                    .forEach(key -> names.add(key.substring(settings.prefix().length())));
            token = texts(page, "NextContinuationToken").stream()
                    .filter(next -> !next.isEmpty())
                    .toList();
        } while (!token.isEmpty());
        return names;
    }

    @Override
    public void delete(String name) throws IOException {
        send(request(SdkHttpMethod.DELETE, settings.prefix() + name), Optional.empty());
    }

    /** AWS wants the bucket in the host name, but has no certificate for a bucket with a dot. Keys need no encoding. */
    static URI address(BackupSchedule.S3 s3, String key) {
        String aws = "s3." + s3.region() + ".amazonaws.com" + (s3.region().startsWith("cn-") ? ".cn" : "");
        if (s3.endpoint().isEmpty() && !s3.bucket().contains(".")) {
            return URI.create("https://" + s3.bucket() + "." + aws + "/" + key);
        }
        String server = s3.endpoint()
                .map(url -> url.getScheme() + "://" + url.getRawAuthority())
                .orElse("https://" + aws);
        return URI.create(server + "/" + s3.bucket() + (key.isEmpty() ? "" : "/" + key));
    }

    private SdkHttpRequest.Builder request(SdkHttpMethod method, String key) {
        URI url = address(settings, key);
        return SdkHttpRequest.builder()
                .method(method)
                .uri(url)
                .host(ServerUrls.host(url))
                .port(ServerUrls.port(url));
    }

    private HttpCalls.Reply send(SdkHttpRequest.Builder unsigned, Optional<Path> body) throws IOException {
        // With http, the library would read the body again to hash it. The signature does not have the scheme.
        SdkHttpRequest plain = unsigned.build();
        Map<String, String> headers = new HashMap<>();
        AwsV4HttpSigner.create()
                .sign(SignRequest.builder(identity)
                        .request(plain.toBuilder()
                                .putHeader("Host", plain.getUri().getRawAuthority())
                                .protocol("https")
                                .build())
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, settings.region())
                        .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                        .build())
                .request()
                .forEachHeader((name, values) -> headers.put(name, values.getFirst()));
        headers.remove("Host");
        Duration timeout = TIMEOUT.plusSeconds(body.isEmpty() ? 0 : Files.size(body.get()) / SLOWEST_RATE);
        HttpCalls.Call call = new HttpCalls.Call(
                plain.method().name(), plain.getUri(), headers, new byte[0], timeout, MAX_RESPONSE_BYTES, trust);
        HttpCalls.Reply reply;
        try {
            reply = http.apply(call, body).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw new IOException(call + " failed: " + Failures.ofCall(e, _ -> Optional.empty()), e);
        }
        if (reply.status() / 100 != 2) {
            throw new IOException(call + " got status " + reply.status() + code(reply));
        }
        return reply;
    }

    /** The rest of an error can quote credentials. */
    private static String code(HttpCalls.Reply reply) {
        try {
            return texts(reply.body(), "Code").stream()
                    .filter(code -> code.matches("\\w{1,64}"))
                    .findFirst()
                    .map(code -> " (" + code + ")")
                    .orElse("");
        } catch (IOException noXml) {
            return "";
        }
    }

    /** Of all elements with this name. */
    private static List<String> texts(byte[] xml, String element) throws IOException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        List<String> texts = new ArrayList<>();
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(new ByteArrayInputStream(xml));
            while (reader.hasNext()) {
                if (reader.next() == XMLStreamReader.START_ELEMENT
                        && reader.getLocalName().equals(element)) {
                    texts.add(reader.getElementText());
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException("the response of the bucket is not XML", e);
        }
        return texts;
    }
}
