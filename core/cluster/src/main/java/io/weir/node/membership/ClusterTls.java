package io.weir.node.membership;

import com.typesafe.config.Config;
import io.weir.config.formation.NodeSettings;
import io.weir.node.membership.ClusterCredential.Texts;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.NodeClock;
import io.weir.node.x509.ExpiryLog;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.CertificateRules;
import io.weir.node.x509.decide.ExpiryLevel;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Mutual TLS 1.3 between nodes. Both ends verify the chain against {@code weir.cluster.tls.trust} and require a name in
 * common with their own certificate, so that a shared CA admits only nodes.
 *
 * <p>A new connection triggers a file reload at most every few seconds. Files that other nodes would reject are reported, and the last valid
 * ones stay in use.
 *
 * <p>Modelled on Pekko's {@code RotatingKeysSSLEngineProvider}, which supports neither EC keys, intermediates, nor a
 * second CA during rotation. A node has one instance, for all its actor systems and its peer port. Thread-safe.
 */
public final class ClusterTls implements SSLEngineProvider {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTls.class);
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private static final String NAME = "weir.cluster.tls.certificate";
    private static final List<String> USED_BY = List.of("cluster traffic");

    private static final Duration RENEWED_UNTIL = Duration.ofDays(27);

    private final NodeSettings.ClusterTls files;
    private final long reloadIntervalNanos;
    private final ExpiryLog expiry;
    private final ExpiryLog trustExpiry;
    private volatile Held held;
    private volatile RevokedNodes revoked = RevokedNodes.NONE;

    /** Whether the node keeps the files itself. */
    private volatile boolean invited;

    /** The node's own names that other nodes have shown, and those that a replacement has added since. */
    private final Set<String> sharedNames = ConcurrentHashMap.newKeySet();

    /** Why a certificate was rejected in the last connection that this node has opened. */
    private volatile Optional<String> peerProblem = Optional.empty();

    /**
     * @param lookedNanos when the files were last compared with it
     * @param rejection why the files are not in use; empty if they are
     */
    private record Held(Texts texts, ClusterCredential credential, long lookedNanos, String rejection) {}

    /**
     * @param lookAgain the minimum interval between the reloads that connections cause
     * @throws UncheckedIOException if the files are unusable
     */
    ClusterTls(NodeSettings.ClusterTls files, Duration lookAgain) {
        this.files = files;
        expiry = new ExpiryLog(LOG, NAME + " (" + files.certificate() + ")");
        trustExpiry = new ExpiryLog(LOG, "of this node's authority in weir.cluster.tls.trust (" + files.trust() + ")");
        reloadIntervalNanos = lookAgain.toNanos();
        try {
            held = load(read());
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        LOG.info("cluster traffic uses TLS, as {}", held.credential.names());
        held.credential
                .problem(NodeClock.SYSTEM.instant())
                .ifPresent(problem -> LOG.error("other nodes reject this one, because {} {}", NAME, problem));
    }

    /** @throws UncheckedIOException if the files are unusable */
    public static ClusterTls of(NodeSettings.ClusterTls files) {
        return new ClusterTls(files, Duration.ZERO);
    }

    /**
     * The instance for these settings, with the revocations that the node has stored. Blocks.
     *
     * @throws UncheckedIOException if the files are unusable
     */
    static Optional<ClusterTls> open(NodeSettings settings, Config pekko) {
        return settings.cluster().tls().map(files -> {
            ClusterTls tls = new ClusterTls(files, pekko.getDuration("pekko.remote.artery.ssl.weir.look-again"));
            tls.invited = settings.cluster().invited();
            try {
                tls.revoked = RevokedNodes.read(settings.dataDir());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return tls;
        });
    }

    /** The node's instance; empty while its cluster traffic is not encrypted. A single node gets one with its first invitation. */
    public static Optional<ClusterTls> find(ActorSystem<?> system) {
        return system.settings().setup().get(Current.class).flatMap(current -> current.tls);
    }

    /** Part of the setup of all actor systems of a node. */
    static final class Current extends Setup {
        volatile Optional<ClusterTls> tls = Optional.empty();
    }

    /** Makes the transport of a member system use the instance. */
    ActorSystemSetup addTo(ActorSystemSetup setup) {
        return setup.withSetup(SSLEngineProviderSetup.create(_ -> this));
    }

    public RevokedNodes revoked() {
        return revoked;
    }

    /** Applies to new connections. */
    public void setRevoked(RevokedNodes all) {
        revoked = all;
    }

    /** What is in use, from the last reload. */
    public Identity identity() {
        ClusterCredential own = held.credential;
        return new Identity(own.chain(), own.authority(), own.authorities(), own.names());
    }

    /**
     * @param chain leaf first
     * @param authority the trusted one that has issued it
     * @param names the leaf's alternative names
     */
    public record Identity(
            List<X509Certificate> chain,
            Optional<X509Certificate> authority,
            List<X509Certificate> trusted,
            Set<String> names) {}

    /** Presents the chain together with its authority, for a machine that knows only the hash of that. */
    public KeyManager[] keysWithAuthority() throws GeneralSecurityException, IOException {
        ClusterCredential own = held.credential;
        return TlsContexts.presenting(
                own.key(),
                Stream.concat(own.chain().stream(), own.authority().stream())
                        .distinct()
                        .toList());
    }

    /** Whether this chain is or was that of a node of the cluster: it may be revoked. */
    public boolean isOfCluster(List<X509Certificate> chain) {
        return held.credential.trust().rejection(chain).isEmpty();
    }

    /** Checks the peer of a finished handshake. A resumed session has not passed the trust manager again. */
    public boolean accepts(SSLSession session) {
        return verify(session).isEmpty();
    }

    /** Logs why the node cannot join. If a certificate is the cause, the usual advice would split the cluster. */
    static void warnOfWait(ActorSystem<?> system, Logger log, String usual) {
        log.warn(find(system)
                .flatMap(ClusterTls::obstacle)
                .map(obstacle -> "this node waits for " + obstacle)
                .orElse(usual));
    }

    /** What the node waits for, if a certificate keeps it from other nodes. Does not block. */
    public Optional<String> obstacle() {
        return held.credential
                .problem(NodeClock.SYSTEM.instant())
                .map(problem -> NAME + " (" + files.certificate() + ") " + problem)
                .or(() -> peerProblem)
                .map(problem -> "a usable certificate: " + problem
                        + (invited
                                ? ". Stop this node, and run `weir join` with a new token of `weir invite`; it keeps its data"
                                : ". Replace the files; a restart is not needed"));
    }

    /** Reloads the files, and returns the certificate and the authority in use. Blocks. */
    public List<UsedCertificate> inUse() {
        Held now = reload();
        List<UsedCertificate> all = new ArrayList<>();
        all.add(UsedCertificate.ofChain(NAME, "file:" + files.certificate(), USED_BY, now.credential.chain())
                .with(now.credential.fault()));
        now.credential
                .authority()
                .ifPresent(own -> all.add(UsedCertificate.ofChain(
                        "weir.cluster.tls.trust", "file:" + files.trust(), USED_BY, List.of(own))));
        return UsedCertificate.withRejection(all, now.rejection);
    }

    /** Reloads the files, and returns all that is wrong with them or with the last connection to another node. Blocks. */
    public CertificateFault fault() {
        return inUse().stream()
                .filter(one -> !one.problem().isEmpty())
                .map(one -> new CertificateFault(
                        one.name() + ": " + one.problem(), one.fault().critical()))
                .reduce(CertificateFault.NONE, CertificateFault::and)
                .and(CertificateFault.warning(peerProblem.orElse("")));
    }

    /** The chain from the last reload, in PEM. */
    public String chainPem() {
        return Pem.of(held.credential.chain());
    }

    /** Why this node would reject a new connection of the node with that {@link #chainPem}. That node reports its expiry itself. */
    public Optional<String> rejection(String chainPem) {
        try {
            List<X509Certificate> chain = ClusterCredential.certificates(chainPem, "certificate");
            return CertificateRules.validityProblem(chain, NodeClock.SYSTEM.instant())
                            .isPresent()
                    ? Optional.empty()
                    : held.credential.trust().rejection(chain);
        } catch (IOException _) {
            return Optional.of("cannot be read");
        }
    }

    /** The context from the last reload. It accepts only cluster nodes. */
    public SSLContext peers() {
        return held.credential.context();
    }

    /** Its alternative names, in lower case. Nodes accept each other if they share one. */
    public static Set<String> names(X509Certificate certificate) {
        return ClusterCredential.names(certificate);
    }

    /** Reads a node's own certificate as a start or a reload would. */
    public static X509Certificate readCertificate(Path file) throws IOException {
        return ClusterCredential.certificates(Texts.text("certificate", file), "certificate")
                .getFirst();
    }

    /** Reloads the files and checks certificate expiry. Blocks; one thread at a time. */
    public void refresh(Instant now) {
        ClusterCredential credential = reload().credential;
        Instant end = ExpiryLevel.end(credential.chain());
        // That of an autoscaled node is short-lived, and is renewed daily.
        boolean renewed = NodeIdentity.of(credential.chain().getFirst())
                        .filter(own -> !own.invitation().isEmpty())
                        .isPresent()
                && now.plus(RENEWED_UNTIL).isBefore(end);
        if (!renewed) {
            expiry.check(end, now);
        }
        credential
                .authority()
                .map(own -> own.getNotAfter().toInstant())
                .filter(end::isAfter)
                .ifPresent(trustEnd -> trustExpiry.check(trustEnd, now));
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
            Optional<String> revocation = revoked.reason((X509Certificate) peer[0]);
            if (revocation.isPresent()) {
                return Option.apply(new SSLException("the peer's certificate " + revocation.get()));
            }
            if (peer[0] instanceof X509Certificate leaf && held.credential.sharesNameWith(leaf)) {
                sharedNames.addAll(ClusterCredential.names(leaf).stream()
                        .filter(held.credential.names()::contains)
                        .toList());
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
        return (System.nanoTime() - now.lookedNanos < reloadIntervalNanos ? now : reload()).credential;
    }

    /** Concurrent callers may reload the same files; the last write wins. */
    private Held reload() {
        Held before = held;
        Held after;
        try {
            after = replacement(before);
        } catch (IOException e) {
            after = new Held(before.texts, before.credential, System.nanoTime(), String.valueOf(e.getMessage()));
            if (!after.rejection.equals(before.rejection)) {
                LOG.warn(
                        "the certificate for cluster traffic cannot be reloaded, the previous one stays in use: {}",
                        after.rejection);
            }
        }
        held = after;
        return after;
    }

    private Held replacement(Held before) throws IOException {
        Texts texts = read();
        if (texts.equals(before.texts)) {
            return new Held(texts, before.credential, System.nanoTime(), "");
        }
        Held after = load(texts);
        Optional<String> objection = before.credential.objection(
                after.credential, neededNames(before.credential), NodeClock.SYSTEM.instant());
        if (objection.isPresent()) {
            throw new IOException("the new certificate " + objection.get());
        }
        if (!sharedNames.isEmpty()) {
            // Connections last long, so other nodes may get a new name without showing it.
            after.credential.names().stream()
                    .filter(name -> !before.credential.names().contains(name))
                    .forEach(sharedNames::add);
            sharedNames.retainAll(after.credential.names());
        }
        LOG.info("the certificate for cluster traffic was reloaded for new connections");
        return after;
    }

    /** A node that has met only rejections may have the wrong names, so it takes any. */
    private Set<String> neededNames(ClusterCredential current) {
        if (!sharedNames.isEmpty()) {
            return Set.copyOf(sharedNames);
        }
        return peerProblem.isPresent() ? Set.of() : current.names();
    }

    private Texts read() throws IOException {
        return Texts.read(files.certificate(), files.key(), files.trust());
    }

    private Held load(Texts texts) throws IOException {
        return new Held(
                texts,
                ClusterCredential.of(texts, problem -> peerProblem = problem, this::revoked),
                System.nanoTime(),
                "");
    }
}
