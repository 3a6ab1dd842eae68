package io.weir.node.hosts;

import io.weir.config.parse.ServerUrls;
import io.weir.node.x509.decide.CertificateHosts;
import io.weir.protocol.http.value.IpAddress;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Lets the JDK's HTTP client call hosts that DNS allows and that {@link URI} does not, such as {@code list_mirror} of Compose. The
 * request goes to the host's address and has the name in {@code Host}, for which the launcher sets {@code
 * jdk.httpclient.allowRestrictedHeaders}. The name is verified as any other. It is not sent as SNI, which does not allow it.
 */
public final class IrregularHosts {
    private IrregularHosts() {}

    /** Finds the address of a name. Blocks. */
    public interface Resolver {
        Resolver SYSTEM = InetAddress::getByName;

        InetAddress address(String name) throws UnknownHostException;
    }

    /** The URL's host if it is irregular; otherwise empty. */
    public static String nameIn(URI url) {
        return url.getHost() == null ? ServerUrls.host(url) : "";
    }

    /** Directs a request to a URL with an irregular host. Blocks. Its client needs {@link #verifying}. */
    public static HttpRequest.Builder direct(HttpRequest.Builder request, URI url, Resolver resolver)
            throws UnknownHostException {
        String address = resolver.address(ServerUrls.host(url)).getHostAddress();
        int port = ServerUrls.port(url);
        return request.uri(URI.create(url.getScheme() + "://"
                        + (address.contains(":") ? "[" + address + "]" : address)
                        + (port < 0 ? "" : ":" + port)
                        + url.getRawPath()
                        + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery())))
                .header("Host", url.getRawAuthority())
                // With HTTP/2, the client would also send the address as the authority.
                .version(HttpClient.Version.HTTP_1_1);
    }

    /** A server that is called by its address must have a certificate for {@code name}. {@code chains} judges all else. */
    public static TrustManager[] verifying(String name, TrustManager[] chains) {
        return new TrustManager[] {
            new NameTrust(name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""), (X509ExtendedTrustManager) chains[0])
        };
    }

    private static final class NameTrust extends X509ExtendedTrustManager {
        private final String name;
        private final X509ExtendedTrustManager chains;

        NameTrust(String name, X509ExtendedTrustManager chains) {
            this.name = name;
            this.chains = chains;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            if (IpAddress.parse(IpAddress.withoutBrackets(engine.getPeerHost())) == null) {
                chains.checkServerTrusted(chain, type, engine);
            } else {
                checkServerTrusted(chain, type);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            chains.checkServerTrusted(chain, type);
            if (!CertificateHosts.of(chain[0]).covers(name)) {
                throw new CertificateException("No subject alternative DNS name matching " + name + " found.");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("not a server");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }
    }
}
