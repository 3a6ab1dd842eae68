package io.weir.node.invitations;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.certificates.local.CertFolder;
import io.weir.node.feature.NodeContext;
import io.weir.node.invitations.decide.RotationStep;
import io.weir.node.membership.ClusterTls;
import io.weir.node.membership.NodeIdentity;
import io.weir.node.peers.PeerPort;
import io.weir.node.secrets.Sealer;
import io.weir.node.secrets.Vault;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Waits;
import io.weir.protocol.admin.ClusterReport;
import io.weir.protocol.admin.InvitationsReport.Authority;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code weir cert adopt} and {@code weir cert rotate}. A rotation goes on only when its client asks, so it needs no timer, and any node
 * can continue it. Thread-safe; blocks.
 */
final class AuthorityChanges {
    private static final NodeCalls.Topic<Boolean, Facts> FACTS =
            new NodeCalls.Topic<>("node-authority", Boolean.class, Facts.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(7);

    private final NodeContext node;
    private final InvitationStore store;
    private final CertificateKeeper keeper;

    /**
     * What a node uses now. Authorities are named by their fingerprints.
     *
     * @param invited whether it keeps its files itself
     * @param peerHost empty if it admits no machines
     */
    record Facts(
            Set<String> trusted, String issuer, Set<String> names, boolean invited, String peerHost, int peerPort) {}

    AuthorityChanges(NodeContext node, InvitationStore store, CertificateKeeper keeper) {
        this.node = node;
        this.store = store;
        this.keeper = keeper;
        node.calls().serve(FACTS, updates -> CompletableFuture.supplyAsync(() -> facts(updates), node.blocking()));
    }

    private Facts facts(boolean updates) {
        ClusterTls tls = ClusterTls.find(node.system()).orElseThrow();
        if (updates) {
            keeper.update();
            tls.refresh(node.clock().instant());
        }
        ClusterTls.Identity own = tls.identity();
        Optional<HostPort> peer = node.get(PeerPort.class).addressForJoins();
        return new Facts(
                own.trusted().stream().map(JoinTexts::fingerprint).collect(Collectors.toSet()),
                own.authority().map(JoinTexts::fingerprint).orElse(""),
                own.names(),
                node.membership().settings().cluster().invited(),
                peer.map(HostPort::host).orElse(""),
                peer.map(HostPort::port).orElse(0));
    }

    /** The peer ports of the other core nodes that have a certificate of this authority. */
    List<HostPort> otherPorts(String authority) {
        NodeCalls calls = node.calls();
        List<String> others = calls.cores().stream()
                .filter(core -> !core.equals(calls.self()))
                .toList();
        return Waits.await(calls.gather(others, core -> calls.call(core, FACTS, false, Duration.ofSeconds(1))))
                .byNode()
                .values()
                .stream()
                .filter(facts -> facts.issuer.equals(authority) && !facts.peerHost.isEmpty())
                .map(facts -> new HostPort(facts.peerHost, facts.peerPort))
                .toList();
    }

    /** Stores the authority that has signed the certificates of all nodes. */
    Authority adopt(String issuer) throws IOException {
        ClusterTls tls = requireCluster();
        Optional<byte[]> before = agreed();
        X509Certificate certificate = ClusterAuthority.signer(issuer).own().leaf();
        if (before.isPresent() && ClusterAuthority.decode(before.get()).step() != RotationStep.NONE) {
            throw rotating();
        }
        Survey all = survey();
        List<String> lacking = all.waitsFor(RotationStep.NONE, certificate);
        if (!lacking.isEmpty()) {
            throw new JoinException("all members and voters must run, with certificates of this authority: "
                    + String.join("; ", lacking)
                    + (all.missing.isEmpty()
                            ? ". To change to another authority, run `weir cert rotate`"
                            : ". Start those that do not reply"));
        }
        return store(before, issuer, tls.identity().trusted(), all, RotationStep.NONE);
    }

    /**
     * Begins a rotation, unless one is under way.
     *
     * @param issuer a new one if it is empty
     */
    Authority rotate(Optional<String> issuer) throws IOException {
        ClusterTls tls = requireCluster();
        Optional<byte[]> before = agreed();
        if (before.isPresent() && ClusterAuthority.decode(before.get()).step() != RotationStep.NONE) {
            ClusterAuthority running = ClusterAuthority.decode(before.get());
            if (issuer.isEmpty()
                    || ClusterAuthority.signer(issuer.get()).own().leaf().equals(running.certificate())) {
                return advance();
            }
            // Until nodes have certificates of the next authority, another one can take its place.
            if (running.step() != RotationStep.TRUST) {
                throw rotating();
            }
        }
        Survey all = survey();
        if (!all.missing.isEmpty()) {
            throw new JoinException("all members and voters must run, but there is no reply from "
                    + String.join(", ", all.missing) + ". Start them, or remove them with `weir delete node NAME`");
        }
        List<String> manual = all.facts.entrySet().stream()
                .filter(one -> !one.getValue().invited)
                .map(Map.Entry::getKey)
                .toList();
        if (issuer.isEmpty() && !manual.isEmpty()) {
            throw new JoinException(
                    String.join(", ", manual)
                            + " have certificates in files of your own, which Weir cannot replace. Make the new authority and"
                            + " their certificates with `weir cert local --dir DIR --node NAME`, and run `weir cert rotate --from DIR`");
        }
        String next = issuer.isPresent()
                ? issuer.get()
                : ClusterAuthority.newIssuer(node.clock().instant());
        List<X509Certificate> trust = Stream.concat(
                        tls.identity().trusted().stream(),
                        Stream.of(ClusterAuthority.signer(next).own().leaf()))
                .distinct()
                .toList();
        Authority begun = store(before, next, trust, all, RotationStep.TRUST);
        endInvitations();
        return begun;
    }

    /** Takes the next step of a rotation, if all nodes have taken the present one. */
    Authority advance() throws IOException {
        requireCluster();
        Optional<byte[]> before = agreed();
        ClusterAuthority authority = ClusterAuthority.decode(before.orElseThrow(
                () -> new JoinException("the cluster has no authority, and no rotation is under way")));
        if (authority.step() == RotationStep.NONE) {
            return report(authority, List.of());
        }
        endInvitations();
        List<String> lacking = survey().waitsFor(authority.step(), authority.certificate());
        if (lacking.isEmpty()) {
            ClusterAuthority next = authority.afterStep();
            if (Waits.await(vault().replace(ClusterAuthority.RECORD, before, next.encode()))) {
                return report(next, List.of());
            }
        }
        return report(authority, lacking);
    }

    /** Their tokens have the hash of the old authority. */
    private void endInvitations() {
        Instant now = node.clock().instant();
        boolean done = false;
        while (!done
                && store.invitations().values().stream()
                        .anyMatch(one -> !one.ended() && one.expires() > now.toEpochMilli())) {
            InvitationStore.Edit edit = store.edit();
            store.invitations()
                    .keySet()
                    .forEach(id -> edit.invitation(id)
                            .filter(one -> one.expires() > now.toEpochMilli())
                            .ifPresent(one -> edit.put(one.endedAt(now))));
            done = edit.commit();
        }
    }

    static JoinException rotating() {
        return new JoinException("the authority is being replaced. Finish that first, with `weir cert rotate`");
    }

    private Authority store(
            Optional<byte[]> before, String issuer, List<X509Certificate> trust, Survey all, RotationStep step)
            throws IOException {
        ClusterAuthority next = new ClusterAuthority(issuer, Pem.of(trust), all.sharedNames(), step);
        next.issueWithKey(new NodeIdentity("trial", 0, ""), node.clock().instant());
        if (!Waits.await(vault().replace(ClusterAuthority.RECORD, before, next.encode()))) {
            throw new JoinException("somebody else has just changed the authority, or this node cannot decrypt it."
                    + " See `weir status`, and repeat the command");
        }
        return report(next, List.of());
    }

    private ClusterTls requireCluster() throws JoinException {
        NodeSettings settings = node.membership().settings();
        if (settings.profile() == NodeSettings.Profile.KUBERNETES) {
            throw new JoinException("in Kubernetes, the chart's Secret has the certificates of the nodes");
        }
        ClusterTls tls = ClusterTls.find(node.system())
                .orElseThrow(() -> new JoinException("the nodes have no certificates (weir.cluster.tls)."
                        + " A single node gets an authority with its first `weir invite`"));
        if (!vault().isAvailable()) {
            throw new JoinException("the authority's key must be encrypted. " + Sealer.NO_SECRET_MESSAGE);
        }
        return tls;
    }

    private Vault vault() {
        return node.get(Vault.class);
    }

    private Optional<byte[]> agreed() {
        return Waits.await(vault().fetchAgreed(ClusterAuthority.RECORD));
    }

    private Authority report(ClusterAuthority authority, List<String> waitsFor) throws JoinException {
        X509Certificate certificate = authority.certificate();
        Set<String> present = awaited();
        return new Authority(
                certificate.getSubjectX500Principal().toString(),
                certificate.getNotAfter().toInstant().toString(),
                authority.step().word(),
                waitsFor,
                store.nodes().keySet().stream()
                        .filter(name -> !present.contains(name))
                        .toList());
    }

    /** The names of all members and voters. */
    private Set<String> awaited() {
        Set<String> names = new TreeSet<>();
        node.membership().view().members().forEach(member -> names.add(member.name()));
        Waits.await(node.membership().view().voters()).stream()
                .map(ClusterReport.Voter::name)
                .forEach(names::add);
        return names;
    }

    private Survey survey() {
        NodeCalls calls = node.calls();
        NodeCalls.Replies<Facts> replies =
                Waits.await(calls.gather(List.copyOf(awaited()), name -> calls.call(name, FACTS, true, TIMEOUT)));
        return new Survey(new TreeMap<>(replies.byNode()), replies.missing());
    }

    private record Survey(Map<String, Facts> facts, List<String> missing) {
        List<String> waitsFor(RotationStep step, X509Certificate authority) {
            List<String> all = new ArrayList<>();
            missing.forEach(name -> all.add(name + " does not reply"));
            facts.forEach((name, own) -> step.lacks(JoinTexts.fingerprint(authority), own.trusted, own.issuer)
                    .ifPresent(task -> all.add(
                            own.invited && step != RotationStep.NONE
                                    ? name + " has not replaced its files yet; see its log"
                                    : name + " has to " + task)));
            return all;
        }

        Set<String> sharedNames() throws JoinException {
            Set<String> shared = new HashSet<>(
                    facts.values().stream().flatMap(one -> one.names.stream()).toList());
            facts.values().forEach(one -> shared.retainAll(one.names));
            shared.removeIf(name -> !name.matches("[\\w.*-]+"));
            if (shared.isEmpty()) {
                throw new JoinException("the certificates of the nodes have no DNS name that all of them share");
            }
            return shared.contains(CertFolder.EVERY_NODE) ? Set.of(CertFolder.EVERY_NODE) : shared;
        }
    }
}
