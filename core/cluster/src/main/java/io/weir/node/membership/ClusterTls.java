package io.weir.node.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.NodeSettings;
import io.weir.node.membership.ClusterCredential.Texts;
import io.weir.node.x509.ExpiryLog;
import io.weir.node.x509.decide.ExpiryLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Mutual TLS 1.3 between nodes. Both ends verify the chain against {@code weir.cluster.tls.trust} and require a name in
 * common with their own certificate, so that a shared CA admits only nodes.
 *
 * <p>A new connection triggers a file reload at most every few seconds. Unusable files are reported and the last valid
 * ones stay in use.
 *
 * <p>Modelled on Pekko's {@code RotatingKeysSSLEngineProvider}, which supports neither EC keys, intermediates, nor a
 * second CA during rotation. Instantiated by Artery by class name. Thread-safe.
 */
public final class ClusterTls implements SSLEngineProvider {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTls.class);
    private static final String SECTION = "pekko.remote.artery.ssl.weir";
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private final Path certificate;
    private final Path key;
    private final Path trust;
    private final long reloadIntervalNanos;

    private final ExpiryLog expiry;
    private final ExpiryLog trustExpiry;

    private volatile Held held;

    /** @param lookedNanos when the files were last compared with it */
    private record Held(Texts texts, ClusterCredential credential, long lookedNanos) {}

    /** Called by Artery. */
    public ClusterTls(ActorSystem system) {
        this(system.settings().config().getConfig(SECTION));
    }

    private ClusterTls(Config config) {
        certificate = Path.of(config.getString("certificate"));
        key = Path.of(config.getString("key"));
        trust = Path.of(config.getString("trust"));
        expiry = new ExpiryLog(LOG, "weir.cluster.tls.certificate (" + certificate + ")");
        trustExpiry = new ExpiryLog(LOG, "of this node's authority in weir.cluster.tls.trust (" + trust + ")");
        reloadIntervalNanos = config.getDuration("look-again").toNanos();
        try {
            held = load(Texts.read(certificate, key, trust));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static Map<String, Object> own(NodeSettings.ClusterTls settings, Duration lookAgain) {
        Map<String, Object> own = new LinkedHashMap<>();
        own.put("certificate", settings.certificate().toString());
        own.put("key", settings.key().toString());
        own.put("trust", settings.trust().toString());
        own.put("look-again", lookAgain);
        return own;
    }

    /**
     * The settings that enable TLS in Artery.
     *
     * @param lookAgain the minimum interval between reloads
     * @throws UncheckedIOException if the files are unusable, to fail before the actor system starts
     */
    static Config config(NodeSettings.ClusterTls settings, Duration lookAgain) {
        Map<String, Object> own = own(settings, lookAgain);
        ClusterTls checked = new ClusterTls(ConfigFactory.parseMap(own));
        LOG.info("cluster traffic uses TLS, as {}", checked.held.credential.names());
        return ConfigFactory.parseMap(
                Map.of(
                        "pekko.remote.artery.transport",
                        "tls-tcp",
                        "pekko.remote.artery.ssl.ssl-engine-provider",
                        ClusterTls.class.getName(),
                        SECTION,
                        own),
                "weir cluster TLS");
    }

    /**
     * Creates an instance for connections outside Artery.
     *
     * @throws UncheckedIOException if the files are unusable
     */
    public static ClusterTls of(NodeSettings.ClusterTls settings) {
        return new ClusterTls(ConfigFactory.parseMap(own(settings, Duration.ZERO)));
    }

    /** The context from the last reload. It accepts only cluster nodes. */
    public SSLContext peers() {
        return held.credential.context();
    }

    /** Reads a node's own certificate as a start or a reload would. */
    public static X509Certificate readCertificate(Path file) throws IOException {
        return ClusterCredential.certificates(Texts.text("certificate", file), "certificate")
                .get(0);
    }

    /** Reloads the files and checks certificate expiry. Blocks; one thread at a time. */
    public void refresh(Instant now) {
        ClusterCredential credential = current();
        Instant end = ExpiryLevel.end(credential.chain());
        expiry.check(end, now);
        if (credential.trustEnd().isBefore(end)) {
            trustExpiry.check(credential.trustEnd(), now);
        }
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        SSLEngine engine = engine(hostname, port);
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        return engine;
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        SSLEngine engine = engine(hostname, port);
        engine.setUseClientMode(true);
        return engine;
    }

    private SSLEngine engine(String hostname, int port) {
        SSLEngine engine = current().context().createSSLEngine(hostname, port);
        engine.setEnabledProtocols(PROTOCOLS);
        return engine;
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return verify(session);
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return verify(session);
    }

    private Option<Throwable> verify(SSLSession session) {
        try {
            Certificate[] peer = session.getPeerCertificates();
            if (peer[0] instanceof X509Certificate leaf && held.credential.sharesNameWith(leaf)) {
                return Option.empty();
            }
            return Option.apply(new SSLException("the peer's certificate shares no name with this node's: "
                    + ((X509Certificate) peer[0]).getSubjectX500Principal()));
        } catch (SSLPeerUnverifiedException e) {
            return Option.apply(e);
        }
    }

    private ClusterCredential current() {
        Held now = held;
        if (System.nanoTime() - now.lookedNanos < reloadIntervalNanos) {
            return now.credential;
        }
        // Concurrent connections may reload the same files; the last write wins.
        held = reload(now);
        return held.credential;
    }

    private Held reload(Held before) {
        Held unchanged = new Held(before.texts, before.credential, System.nanoTime());
        try {
            Texts texts = Texts.read(certificate, key, trust);
            if (texts.equals(before.texts)) {
                return unchanged;
            }
            Held after = load(texts);
            LOG.info("the certificate for cluster traffic was reloaded for new connections");
            return after;
        } catch (IOException e) {
            LOG.warn(
                    "the certificate for cluster traffic cannot be reloaded, the previous one stays in use: {}",
                    e.getMessage());
            return unchanged;
        }
    }

    private static Held load(Texts texts) throws IOException {
        return new Held(texts, ClusterCredential.of(texts), System.nanoTime());
    }
}
