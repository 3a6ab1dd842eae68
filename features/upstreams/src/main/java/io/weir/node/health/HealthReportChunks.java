package io.weir.node.health;

import io.weir.node.cluster.MessageParts;
import io.weir.protocol.cluster.HealthMessage.NodeHealth;
import io.weir.protocol.cluster.HealthMessage.NodeHealthPart;
import io.weir.protocol.cluster.HealthMessage.NodeLoad;
import io.weir.protocol.cluster.HealthMessage.Outlier;
import io.weir.protocol.cluster.HealthMessage.Report;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Splits a node's health report into message-sized parts and reassembles them. After a lost part, the next
 * digest causes all parts to be sent again. Owned by one monitor.
 */
final class HealthReportChunks {
    private static final int OUTLIER_BYTES = 64;

    private final Map<String, Pending> pending = new HashMap<>();

    /** The parts received so far of a node's newest version. */
    private record Pending(long version, Map<Integer, NodeHealthPart> parts) {}

    /** Returns a single part if the whole report fits in one message. */
    static List<NodeHealthPart> of(NodeHealth health) {
        List<List<Map.Entry<String, Report>>> parts =
                MessageParts.of(List.copyOf(health.endpoints().entrySet()), HealthReportChunks::textBytes);
        return java.util.stream.IntStream.range(0, parts.size())
                .mapToObj(index -> new NodeHealthPart(
                        health.node(), health.version(), index, parts.size(), endpoints(parts.get(index))))
                .toList();
    }

    /** Truncates the load report to the busiest endpoints, which matter most. */
    static NodeLoad truncate(NodeLoad load) {
        List<Map.Entry<String, Integer>> sorted = load.inFlight().entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .toList();
        List<Map.Entry<String, Integer>> first = MessageParts.first(
                sorted, entry -> MessageParts.bytes(entry.getKey()) * (load.lastingAt(entry.getKey()) > 0 ? 2 : 1));
        if (first.size() == sorted.size()) {
            return load;
        }
        Map<String, Integer> lasting = new TreeMap<>();
        first.stream()
                .map(Map.Entry::getKey)
                .filter(key -> load.lastingAt(key) > 0)
                .forEach(key -> lasting.put(key, load.lastingAt(key)));
        return new NodeLoad(load.node(), load.name(), load.viewHash(), endpoints(first), load.version(), lasting);
    }

    private static int textBytes(Map.Entry<String, Report> entry) {
        Outlier outlier = entry.getValue().outlier();
        return MessageParts.bytes(entry.getKey())
                + MessageParts.bytes(entry.getValue().reason())
                + (outlier == null ? 0 : OUTLIER_BYTES + MessageParts.bytes(outlier.reason()));
    }

    private static <V> Map<String, V> endpoints(Collection<Map.Entry<String, V>> entries) {
        Map<String, V> endpoints = new TreeMap<>();
        entries.forEach(entry -> endpoints.put(entry.getKey(), entry.getValue()));
        return endpoints;
    }

    /** Returns the complete report once its last part arrives. */
    Optional<NodeHealth> add(NodeHealthPart part) {
        Pending known = pending.get(part.node());
        if (known != null && known.version > part.version()) {
            return Optional.empty();
        }
        if (known == null || known.version < part.version()) {
            known = new Pending(part.version(), new HashMap<>());
            pending.put(part.node(), known);
        }
        known.parts.put(part.index(), part);
        if (known.parts.size() < part.count()) {
            return Optional.empty();
        }
        pending.remove(part.node());
        Map<String, Report> all = new TreeMap<>();
        known.parts.values().forEach(one -> all.putAll(one.endpoints()));
        return Optional.of(new NodeHealth(part.node(), part.version(), all));
    }

    void retain(Collection<String> members) {
        pending.keySet().retainAll(members);
    }
}
