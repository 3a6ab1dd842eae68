package io.weir.node.invitations;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.feature.NodeContext;
import io.weir.node.invitations.decide.Invitation;
import io.weir.node.invitations.decide.InvitedNode;
import io.weir.node.invitations.decide.RotationStep;
import io.weir.node.membership.ClusterTls;
import io.weir.node.membership.NodeIdentity;
import io.weir.node.membership.RevokedNodes;
import io.weir.node.secrets.Vault;
import io.weir.node.support.OnDemandTask;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's revocations, and the files of an invited node, as the log has them. Each member can read the authority's key, so the
 * node signs its next certificate itself. Thread-safe.
 */
final class CertificateKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateKeeper.class);
    private static final Duration AFTER_CHANGE = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(10);

    /** Only on a node of a reusable invitation. */
    private static final Duration LOOK_AT_TOKEN = Duration.ofHours(1);

    private static final Duration RENEW_AFTER = Duration.ofDays(1);
    private static final int MAX_PEERS = 8;

    private final NodeContext node;
    private final InvitationStore store;
    private final OnDemandTask task;
    private final InvitedFiles files;
    private volatile @Nullable Vault vault;
    private volatile String problem = "";

    CertificateKeeper(NodeContext node, InvitationStore store) {
        this.node = node;
        this.store = store;
        files = InvitedFiles.in(node.settings().dataDir());
        task = Periodic.onDemandBlocking(node.system(), "node-certificate", AFTER_CHANGE, () -> {
            update();
            return false;
        });
    }

    /** Call once the node is a member. */
    void start(Vault joined) {
        vault = joined;
        store.onChange(this::wake);
        joined.onChange(record -> {
            if (record.equals(ClusterAuthority.RECORD)) {
                wake();
            }
        });
        node.addWarning(() -> Optional.of(problem).filter(text -> !text.isEmpty()));
        wake();
    }

    /** Does nothing in a cluster without invitations. */
    private void wake() {
        if (hasAuthority()) {
            ClusterTls.find(node.system()).ifPresent(_ -> task.wakeAfter(Duration.ZERO));
        }
    }

    boolean hasAuthority() {
        return record().isPresent();
    }

    /** This node's copy of the record. */
    Optional<byte[]> record() {
        return Optional.ofNullable(vault).flatMap(open -> open.get(ClusterAuthority.RECORD));
    }

    Optional<ClusterAuthority> authority() throws IOException {
        Optional<byte[]> bytes = record();
        return bytes.isEmpty() ? Optional.empty() : Optional.of(ClusterAuthority.decode(bytes.get()));
    }

    /** Never fails: it tries again later. Blocks. */
    synchronized void update() {
        Optional<ClusterTls> tls = ClusterTls.find(node.system());
        if (tls.isEmpty()) {
            return;
        }
        try {
            applyRevocations(tls.get());
            if (node.membership().settings().cluster().invited()) {
                keepFiles(tls.get());
            }
            problem = "";
        } catch (IOException e) {
            String next = "its certificate for cluster traffic cannot be kept up to date: " + e.getMessage();
            if (!next.equals(problem)) {
                LOG.warn("this node reports that {}", next);
            }
            problem = next;
            task.wakeAfter(RETRY);
        } catch (RuntimeException noMajority) {
            LOG.debug("the node's certificate is examined again later", noMajority);
            task.wakeAfter(RETRY);
        }
        // Only now, because the token file may have given an autoscaled node another certificate.
        tls.get()
                .revoked()
                .reason(tls.get().identity().chain().getFirst())
                .map(Enrolment::unusable)
                .ifPresent(node.get(InvitationsModule.Exit.class)::because);
    }

    private void applyRevocations(ClusterTls tls) throws IOException {
        Path dataDir = node.settings().dataDir();
        RevokedNodes all = store.addRevoked(tls.revoked());
        tls.setRevoked(all);
        if (!all.equals(RevokedNodes.read(dataDir))) {
            all.write(dataDir);
        }
    }

    private void keepFiles(ClusterTls tls) throws IOException {
        // A copy that is behind could undo a step of a rotation.
        InvitationStore.Edit edit = store.edit();
        Optional<ClusterAuthority> authority = authority();
        X509Certificate own = tls.identity().chain().getFirst();
        Optional<NodeIdentity> identity = NodeIdentity.of(own);
        if (authority.isEmpty()
                || identity.isEmpty()
                || identity.get().generation()
                        < tls.revoked().generation(identity.get().name())) {
            return;
        }
        Instant now = node.clock().instant();
        files.writeTrust(authority.get().trust());
        if (authority.get().step() != RotationStep.TRUST
                && !ClusterAuthority.signer(authority.get().issuer()).issued(own)) {
            files.writeCredential(authority.get().issueWithKey(identity.get(), now));
            LOG.info("this node has a certificate of the new authority");
        }
        tls.refresh(now);
        files.writePeers(Stream.concat(
                        store.nodes().entrySet().stream()
                                .filter(other ->
                                        !other.getKey().equals(identity.get().name())
                                                && !other.getValue().reusable())
                                .map(other -> new HostPort(
                                        other.getValue().host(),
                                        other.getValue().peerPort())),
                        files.peers().stream())
                .distinct()
                .limit(MAX_PEERS)
                .toList());
        markJoined(edit, identity.get().name());
        if (!identity.get().invitation().isEmpty()) {
            task.wakeAfter(LOOK_AT_TOKEN);
            renew(authority.get(), identity.get(), own, now);
            tls.refresh(now);
        }
    }

    private void markJoined(InvitationStore.Edit edit, String name) {
        Optional<InvitedNode> entry = edit.node(name).filter(own -> !own.joined());
        if (entry.isPresent() && Members.of(node.system()).isServing()) {
            if (entry.get().reusable()) {
                edit.change(InvitationStore.NODES, name, "").commit();
            } else {
                edit.put(name, entry.get().asJoined()).commit();
            }
        }
    }

    /** A node of a reusable invitation keeps a certificate only while it has a token that is open. */
    private void renew(ClusterAuthority authority, NodeIdentity identity, X509Certificate own, Instant now)
            throws IOException {
        NodeSettings.Cluster cluster = node.settings().cluster();
        Optional<Invitation> token = cluster.joinTokenFile().isPresent()
                ? store.invitation(Enrolment.readToken(
                                "weir.cluster.join-token-file",
                                cluster.joinTokenFile().get())
                        .keyHash())
                : Optional.ofNullable(store.invitations().get(identity.invitation()));
        Optional<String> id =
                token.filter(one -> one.reusable() && one.admitsAt(now)).map(Invitation::id);
        boolean due = own.getNotBefore().toInstant().plus(RENEW_AFTER).isBefore(now);
        if (id.isPresent()
                && authority.step() == RotationStep.NONE
                && (due || !id.get().equals(identity.invitation()))) {
            files.writeCredential(
                    authority.issueWithKey(new NodeIdentity(identity.name(), identity.generation(), id.get()), now));
        }
    }
}
