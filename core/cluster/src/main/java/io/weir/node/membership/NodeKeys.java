package io.weir.node.membership;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the node's certificate, and notices a node that will reject it. The alert of that node comes only after the handshake, but
 * its request for a certificate lists the authorities that it trusts (RFC 8446 §4.2.4). Thread-safe.
 */
final class NodeKeys extends X509ExtendedKeyManager {
    private final X509ExtendedKeyManager keys;
    private final List<X509Certificate> chain;
    private final Consumer<Optional<String>> onServer;

    private NodeKeys(X509ExtendedKeyManager keys, List<X509Certificate> chain, Consumer<Optional<String>> onServer) {
        this.keys = keys;
        this.chain = chain;
        this.onServer = onServer;
    }

    /** @param onServer see {@link NamesakesTrust#of}, which calls it earlier in the handshake */
    static KeyManager[] of(KeyManager[] managers, List<X509Certificate> chain, Consumer<Optional<String>> onServer) {
        return new KeyManager[] {new NodeKeys((X509ExtendedKeyManager) managers[0], chain, onServer)};
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal @Nullable [] issuers, SSLEngine engine) {
        if (issuers != null && issuers.length > 0 && Arrays.stream(issuers).noneMatch(this::isInChain)) {
            onServer.accept(Optional.of("weir.cluster.tls.trust of another node lacks this node's authority "
                    + chain.getLast().getIssuerX500Principal()));
        }
        return keys.chooseEngineClientAlias(types, issuers, engine);
    }

    private boolean isInChain(Principal authority) {
        return chain.stream()
                .anyMatch(one -> authority.equals(one.getIssuerX500Principal())
                        || authority.equals(one.getSubjectX500Principal()));
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        return keys.chooseEngineServerAlias(type, issuers, engine);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return keys.chooseClientAlias(types, issuers, socket);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return keys.chooseServerAlias(type, issuers, socket);
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return keys.getClientAliases(type, issuers);
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return keys.getServerAliases(type, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return keys.getCertificateChain(alias);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keys.getPrivateKey(alias);
    }
}
