package io.weir.node.invitations;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AuditLog;
import io.weir.node.audit.ClusterAudit;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Release;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.feature.NodeContext;
import io.weir.node.invitations.JoinMessages.Grant;
import io.weir.node.invitations.JoinMessages.Reply;
import io.weir.node.invitations.JoinMessages.Request;
import io.weir.node.invitations.decide.Admission;
import io.weir.node.invitations.decide.Admission.Rejection;
import io.weir.node.invitations.decide.Applicant;
import io.weir.node.invitations.decide.Invitation;
import io.weir.node.invitations.decide.InvitedNode;
import io.weir.node.membership.ClusterTls;
import io.weir.node.membership.NodeIdentity;
import io.weir.node.membership.RevokedNodes;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.JoinHandler;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Daemons;
import io.weir.node.support.Waits;
import io.weir.protocol.admin.ClusterReport;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The side of the member in a join. Its handshake accepts the keys of invitations, and certificates that ask about themselves. Thread-safe. */
final class JoinServer implements JoinHandler {

    private static final Logger LOG = LoggerFactory.getLogger(JoinServer.class);
    private static final int PROBE_MILLIS = 2_000;
    private static final int MAX_SEEDS = 5;
    private static final int THREADS = 8;

    /** Of the rejections of one invitation. A token that has been used must not be able to fill the audit log. */
    private static final int MAX_AUDITED = 20;

    /** Each failure means that another node has joined with the same token. */
    private static final int MAX_ATTEMPTS = 100;

    private final NodeContext node;
    private final InvitationStore store;
    private final CertificateKeeper keeper;

    /** Its tasks wait for closed ports, which must not hold up the node's other work. */
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            THREADS, THREADS, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("weir-join"));

    /** By the key of the invitation. */
    private final Map<String, Integer> rejections = new ConcurrentHashMap<>();

    private volatile @Nullable Built built;

    private record Built(SSLContext of, SSLContext context) {}

    JoinServer(NodeContext node, InvitationStore store, CertificateKeeper keeper) {
        this.node = node;
        this.store = store;
        this.keeper = keeper;
        workers.allowCoreThreadTimeOut(true);
    }

    @Override
    public Optional<SSLContext> context() {
        return ClusterTls.find(node.system()).filter(_ -> keeper.hasAuthority()).flatMap(this::context);
    }

    @SuppressWarnings("ReferenceEquality") // a new instance means a new credential
    private Optional<SSLContext> context(ClusterTls tls) {
        Built known = built;
        SSLContext now = tls.peers();
        try {
            if (known == null || known.of != now) {
                known = new Built(now, TlsContexts.of(tls.keysWithAuthority(), new TrustManager[] {new Clients(tls)}));
                built = known;
            }
            return Optional.of(known.context);
        } catch (GeneralSecurityException | IOException e) {
            LOG.warn("this node cannot admit others: {}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public CompletionStage<byte[]> reply(X509Certificate client, InetAddress from, byte[] request) {
        return CompletableFuture.supplyAsync(
                () -> JoinMessages.write(replyTo(client, from, request)).getBytes(StandardCharsets.UTF_8), workers);
    }

    private Reply replyTo(X509Certificate client, InetAddress from, byte[] bytes) {
        try {
            Request request = JoinMessages.read(new String(bytes, StandardCharsets.UTF_8), Request.class);
            Applicant applicant = request.applicant();
            if (applicant == null) {
                return revoked().reason(client).isPresent()
                        ? new Reply(null, null, revoked().entries(), null)
                        : Reply.FINE;
            }
            String key = keyHash(client);
            if (store.invitation(key).isEmpty()) {
                return deleted();
            }
            PublicKey publicKey = publicKey(applicant);
            requireProof(publicKey, key, request.proof());
            Reply reply = admit(key, applicant, publicKey, request);
            if (reply.rejection() == null ? !request.dryRun() : rejections.merge(key, 1, Integer::sum) <= MAX_AUDITED) {
                audit(Invitation.idOf(key), applicant, from, reply);
            }
            return reply;
        } catch (NotReplicatedException _) {
            return Reply.rejected(
                    "no-majority",
                    node.settings().name()
                            + " cannot reach a majority of its cluster. See `weir status` there, and repeat the command");
        } catch (IOException e) {
            return Reply.rejected("failed", node.settings().name() + " cannot admit this machine: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("a request to join has failed", e);
            return Reply.rejected(
                    "failed",
                    "the request has failed. See the log of " + node.settings().name());
        }
    }

    private static Reply deleted() {
        return Reply.rejected(
                "token-deleted", "the token has been deleted. Run `weir invite` on a member for a new one");
    }

    /** Also checks the other values, which go into the log and into messages. */
    private static PublicKey publicKey(Applicant applicant) throws JoinException {
        boolean complete = Stream.of(
                        applicant.name(),
                        applicant.host(),
                        applicant.publicKey(),
                        applicant.version(),
                        applicant.cluster(),
                        applicant.secretIds(),
                        applicant.role(),
                        applicant.region())
                .allMatch(value -> value != null);
        if (!complete
                || ValueParsers.name(applicant.name()).isEmpty()
                || !NodeAddress.checked(applicant.host()).equals(applicant.host())
                || Stream.of(applicant.port(), applicant.peerPort()).anyMatch(port -> port < 1 || port > 65_535)
                || !(applicant.version() + applicant.role()).matches("[\\w.+-]{1,100}")) {
            throw new JoinException("the request is invalid");
        }
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(applicant.publicKey())));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new JoinException("its key is invalid (expected one on an elliptic curve)", e);
        }
    }

    /** Otherwise whoever finds a used token could repeat the join of its node, and get the cluster secret. */
    private static void requireProof(PublicKey key, String invitation, @Nullable String proof) throws JoinException {
        try {
            Signature signature = Signature.getInstance(JoinMessages.PROOF_ALGORITHM);
            signature.initVerify(key);
            signature.update(invitation.getBytes(StandardCharsets.US_ASCII));
            if (proof != null && signature.verify(Base64.getDecoder().decode(proof))) {
                return;
            }
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            // Reported below.
        }
        throw new JoinException("the request is not signed with the key that it names");
    }

    private Reply admit(String key, Applicant applicant, PublicKey publicKey, Request request) throws IOException {
        String name = applicant.name();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            InvitationStore.Edit edit = store.edit();
            Optional<Invitation> invitation = edit.invitation(Invitation.idOf(key));
            if (invitation.isEmpty()) {
                return deleted();
            }
            Instant now = node.clock().instant();
            Admission admission = new Admission(
                    invitation.get(), edit.node(name), applicant, Sha256.hex(publicKey.getEncoded()), cluster());
            Optional<Rejection> rejection = admission.rejection(now);
            // Data is discarded only when nothing else is in the way.
            if (request.listens()
                    && rejection
                            .map(Rejection::problem)
                            .orElse(Admission.OTHER_CLUSTER)
                            .equals(Admission.OTHER_CLUSTER)) {
                Optional<Rejection> ofData = rejection;
                rejection = closedPort(applicant).or(() -> ofData);
            }
            if (rejection.isPresent() || request.dryRun()) {
                return new Reply(
                        rejection.orElse(null),
                        null,
                        null,
                        node.membership().settings().cluster().address().toString());
            }
            long generation = record(edit, admission, now);
            NodeIdentity identity = new NodeIdentity(
                    name,
                    generation,
                    invitation.get().reusable() ? invitation.get().id() : "");
            Grant grant = grant(admission, identity, publicKey, now);
            if (admission.isRepeated() || edit.commit()) {
                return new Reply(null, grant, null, null);
            }
        }
        throw new JoinException("too many nodes join at once. Repeat the command");
    }

    /** Counts the use, and revokes the certificate of a former node with this name. Returns the generation for the new one. */
    private long record(InvitationStore.Edit edit, Admission admission, Instant now) {
        Applicant applicant = admission.applicant();
        Invitation invitation = admission.invitation();
        long generation = edit.generation(applicant.name(), revoked());
        if (admission.isRepeated()) {
            return generation;
        }
        if (admission.earlier().filter(former -> !former.reusable()).isPresent()) {
            edit.change(InvitationStore.REVOKED, RevokedNodes.ofNode(applicant.name()), Long.toString(++generation));
        }
        if (!invitation.reusable()) {
            edit.put(invitation.afterUse());
        }
        edit.put(
                applicant.name(),
                new InvitedNode(
                        admission.key(),
                        applicant.host(),
                        applicant.peerPort(),
                        invitation.id(),
                        invitation.reusable(),
                        now.toEpochMilli(),
                        false));
        return generation;
    }

    private RevokedNodes revoked() {
        return store.addRevoked(
                ClusterTls.find(node.system()).map(ClusterTls::revoked).orElse(RevokedNodes.NONE));
    }

    private Admission.Cluster cluster() {
        ClusterView view = node.membership().view();
        Map<String, String> running = new HashMap<>();
        for (ClusterView.Node member : view.members()) {
            if (member.reachable()) {
                HostPort address = ValueParsers.hostPort(member.address()).orElseThrow();
                running.put(address.host() + " " + address.port(), member.name());
            }
        }
        Members members = Members.of(node.system());
        Release oldest = Stream.of(Release.values())
                .filter(members::allAtLeast)
                .max(Comparator.naturalOrder())
                .orElse(Release.REQUIRED);
        return new Admission.Cluster(
                ClusterLog.get(node.system()).position().history().cluster(),
                running,
                Waits.await(view.voters()).stream()
                        .map(ClusterReport.Voter::name)
                        .collect(Collectors.toSet()),
                oldest.number(),
                oldest.version(),
                secret().ids(),
                members.hasRegions());
    }

    /** The vault has the authority, so the node has a secret. */
    private ClusterSecret secret() {
        return (ClusterSecret) node.get(Sealer.class);
    }

    private Optional<Rejection> closedPort(Applicant applicant) {
        for (int port : List.of(applicant.port(), applicant.peerPort())) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(applicant.host(), port), PROBE_MILLIS);
            } catch (IOException e) {
                return Optional.of(new Rejection(
                        "closed-port",
                        node.settings().name() + " cannot reach this machine at " + new HostPort(applicant.host(), port)
                                + " (" + e.getMessage() + "). Open the TCP ports " + applicant.port() + " and "
                                + applicant.peerPort() + " in the firewall, or name another address with --address"));
            }
        }
        return Optional.empty();
    }

    private Grant grant(Admission admission, NodeIdentity identity, PublicKey key, Instant now) throws IOException {
        ClusterAuthority authority = keeper.authority().orElseThrow(() -> new JoinException("it lacks the authority"));
        NodeSettings.Cluster own = node.membership().settings().cluster();
        Map<String, String> settings = new HashMap<>();
        if (!admission.invitation().role().equals("auto")) {
            settings.put("weir.node.role", admission.invitation().role());
        }
        // Any core node may come to assign the roles.
        if (!own.promotesInPairs()) {
            settings.put("weir.cluster.cores", Integer.toString(own.cores()));
        }
        if (own.given().contains("weir.cluster.replace-after")) {
            settings.put("weir.cluster.replace-after", Units.duration(own.replaceAfter()));
        }
        List<String> seeds = node.membership().view().members().stream()
                .filter(member -> member.self() || member.core() && member.reachable())
                .sorted(Comparator.comparing(member -> !member.self()))
                .map(ClusterView.Node::address)
                .limit(MAX_SEEDS)
                .toList();
        return new Grant(
                admission.cluster().id(),
                Pem.of(List.of(authority.issue(identity, key, now))),
                authority.trust(),
                secret().text(),
                seeds,
                settings);
    }

    private void audit(String invitation, Applicant applicant, InetAddress from, Reply reply) {
        Rejection rejection = reply.rejection();
        HostPort address = new HostPort(applicant.host(), applicant.port());
        LOG.info(
                "{} at {} {} the invitation {}",
                applicant.name(),
                address,
                rejection == null ? "joins with" : "is rejected (" + rejection.problem() + ") with",
                invitation);
        long revision = node.snapshots().current().revision();
        Waits.await(node.get(ClusterAudit.class)
                .append(new AuditLog.Event(
                        "invitation " + invitation,
                        "",
                        NodeAddress.text(from),
                        "POST",
                        "/join/" + applicant.name(),
                        rejection == null ? 200 : 403,
                        rejection == null ? "" : rejection.problem(),
                        revision,
                        revision,
                        rejection == null
                                ? List.of("node " + applicant.name() + " (" + address + "): admitted")
                                : List.of())));
    }

    private static String keyHash(X509Certificate certificate) {
        return Sha256.hex(certificate.getPublicKey().getEncoded());
    }

    private final class Clients implements X509TrustManager {
        private final ClusterTls tls;

        Clients(ClusterTls tls) {
            this.tls = tls;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (store.invitation(keyHash(chain[0])).isEmpty() && !tls.isOfCluster(List.of(chain))) {
                throw new CertificateException("the key belongs to no invitation and to no node");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this side is a server");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
