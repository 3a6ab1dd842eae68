package io.weir.node.certificates;

import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.state.Certificates.CertificateMaterial;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Pending ACME challenges, served by every node because the CA may reach any of them. A challenge expires after an hour
 * unless closed. Thread-safe, never blocks; reads take no lock.
 */
public interface AcmeChallenges {
    /**
     * RFC 8555 §8.3. Completes when the nodes serve the key authorization at {@code /.well-known/acme-challenge/TOKEN};
     * only then may validation be requested. Try it even if the result is short of {@link WriteQuorum#EVERY_NODE}.
     *
     * @throws IllegalStateException if the node has no cluster secret
     */
    CompletionStage<WriteQuorum> openHttp(String token, String keyAuthorization);

    /**
     * RFC 8737. Completes when the nodes present the self-signed acmeIdentifier certificate in handshakes for {@code
     * host} with ALPN {@code acme-tls/1}.
     *
     * @param host lower case
     * @throws IllegalStateException if the node has no cluster secret
     */
    CompletionStage<WriteQuorum> openTls(String host, String certificatePem, String keyPem);

    CompletionStage<WriteQuorum> closeHttp(String token);

    CompletionStage<WriteQuorum> closeTls(String host);

    /** See {@link io.weir.node.state.Certificates#httpChallenge}. */
    @Nullable
    String http(String token);

    /** See {@link io.weir.node.state.Certificates#tlsChallenge}. */
    @Nullable
    CertificateMaterial tls(String host);
}
