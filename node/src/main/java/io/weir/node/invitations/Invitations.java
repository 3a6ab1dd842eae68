package io.weir.node.invitations;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.admin.ConfigService;
import io.weir.node.certificates.local.CertFolder;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.feature.NodeContext;
import io.weir.node.invitations.decide.Invitation;
import io.weir.node.invitations.decide.InvitedNode;
import io.weir.node.invitations.decide.RotationStep;
import io.weir.node.membership.ClusterTls;
import io.weir.node.membership.NodeIdentity;
import io.weir.node.membership.RevokedNodes;
import io.weir.node.peers.PeerPort;
import io.weir.node.secrets.Vault;
import io.weir.node.support.Failures;
import io.weir.node.support.Waits;
import io.weir.protocol.admin.InvitationsReport;
import io.weir.protocol.admin.StatusReport.Finding;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Issues and deletes invitations. The first one turns a single node into a cluster that other machines can reach. Thread-safe. */
final class Invitations implements InvitationService {
    private static final Logger LOG = LoggerFactory.getLogger(Invitations.class);
    private static final int MAX_INVITATIONS = 1_000;

    /** A node that has not joined this long after its admission is a problem. */
    private static final Duration JOINING = Duration.ofMinutes(2);

    private static final String MANUAL = " See docs/reference/manual-cluster.md";

    private final NodeContext node;
    private final InvitationStore store;
    private final CertificateKeeper keeper;
    private final AuthorityChanges authorities;

    private interface Work<T> {
        T run() throws IOException;
    }

    Invitations(NodeContext node, InvitationStore store, CertificateKeeper keeper) {
        this.node = node;
        this.store = store;
        this.keeper = keeper;
        authorities = new AuthorityChanges(node, store, keeper);
    }

    private <T> CompletionStage<T> blocking(Work<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        node.blocking().execute(() -> {
            try {
                result.complete(work.run());
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    @Override
    public InvitationsReport list() {
        return new InvitationsReport(
                store.invitations().values().stream()
                        .sorted(Comparator.comparingLong(Invitation::created))
                        .map(this::report)
                        .toList(),
                store.nodes().entrySet().stream()
                        .map(entry -> new InvitationsReport.InvitedNode(
                                entry.getKey(),
                                new HostPort(
                                                entry.getValue().host(),
                                                entry.getValue().peerPort())
                                        .toString(),
                                entry.getValue().invitation(),
                                time(entry.getValue().since()),
                                entry.getValue().joined()))
                        .toList());
    }

    private InvitationsReport.Invitation report(Invitation one) {
        return new InvitationsReport.Invitation(
                one.id(),
                one.state(node.clock().instant()),
                one.role(),
                one.reusable(),
                one.nodes(),
                one.used(),
                time(one.created()),
                time(one.expires()),
                one.by());
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    @Override
    public CompletionStage<InvitationsReport.Issued> invite(Request request) {
        return blocking(() -> issue(request));
    }

    private synchronized InvitationsReport.Issued issue(Request request) throws IOException {
        Optional<String> host = request.address().isPresent()
                ? Optional.of(NodeAddress.checked(request.address().get()))
                : Optional.empty();
        if (store.invitations().size() >= MAX_INVITATIONS) {
            throw new JoinException("there are " + MAX_INVITATIONS + " invitations. Delete some first");
        }
        if (node.membership().settings().isSingle()) {
            openToOthers(request, host);
        }
        InvitationStore.Edit edit = store.edit();
        ClusterAuthority authority = keeper.authority().orElseThrow(this::noAuthority);
        if (authority.step() != RotationStep.NONE) {
            throw AuthorityChanges.rotating();
        }
        String fingerprint = JoinTexts.fingerprint(authority.certificate());
        JoinToken token = JoinToken.create(
                fingerprint,
                Collections.min(authority.names()),
                request.expires(),
                request.nodes() == 0,
                addresses(request, host, fingerprint));
        Invitation invitation = new Invitation(
                token.keyHash(),
                request.role(),
                request.nodes(),
                0,
                node.clock().millis(),
                request.expires().toEpochMilli(),
                request.by(),
                false);
        edit.put(invitation).commit();
        return new InvitationsReport.Issued(
                report(invitation),
                token.text(),
                MachineNeeds.of(node.get(ConfigService.class).live().configuration(), node.settings()));
    }

    private List<HostPort> addresses(Request request, Optional<String> host, String authority) throws JoinException {
        PeerPort peerPort = node.get(PeerPort.class);
        peerPort.open();
        HostPort own = peerPort.addressForJoins()
                .orElseThrow(() -> new JoinException(
                        "this node has no peer port (weir.cluster.peer-port). Its log has the reason"));
        HostPort cluster = node.membership().settings().cluster().address();
        if (request.port().orElse(cluster.port()) != cluster.port()) {
            throw new JoinException("this node has the port " + cluster.port() + " already. Leave out --port");
        }
        if (!ClusterTls.find(node.system())
                .flatMap(tls -> tls.identity().authority())
                .map(JoinTexts::fingerprint)
                .orElse("")
                .equals(authority)) {
            throw new JoinException("this node's certificate is from another authority than the cluster has stored."
                    + " Store the present one with `weir cert adopt DIR`");
        }
        return Stream.of(
                        host.map(name -> new HostPort(name, own.port())).stream(),
                        Stream.of(own),
                        authorities.otherPorts(authority).stream())
                .flatMap(some -> some)
                .distinct()
                .limit(JoinToken.MAX_ADDRESSES)
                .toList();
    }

    private JoinException noAuthority() {
        NodeSettings settings = node.membership().settings();
        if (settings.profile() == NodeSettings.Profile.KUBERNETES) {
            return new JoinException("in Kubernetes, the chart adds nodes. Raise its number of replicas");
        }
        if (settings.cluster().invited()) {
            return new JoinException(
                    "the cluster has lost its authority, or this node cannot decrypt it. `weir cert rotate` makes a new one");
        }
        if (settings.cluster().tls().isPresent()) {
            return new JoinException("the nodes have certificates of your own authority. Store it in the cluster with"
                    + " `weir cert adopt DIR`, or give the new node a certificate and settings yourself." + MANUAL);
        }
        return new JoinException(
                settings.profile() == NodeSettings.Profile.LOCAL
                        ? "this node has weir.cluster.seeds or weir.cluster.port, for a cluster on one machine without TLS."
                                + " If it is alone, start it without them, and repeat the command"
                        : "invitations need TLS between the nodes, and this cluster has none." + MANUAL);
    }

    /** The authority is stored first, so that each state that a crash leaves can go on. */
    private void openToOthers(Request request, Optional<String> host) throws IOException {
        NodeSettings settings = node.membership().settings();
        if (!request.byNodeToken()) {
            throw new JoinException("the first invitation opens this node to the network, so it needs the node's own"
                    + " token. Run `weir invite` on its machine");
        }
        if (settings.cluster().tls().isPresent()
                || node.membership().view().members().size() > 1) {
            throw noAuthority();
        }
        if (settings.cluster().given().contains("weir.profile")) {
            throw new JoinException(
                    "weir.profile is set to local. Start the node without that setting, and repeat the command");
        }
        NodeAddress address = NodeAddress.choose(settings, host, request.port(), NodeAddress::onlyPrivateAddress);
        address.listen().close();
        Instant now = node.clock().instant();
        String issuer = ClusterAuthority.newIssuer(now);
        ClusterAuthority authority = new ClusterAuthority(
                issuer,
                Pem.of(ClusterAuthority.signer(issuer).own().chain()),
                Set.of(CertFolder.EVERY_NODE),
                RotationStep.NONE);
        Waits.await(node.get(Vault.class).put(ClusterAuthority.RECORD, authority.encode()));
        InvitationStore.Edit edit = store.edit();
        long generation = edit.generation(settings.name(), RevokedNodes.read(settings.dataDir()));
        edit.put(
                        settings.name(),
                        new InvitedNode("", address.host(), address.peerPort(), "", false, now.toEpochMilli(), true))
                .commit();

        InvitedFiles files = InvitedFiles.in(settings.dataDir());
        files.writeTrust(authority.trust());
        files.writeCredential(authority.issueWithKey(new NodeIdentity(settings.name(), generation, ""), now));
        files.writeJoined(ClusterLog.get(node.system()).position().history().cluster(), "");
        files.endJoin();
        Map<String, String> layer =
                new HashMap<>(node.get(InvitationsModule.Options.class).sets());
        layer.putAll(address.settings(settings.portOffset()));
        layer.put("weir.node.name", settings.name());
        // Relative paths in the configuration start at that file.
        settings.document()
                .ifPresent(file ->
                        layer.put("weir.node.document", file.toAbsolutePath().toString()));
        files.writeSettings(layer);
        LOG.info("this node opens {} to other nodes. Requests wait for a moment", address.clusterAddress());
        try {
            node.membership()
                    .move(settings.inviting(address.clusterAddress(), address.peerPort() - settings.portOffset()))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            Files.delete(files.layer().file());
            throw new JoinException(
                    "the node goes on alone: " + Failures.unwrap(e).getMessage(), e);
        }
    }

    @Override
    public CompletionStage<Boolean> delete(String id) {
        return blocking(() -> {
            while (true) {
                InvitationStore.Edit edit = store.edit();
                Optional<Invitation> invitation = edit.invitation(id);
                if (invitation.isEmpty()) {
                    return false;
                }
                if (invitation.get().reusable()) {
                    edit.change(InvitationStore.REVOKED, RevokedNodes.ofInvitation(id), "1");
                }
                if (edit.change(InvitationStore.INVITATIONS, id, "").commit()) {
                    return true;
                }
            }
        });
    }

    @Override
    public CompletionStage<Boolean> revoke(String name) {
        Optional<ClusterTls> tls = ClusterTls.find(node.system());
        if (tls.isEmpty() || !keeper.hasAuthority()) {
            return CompletableFuture.completedFuture(false);
        }
        return blocking(() -> {
            while (true) {
                InvitationStore.Edit edit = store.edit();
                boolean runs = node.membership().view().members().stream()
                        .anyMatch(member -> member.name().equals(name) && member.reachable());
                // Autoscaled nodes have no entries, so any name may be one of them.
                if (runs
                        || edit.node(name).isEmpty()
                                && store.invitations().values().stream().noneMatch(Invitation::reusable)) {
                    return false;
                }
                long next = edit.generation(name, tls.get().revoked()) + 1;
                if (edit.change(InvitationStore.REVOKED, RevokedNodes.ofNode(name), Long.toString(next))
                        .change(InvitationStore.NODES, name, "")
                        .commit()) {
                    return true;
                }
            }
        });
    }

    @Override
    public CompletionStage<InvitationsReport.Authority> adopt(String pem) {
        return blocking(() -> authorities.adopt(pem));
    }

    @Override
    public CompletionStage<InvitationsReport.Authority> rotate(Optional<String> pem) {
        return blocking(() -> authorities.rotate(pem));
    }

    @Override
    public CompletionStage<InvitationsReport.Authority> advance() {
        return blocking(authorities::advance);
    }

    @Override
    public boolean promotesInPairs() {
        return node.membership().settings().cluster().promotesInPairs();
    }

    @Override
    public List<Finding> findings() {
        if (!keeper.hasAuthority()) {
            return List.of();
        }
        Instant now = node.clock().instant();
        List<Finding> findings = new ArrayList<>();
        try {
            keeper.authority()
                    .filter(authority -> authority.step() != RotationStep.NONE)
                    .ifPresent(_ -> findings.add(warning(
                            "certificate",
                            "weir.cluster.tls.trust",
                            "is being replaced, and no node can be invited until `weir cert rotate` has finished")));
        } catch (IOException e) {
            findings.add(warning("certificate", "weir.cluster.tls.trust", String.valueOf(e.getMessage())));
        }
        for (Invitation one : store.invitations().values()) {
            if (one.needsSuccessorAt(now)) {
                findings.add(warning(
                        "certificate",
                        "invitation " + one.id(),
                        (one.admitsAt(now) ? "ends at " : "has ended at ") + time(one.expires())
                                + ", and the certificates of its nodes 30 days later. Give them a new token of"
                                + " `weir invite --reusable`, and then delete this invitation"));
            }
        }
        List<String> others = store.nodes().entrySet().stream()
                .filter(entry -> entry.getValue().joined()
                        && !entry.getKey().equals(node.settings().name()))
                .map(Map.Entry::getKey)
                .toList();
        // Nodes that stop in order leave no other trace.
        if (!others.isEmpty() && node.membership().view().members().size() == 1 && promotesInPairs()) {
            findings.add(warning(
                    "node",
                    node.settings().name(),
                    "is the only member: start " + String.join(", ", others)
                            + ", or run `weir delete node NAME` for each that is gone for good"));
        }
        joining(true)
                .forEach(entry -> findings.add(warning(
                        "node",
                        entry.getKey(),
                        "was admitted at " + time(entry.getValue().since()) + ", but has not joined: see its log on "
                                + entry.getValue().host() + ", or run `weir delete node " + entry.getKey() + "`")));
        return findings;
    }

    @Override
    public List<String> notes() {
        return joining(false)
                .map(entry -> entry.getKey() + " at " + entry.getValue().host() + " is joining.")
                .toList();
    }

    private Stream<Map.Entry<String, InvitedNode>> joining(boolean late) {
        long limit = node.clock().millis() - JOINING.toMillis();
        return store.nodes().entrySet().stream()
                .filter(entry -> !entry.getValue().joined() && (entry.getValue().since() < limit) == late);
    }

    private static Finding warning(String kind, String name, String text) {
        return new Finding(Finding.WARNING, kind, name, text, "", "");
    }
}
