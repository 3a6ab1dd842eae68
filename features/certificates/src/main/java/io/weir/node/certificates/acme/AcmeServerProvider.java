package io.weir.node.certificates.acme;

import io.weir.config.model.SecretRef;
import io.weir.node.certificates.PemText;
import io.weir.node.certificates.UnusableCertificateException;
import io.weir.node.hosts.IrregularHosts;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.shredzone.acme4j.connector.HttpConnector;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.provider.AbstractAcmeProvider;

/** An acme4j provider for any ACME server whose certificate verifies against {@code trust}. */
final class AcmeServerProvider extends AbstractAcmeProvider {
    private final HttpClient client;
    private final IrregularHosts.Resolver resolver;

    private AcmeServerProvider(HttpClient client, IrregularHosts.Resolver resolver) {
        this.resolver = resolver;
        this.client = client;
    }

    /**
     * @param patience timeout per request
     * @throws OrderFailure if {@code trust} cannot be read
     */
    static AcmeServerProvider trusting(
            URI directory,
            Optional<SecretRef> trust,
            Secrets secrets,
            Duration patience,
            IrregularHosts.Resolver resolver)
            throws OrderFailure {
        HttpClient.Builder builder =
                HttpClient.newBuilder().connectTimeout(patience).followRedirects(HttpClient.Redirect.NORMAL);
        String irregular = IrregularHosts.nameIn(directory);
        if (trust.isPresent() || !irregular.isEmpty()) {
            builder.sslContext(context(trust, irregular, secrets));
        }
        return new AcmeServerProvider(new BoundedHttpClient(builder.build(), patience), resolver);
    }

    private static SSLContext context(Optional<SecretRef> trust, String irregularHost, Secrets secrets)
            throws OrderFailure {
        try {
            List<X509Certificate> anchors = List.of();
            if (trust.isPresent()) {
                String text = Pem.text(secrets.read(trust.get()));
                anchors = PemText.read(text, trust.get().toString()).certificates();
                if (anchors.isEmpty()) {
                    throw new OrderFailure(trust.get() + " has no certificate in PEM");
                }
            }
            TrustManager[] chains = TlsContexts.trustingOrSystem(anchors);
            return TlsContexts.of(
                    null, irregularHost.isEmpty() ? chains : IrregularHosts.verifying(irregularHost, chains));
        } catch (UnusableCertificateException e) {
            throw new OrderFailure(e.reason());
        } catch (IOException e) {
            throw new OrderFailure("trust: " + e.getMessage());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java cannot verify certificates", e);
        }
    }

    @Override
    public HttpClient createHttpClient(NetworkSettings settings) {
        return client;
    }

    @Override
    protected HttpConnector createHttpConnector(NetworkSettings settings, HttpClient httpClient) {
        return new HttpConnector(settings, httpClient) {
            @Override
            public HttpRequest.Builder createRequestBuilder(URL url) {
                URI target = URI.create(url.toString());
                if (IrregularHosts.nameIn(target).isEmpty()) {
                    return super.createRequestBuilder(url);
                }
                HttpRequest.Builder request = HttpRequest.newBuilder()
                        .header("User-Agent", defaultUserAgent())
                        .timeout(settings.getTimeout());
                try {
                    return IrregularHosts.direct(request, target, resolver);
                } catch (UnknownHostException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    @Override
    public boolean accepts(URI server) {
        return true;
    }

    @Override
    public URL resolve(URI server) {
        try {
            return server.toURL();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
