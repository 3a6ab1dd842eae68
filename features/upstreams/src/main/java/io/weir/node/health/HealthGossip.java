package io.weir.node.health;

import io.weir.protocol.cluster.HealthMessage;
import io.weir.protocol.cluster.HealthMessage.Digest;
import io.weir.protocol.cluster.HealthMessage.NodeHealth;
import io.weir.protocol.cluster.HealthMessage.NodeHealthPart;
import io.weir.protocol.cluster.HealthMessage.NodeLoad;
import io.weir.protocol.cluster.HealthMessage.Report;
import io.weir.protocol.cluster.HealthMessage.Versions;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The newest health report and load of each node. A node sends its own to all others when they change. To repair losses, it
 * compares the versions of all reports with one core node at a time. Owned by one monitor.
 */
final class HealthGossip {
    /** The first version of a report is empty, and stands for a node that is still starting. */
    private static final long RUNNING = 2;

    /** @param core also true for the edge node that stands in while its region has no core node */
    record Peer(boolean core) {}

    private String self;
    private final String name;
    private final BooleanSupplier core;
    private final BiConsumer<String, HealthMessage> send;
    private final Map<String, NodeHealth> reports = new HashMap<>();
    private final Map<String, NodeLoad> loads = new HashMap<>();
    private final HealthReportChunks parts = new HealthReportChunks();
    private Map<String, Peer> peers = Map.of();
    private NodeHealth ownReport;
    private NodeLoad ownLoad;
    private int turn;

    /** @param send to the member of that id; messages may get lost */
    HealthGossip(String self, String name, BooleanSupplier core, BiConsumer<String, HealthMessage> send) {
        this.core = core;
        this.self = self;
        this.name = name;
        this.send = send;
        turn = self.hashCode();
        ownReport = new NodeHealth(self, 1, Map.of());
        ownLoad = new NodeLoad(self, name, "", Map.of(), 1, Map.of());
        reports.put(self, ownReport);
        loads.put(self, ownLoad);
    }

    String self() {
        return self;
    }

    /** This node has joined again. Its observations stay, and each peer gets them as those of a new member. */
    void continueAs(String member) {
        reports.remove(self);
        loads.remove(self);
        self = member;
        ownReport = new NodeHealth(member, Math.min(ownReport.version(), RUNNING), ownReport.endpoints());
        ownLoad = new NodeLoad(member, name, ownLoad.viewHash(), ownLoad.inFlight(), 1, ownLoad.lasting());
        reports.put(member, ownReport);
        loads.put(member, ownLoad);
        peers = Map.of();
    }

    Map<String, NodeHealth> reports() {
        return reports;
    }

    /** Of this node and the reachable ones. */
    List<NodeLoad> loads() {
        return loads.values().stream()
                .filter(load -> load.node().equals(self) || peers.containsKey(load.node()))
                .toList();
    }

    /** @param reachable without this node */
    void onMembers(Set<String> all, Map<String, Peer> reachable) {
        reports.keySet().removeIf(node -> !node.equals(self) && !all.contains(node));
        loads.keySet().removeIf(node -> !node.equals(self) && !all.contains(node));
        parts.retain(all);
        Map<String, Peer> before = peers;
        peers = new TreeMap<>(reachable);
        peers.forEach((node, peer) -> {
            if (before.containsKey(node)) {
                return;
            }
            if (core.getAsBoolean()) {
                send.accept(node, digest(List.of(node), false));
            } else if (peer.core()) {
                // An edge node learns of the others from the core nodes, so that it needs no connection to each.
                send.accept(node, digest(peers.keySet(), false));
            }
        });
    }

    /** The member's changes no longer arrive. When it counts again, its probes must count as they are then. */
    void forgetReport(String member) {
        if (!member.equals(self)) {
            reports.remove(member);
        }
    }

    /** Whether the member runs a configuration, and so does its part of the probes. */
    boolean isRunning(String member) {
        NodeHealth report = reports.get(member);
        return report != null
                && (report.version() >= RUNNING || !report.endpoints().isEmpty());
    }

    /** Call when this node runs a configuration with upstreams. */
    void announce() {
        if (!isRunning(self)) {
            ownReport = new NodeHealth(self, RUNNING, Map.of());
            reports.put(self, ownReport);
            sendReport(ownReport, peers.keySet());
        }
    }

    void publish(Map<String, Report> endpoints) {
        if (!endpoints.equals(ownReport.endpoints())) {
            ownReport = new NodeHealth(self, ownReport.version() + 1, endpoints);
            reports.put(self, ownReport);
            sendReport(ownReport, peers.keySet());
        }
    }

    /** @param balances whether endpoints are chosen by load. If not, edge nodes need it only for reports, and get it by digests */
    void publishLoad(String viewHash, Map<String, Integer> inFlight, Map<String, Integer> lasting, boolean balances) {
        NodeLoad next = HealthReportChunks.truncate(
                new NodeLoad(self, name, viewHash, inFlight, ownLoad.version() + 1, lasting));
        if (!viewHash.equals(ownLoad.viewHash())
                || !next.inFlight().equals(ownLoad.inFlight())
                || !next.lasting().equals(ownLoad.lasting())) {
            ownLoad = next;
            loads.put(self, next);
            peers.forEach((node, peer) -> {
                if (balances || peer.core()) {
                    send.accept(node, next);
                }
            });
        }
    }

    /** Returns whether a health report has changed. */
    boolean onMessage(HealthMessage message) {
        switch (message) {
            case NodeHealth health
            when isNew(health.node(), health.version()) -> {
                reports.put(health.node(), health);
                return true;
            }
            case NodeHealthPart part
            when isNew(part.node(), part.version()) -> {
                return parts.add(part).map(this::onMessage).orElse(false);
            }
            case NodeLoad load
            when !load.node().equals(self) ->
                loads.merge(load.node(), load, (known, next) -> next.version() >= known.version() ? next : known);
            case Digest digest when peers.containsKey(digest.node()) -> compare(digest);
            case NodeHealth _, NodeHealthPart _, HealthMessage.Samples _, NodeLoad _, Digest _ -> {}
        }
        return false;
    }

    private boolean isNew(String node, long version) {
        return !node.equals(self) && versions(node).health() < version;
    }

    /** Sends what the other node lacks, and a digest if this node lacks something. */
    private void compare(Digest digest) {
        boolean behind = false;
        for (Map.Entry<String, Versions> theirs : digest.versions().entrySet()) {
            NodeHealth report = reports.get(theirs.getKey());
            NodeLoad load = loads.get(theirs.getKey());
            if (report != null && report.version() > theirs.getValue().health()) {
                sendReport(report, List.of(digest.node()));
            }
            if (load != null && load.version() > theirs.getValue().load()) {
                send.accept(digest.node(), load);
            }
            Versions own = versions(theirs.getKey());
            behind |= own.health() < theirs.getValue().health()
                    || own.load() < theirs.getValue().load();
        }
        if (behind && !digest.reply()) {
            send.accept(digest.node(), digest(digest.versions().keySet(), true));
        }
    }

    /** Compares all versions with the next core node. */
    void repair() {
        List<String> cores = peers.entrySet().stream()
                .filter(peer -> peer.getValue().core())
                .map(Map.Entry::getKey)
                .toList();
        if (!cores.isEmpty()) {
            send.accept(cores.get(Math.floorMod(turn++, cores.size())), digest(peers.keySet(), false));
        }
    }

    private void sendReport(NodeHealth report, Collection<String> nodes) {
        List<NodeHealthPart> all = HealthReportChunks.of(report);
        List<? extends HealthMessage> messages = all.size() == 1 ? List.of(report) : all;
        nodes.forEach(node -> messages.forEach(message -> send.accept(node, message)));
    }

    private Digest digest(Collection<String> others, boolean reply) {
        Map<String, Versions> versions =
                others.stream().collect(Collectors.toMap(node -> node, this::versions, (one, _) -> one, TreeMap::new));
        versions.put(self, versions(self));
        return new Digest(self, versions, reply);
    }

    private Versions versions(String node) {
        NodeHealth report = reports.get(node);
        NodeLoad load = loads.get(node);
        return new Versions(report == null ? 0 : report.version(), load == null ? 0 : load.version());
    }
}
