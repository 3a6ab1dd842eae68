package io.weir.node.membership;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.support.NodeClock;
import io.weir.node.x509.decide.CertificateRules;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Trusts a peer if the delegate does, and the peer shares a name with this node and is not revoked. Thread-safe. */
final class NamesakesTrust extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(NamesakesTrust.class);

    private final X509ExtendedTrustManager chains;
    private final Set<String> names;
    private final Consumer<Optional<String>> onServer;

    private final Supplier<RevokedNodes> revoked;

    /** Each status asks about the chains of all nodes, and their signatures take milliseconds. */
    private final Cache<List<X509Certificate>, Boolean> accepted =
            Caffeine.newBuilder().maximumSize(1_000).executor(Runnable::run).build();

    private NamesakesTrust(
            X509ExtendedTrustManager chains,
            Set<String> names,
            Consumer<Optional<String>> onServer,
            Supplier<RevokedNodes> revoked) {
        this.revoked = revoked;
        this.onServer = onServer;
        this.chains = chains;
        this.names = names;
    }

    /** @param onServer for each node that this one connects to, gets why its certificate is rejected, or nothing */
    static NamesakesTrust of(
            TrustManager[] managers,
            Set<String> names,
            Consumer<Optional<String>> onServer,
            Supplier<RevokedNodes> revoked) {
        for (TrustManager manager : managers) {
            if (manager instanceof X509ExtendedTrustManager chains) {
                return new NamesakesTrust(chains, names, onServer, revoked);
            }
        }
        throw new IllegalStateException("no X.509 trust manager is available");
    }

    /** One of the checks of {@link #chains}. */
    private interface Check {
        void run() throws CertificateException;
    }

    private void check(X509Certificate[] chain, Check chains) throws CertificateException {
        try {
            chains.run();
            requireName(chain);
            Optional<String> revocation = revoked.get().reason(chain[0]);
            if (revocation.isPresent()) {
                throw new CertificateException("it " + revocation.get());
            }
        } catch (CertificateException e) {
            LOG.warn(
                    "connection between nodes rejected: the peer's certificate {} (names: {}) {}",
                    chain[0].getSubjectX500Principal(),
                    String.join(", ", new TreeSet<>(ClusterCredential.names(chain[0]))),
                    reason(e));
            throw e;
        }
    }

    /** Why a handshake would reject this chain, apart from a revocation. Logs nothing. */
    Optional<String> rejection(List<X509Certificate> chain) {
        if (Collections.disjoint(names, ClusterCredential.names(chain.getFirst()))) {
            return Optional.of("lacks a shared subject alternative name");
        }
        try {
            if (accepted.getIfPresent(chain) == null
                    || !areValid(chain)
                    || !areValid(List.of(chains.getAcceptedIssuers()))) {
                chains.checkClientTrusted(
                        chain.toArray(X509Certificate[]::new),
                        chain.getFirst().getPublicKey().getAlgorithm());
                accepted.put(chain, true);
            }
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(reason(e));
        }
    }

    private static boolean areValid(List<X509Certificate> certificates) {
        Instant now = NodeClock.SYSTEM.instant();
        return certificates.stream()
                .allMatch(one -> one.getNotAfter().toInstant().isAfter(now));
    }

    private static String reason(CertificateException e) {
        return e.getCause() instanceof CertPathBuilderException
                ? "is not signed by an unexpired authority of weir.cluster.tls.trust"
                : "cannot be used: " + e.getMessage();
    }

    private void requireName(X509Certificate[] chain) throws CertificateException {
        if (Collections.disjoint(names, ClusterCredential.names(chain[0]))) {
            throw new CertificateException("the peer's certificate shares no name with this node's, which has "
                    + String.join(", ", new TreeSet<>(names)));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain, () -> chains.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain, () -> chains.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain, () -> chains.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            check(chain, () -> chains.checkServerTrusted(chain, type, engine));
            onServer.accept(Optional.empty());
        } catch (CertificateException e) {
            String problem = CertificateRules.validityProblem(List.of(chain), NodeClock.SYSTEM.instant())
                    .orElse(reason(e));
            onServer.accept(
                    Optional.of("the certificate of the node " + chain[0].getSubjectX500Principal() + " " + problem));
            throw e;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, () -> chains.checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, () -> chains.checkServerTrusted(chain, type));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }
}
