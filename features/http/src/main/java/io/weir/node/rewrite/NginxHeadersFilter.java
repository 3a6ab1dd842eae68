package io.weir.node.rewrite;

import io.weir.policy.api.ClientTls;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.UpstreamRequest;
import io.weir.policy.api.support.RequestUrl;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.text.Pem;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Replaces the client's copies of the headers that ingress-nginx sets in each location of its template. */
public final class NginxHeadersFilter implements Filter {
    static final HeaderName[] REMOVED = Stream.of(
                    "x-real-ip",
                    "x-scheme",
                    "x-forwarded-scheme",
                    "x-original-forwarded-for",
                    "x-original-forwarded-host",
                    "proxy",
                    "ssl-client-verify",
                    "ssl-client-subject-dn",
                    "ssl-client-issuer-dn",
                    "ssl-client-cert")
            .map(HeaderName::loose)
            .toArray(HeaderName[]::new);

    private static final HeaderName FORWARDED_FOR = HeaderName.of("x-forwarded-for");
    private static final HeaderName FORWARDED_PORT = HeaderName.of("x-forwarded-port");
    private static final byte[] HTTP = Octets.ascii("X-Scheme: http\r\nX-Forwarded-Scheme: http\r\n");
    private static final byte[] HTTPS = Octets.ascii("X-Scheme: https\r\nX-Forwarded-Scheme: https\r\n");
    private static final byte[] HTTP_PORT = Octets.ascii("X-Forwarded-Port: 80\r\n");
    private static final byte[] HTTPS_PORT = Octets.ascii("X-Forwarded-Port: 443\r\n");
    private static final byte[] NO_CERTIFICATE = Octets.ascii("ssl-client-verify: NONE\r\n");

    /** The names that OpenSSL has for attributes which Java would write as numbers. */
    private static final Map<String, String> ATTRIBUTES = Map.of(
            "1.2.840.113549.1.9.1",
            "emailAddress",
            "2.5.4.5",
            "serialNumber",
            "2.5.4.4",
            "SN",
            "2.5.4.42",
            "GN",
            "2.5.4.12",
            "title");

    private final NginxHeadersPolicy.ClientCertificate certificate;

    public NginxHeadersFilter(NginxHeadersPolicy policy) {
        certificate = policy.clientCertificate();
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        UpstreamRequest request = exchange.request();
        for (HeaderName name : REMOVED) {
            request.removeClientHeader(name);
        }
        request.reserveHeaders(REMOVED);
        // Both are present only if a trusted proxy has sent them.
        String chain = request.header(FORWARDED_FOR);
        if (request.header(FORWARDED_PORT) == null) {
            request.addLines(exchange.isSecure() ? HTTPS_PORT : HTTP_PORT);
        }
        request.addLines(exchange.isSecure() ? HTTPS : HTTP);
        request.addLines(line("X-Real-IP", IpAddress.text(exchange.head().clientAddress())));
        if (chain != null) {
            request.addLines(line("X-Original-Forwarded-For", chain));
        }
        if (certificate != NginxHeadersPolicy.ClientCertificate.NONE) {
            addCertificate(exchange.tls(), request);
        }
        return Outcome.CONTINUE;
    }

    private void addCertificate(@Nullable ClientTls tls, UpstreamRequest request) {
        if (tls == null || tls.clientChain().isEmpty()) {
            request.addLines(NO_CERTIFICATE);
            return;
        }
        X509Certificate own = tls.clientChain().getFirst();
        request.addLines(line("ssl-client-verify", "SUCCESS"));
        request.addLines(line("ssl-client-subject-dn", name(own.getSubjectX500Principal())));
        request.addLines(line("ssl-client-issuer-dn", name(own.getIssuerX500Principal())));
        if (certificate == NginxHeadersPolicy.ClientCertificate.PEM) {
            request.addLines(line("ssl-client-cert", RequestUrl.escaped(Pem.of(List.of(own)))));
        }
    }

    /** RFC 2253, with all bytes but printable ASCII as {@code \\HH}. */
    private static String name(X500Principal principal) {
        StringBuilder text = new StringBuilder();
        for (byte b : principal.getName(X500Principal.RFC2253, ATTRIBUTES).getBytes(StandardCharsets.UTF_8)) {
            if (b >= ' ' && b < 0x7f) {
                text.append((char) b);
            } else {
                text.append('\\').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return text.toString();
    }

    private static byte[] line(String name, String value) {
        return (name + ": " + value + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    }
}
