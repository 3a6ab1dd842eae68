package io.weir.node.certificates;

import io.weir.config.formation.NodeSettings;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.LocalSecrets;
import io.weir.node.secrets.Sealer;
import io.weir.node.secrets.Vault;
import io.weir.node.state.TicketKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Wires the node's secrets and certificates.
 *
 * @param secrets those local to this machine
 * @param sealing encrypts with the cluster secret, if there is one
 * @param vault the cluster's secret store
 * @param kept the certificates in the vault
 */
public record CertificateWiring(
        LocalSecrets secrets,
        Sealer sealing,
        Vault vault,
        ClusterCertificateStore kept,
        AcmeChallenges challenges,
        NodeCertificates certificates,
        TicketKeys tickets) {
    /** Call once the node is a member. */
    public static CertificateWiring start(NodeSettings settings, Sealer sealing, ActorSystem<?> system) {
        InstantSource clock = InstantSource.system();
        LocalSecrets secrets = new LocalSecrets(documentFolder(settings), System.getenv());
        Vault vault = ClusterVault.start(system, sealing);
        ClusterCertificateStore kept = new ClusterCertificateStore(vault, clock);
        AcmeChallenges challenges = ClusterChallenges.start(system, sealing, clock);
        NodeCertificates certificates = NodeCertificates.start(secrets, kept, challenges, clock);
        system.getWhenTerminated().whenComplete((done, error) -> certificates.close());
        TicketKeys tickets = ClusterTicketKeys.start(system, sealing, clock);
        return new CertificateWiring(secrets, sealing, vault, kept, challenges, certificates, tickets);
    }

    /** @throws IOException when the cluster's secret cannot be read */
    public static Sealer sealing(NodeSettings settings) throws IOException {
        Optional<Path> file = settings.cluster().secretFile();
        return file.isPresent() ? ClusterSecret.inFile(file.get()) : Sealer.UNAVAILABLE;
    }

    /** The base directory for relative paths in the configuration. */
    public static Path documentFolder(NodeSettings settings) {
        Path parent = settings.document()
                .map(Path::toAbsolutePath)
                .map(Path::getParent)
                .orElse(null);
        return parent == null ? settings.dataDir().toAbsolutePath() : parent;
    }
}
