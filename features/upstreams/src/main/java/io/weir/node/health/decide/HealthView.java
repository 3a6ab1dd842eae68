package io.weir.node.health.decide;

import io.weir.node.health.decide.EndpointView.Ejection;
import io.weir.node.health.decide.EndpointView.ProbeReport;
import io.weir.protocol.cluster.HealthMessage.NodeHealth;
import io.weir.protocol.cluster.HealthMessage.Report;
import io.weir.protocol.hash.Rendezvous;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A node's view of all endpoints and the resulting health statuses. Pure: the same observations, members and drains
 * give the same result on every node.
 *
 * @param observed each member's newest report; those of departed members are ignored
 * @param live members that are up and reachable
 * @param zones of the live members; one without an entry has the empty zone
 * @param drained drained endpoint keys, each with its {@link DrainMode#moveKey} if sessions should move
 */
public record HealthView(
        Map<String, NodeHealth> observed, Set<String> live, Map<String, String> zones, Set<String> drained) {

    public HealthView(Map<String, NodeHealth> observed, Set<String> live, Set<String> drained) {
        this(observed, live, Map.of(), drained);
    }

    public HealthView {
        observed = Map.copyOf(observed);
        live = Set.copyOf(live);
        zones = Map.copyOf(zones);
        drained = Set.copyOf(drained);
    }

    /** The key of an endpoint in every message and map. */
    public static String key(String upstream, String endpoint) {
        return upstream + '/' + endpoint;
    }

    /**
     * The health status of each of an upstream's endpoints.
     *
     * @param probers members that probe each endpoint; 0 without active checks
     * @param tiered whether the endpoints have several tiers, or are used in their order
     * @param far the endpoints of other regions
     * @param previous the last status of each endpoint
     */
    public Map<String, HealthStatus> verdicts(
            String upstream,
            List<String> endpoints,
            int probers,
            boolean tiered,
            Set<String> far,
            Function<String, HealthStatus> previous) {
        List<EndpointView> views = new ArrayList<>();
        for (String endpoint : endpoints) {
            String key = key(upstream, endpoint);
            List<ProbeReport> reports = new ArrayList<>();
            List<Ejection> ejections = new ArrayList<>();
            for (String member : live) {
                NodeHealth health = observed.get(member);
                Report report =
                        health == null ? Report.NONE : health.endpoints().getOrDefault(key, Report.NONE);
                if (health != null) {
                    reports.add(new ProbeReport(member, state(report), report.reason()));
                }
                if (health != null && report.ejected()) {
                    // The ejecting node reports the end itself, so there is no expiry here.
                    ejections.add(new Ejection(member, Long.MAX_VALUE, "consecutive failures in traffic"));
                }
            }
            views.add(new EndpointView(
                    endpoint, chooseProbers(key, live, zones, probers), reports, ejections, drain(key)));
        }
        return HealthStatus.ofUpstream(views, tiered, far, previous);
    }

    private DrainMode drain(String key) {
        if (!drained.contains(key)) {
            return DrainMode.NO;
        }
        return drained.contains(DrainMode.moveKey(key)) ? DrainMode.SESSIONS_MOVE : DrainMode.SESSIONS_STAY;
    }

    private static ProbeHistory.State state(Report report) {
        return switch (report.probed()) {
            case UNKNOWN -> ProbeHistory.State.UNKNOWN;
            case UP -> ProbeHistory.State.UP;
            case DOWN -> ProbeHistory.State.DOWN;
        };
    }

    /**
     * A short hash of a node's health view, to check that nodes agree. 16 hex digits, independent of map order.
     * Excludes reasons, which may name different observers.
     *
     * @param verdicts by {@code upstream/endpoint}
     */
    public static String hash(Map<String, HealthStatus> verdicts) {
        long sum = 0;
        for (Map.Entry<String, HealthStatus> entry : verdicts.entrySet()) {
            HealthStatus verdict = entry.getValue();
            int state = (verdict.usable() ? 1 : 0) | (verdict.draining() ? 2 : 0);
            sum += Rendezvous.mix(Rendezvous.hash(entry.getKey()) + state);
        }
        return HexFormat.of().toHexDigits(sum);
    }

    /**
     * Assigns each endpoint to its {@code k} highest-ranking live nodes, so that probe cost does not grow with the
     * cluster. Returns up to {@code k} probers, the same on all nodes with the same members. No zone gets a
     * second prober before each has one, so that the probers of one zone cannot outvote the others.
     *
     * @param endpointKey {@code upstream/endpoint}
     * @param members names of the live nodes, in any order
     */
    public static List<String> chooseProbers(
            String endpointKey, Collection<String> members, Map<String, String> zones, int k) {
        if (k == 0) {
            return List.of();
        }
        long key = Rendezvous.hash(endpointKey);
        List<String> distinct = members.stream().distinct().toList();
        Map<String, Integer> perZone = new HashMap<>();
        Map<String, Integer> placeInZone = new HashMap<>();
        List<String> ranking = Rendezvous.ranking(distinct, member -> Rendezvous.rank(Rendezvous.hash(member), key));
        ranking.forEach(
                member -> placeInZone.put(member, perZone.merge(zones.getOrDefault(member, ""), 1, Integer::sum)));
        return ranking.stream()
                .sorted(Comparator.comparingInt(member -> placeInZone.getOrDefault(member, 0)))
                .limit(k)
                .toList();
    }
}
