package io.weir.node.auth.external;

import com.google.protobuf.ByteString;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.support.RequestUrl;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.IpAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes {@code envoy.service.auth.v3.CheckRequest}. The numbers are those of its fields in {@code attribute_context.proto}. */
final class CheckRequest {
    private static final int URI_NAME = 6;
    private static final int DNS_NAME = 2;

    private static final Set<String> IDENTITY = Set.of("x-consumer-name", "x-consumer-groups", "x-consumer-plan");

    private CheckRequest() {}

    static byte[] of(CoreContext exchange, Map<String, String> context, byte @Nullable [] body) {
        Instant now = exchange.clock().instant();
        Message.Builder time =
                new Message.Builder().add(1, now.getEpochSecond()).add(2, now.getNano());
        Message.Builder request = new Message.Builder().add(1, time).add(2, http(exchange, body));
        Message.Builder attributes =
                new Message.Builder().add(1, source(exchange)).add(4, request).add(10, context);
        return new Message.Builder().add(1, attributes).bytes();
    }

    private static Message.Builder source(CoreContext exchange) {
        Message.Builder socket =
                new Message.Builder().add(2, IpAddress.text(exchange.head().clientAddress()));
        Message.Builder peer = new Message.Builder().add(1, new Message.Builder().add(1, socket));
        ClientTls tls = exchange.tls();
        return tls == null || tls.clientChain().isEmpty()
                ? peer
                : peer.add(4, principal(tls.clientChain().getFirst()));
    }

    /** The first URI, else the first DNS name, else the subject. */
    private static String principal(X509Certificate certificate) {
        Collection<List<?>> names;
        try {
            names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        } catch (CertificateParsingException _) {
            return "";
        }
        return Stream.of(URI_NAME, DNS_NAME)
                .flatMap(type -> names.stream().filter(name -> name.get(0).equals(type)))
                .map(name -> String.valueOf(name.get(1)))
                .findFirst()
                .orElseGet(() -> certificate.getSubjectX500Principal().getName());
    }

    private static Message.Builder http(CoreContext exchange, byte @Nullable [] body) {
        RequestHead head = exchange.head();
        Map<String, String> headers = headers(exchange);
        String target = utf8(RequestUrl.withQuery(head.text(head.pathStart(), head.pathEnd()), exchange.current()));
        String scheme = RequestUrl.scheme(exchange);
        headers.putAll(Map.of(
                ":method", head.methodText(),
                ":path", target,
                ":authority", RequestUrl.authority(head),
                ":scheme", scheme,
                "x-forwarded-proto", scheme,
                "x-forwarded-for", IpAddress.text(head.clientAddress()),
                "x-request-id", exchange.requestId()));
        if (body != null) {
            headers.put("x-envoy-auth-partial-body", "false");
        }
        Message.Builder http = new Message.Builder()
                .add(1, exchange.requestId())
                .add(2, head.methodText())
                .add(3, headers)
                .add(4, target)
                .add(5, RequestUrl.authority(head))
                .add(6, scheme)
                .add(9, exchange.body().length())
                .add(10, protocol(exchange.protocol()));
        ByteString bytes = body == null ? ByteString.EMPTY : ByteString.copyFrom(body);
        boolean isText = bytes.isValidUtf8();
        // OPA reads gRPC messages only from raw_body.
        boolean isRaw = !isText || headers.getOrDefault("content-type", "").contains("application/grpc");
        return http.add(11, isText ? bytes : ByteString.EMPTY).add(12, isRaw ? bytes : ByteString.EMPTY);
    }

    private static String protocol(String own) {
        return own.startsWith("http/") ? own.toUpperCase(Locale.ROOT) : own.equals("h3") ? "HTTP/3" : "HTTP/2";
    }

    /** With the changes of earlier policies, and without what servers expect to come from the proxy. */
    private static Map<String, String> headers(CoreContext exchange) {
        Map<String, String> headers = new HashMap<>(exchange.headers());
        headers.keySet()
                .removeIf(name -> name.startsWith("x-envoy-")
                        || name.equals("x-forwarded-client-cert")
                        || exchange.identity() == null && IDENTITY.contains(name));
        headers.replaceAll((_, value) -> utf8(value));
        return headers;
    }

    private static String utf8(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
