package io.weir.node.state;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.node.state.RoutePlan.WeightedTargets;
import io.weir.node.state.decide.ServerNameTable;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.ClientLocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A compiled configuration revision. Immutable and shared by all loops.
 *
 * @param revision 0 before the first configuration; increases with every change
 * @param documentHash lower-case hex SHA-256 of the canonical configuration
 * @param tcp TCP routing by listener name
 * @param locator empty without databases of countries and networks
 */
public record Snapshot(
        long revision,
        String documentHash,
        GatewayConfig document,
        List<Listener> listeners,
        Routing routing,
        Map<String, UpstreamPlan> upstreams,
        Map<String, TcpPlan> tcp,
        Optional<ClientLocation.Locator> locator,
        AddressLists lists,
        Map<String, DataSources.Used> sources) {
    public static final Snapshot EMPTY =
            new Snapshot(0, "", GatewayConfig.EMPTY, List.of(), Routing.NONE, Map.of(), Map.of());

    public Snapshot(
            long revision,
            String documentHash,
            GatewayConfig document,
            List<Listener> listeners,
            Routing routing,
            Map<String, UpstreamPlan> upstreams,
            Map<String, TcpPlan> tcp) {
        this(
                revision,
                documentHash,
                document,
                listeners,
                routing,
                upstreams,
                tcp,
                Optional.empty(),
                AddressLists.NONE,
                Map.of());
    }

    public Snapshot {
        listeners = List.copyOf(listeners);
        upstreams = Map.copyOf(upstreams);
        tcp = Map.copyOf(tcp);
    }

    /**
     * The proposer of a change checks its text; only a compilation shows what is wrong with its files.
     *
     * @throws StagingException if a file closes a route that is not closed in {@code live}
     */
    public Snapshot requireNoNewClosedRoute(Snapshot live) {
        routing.closed().forEach((route, why) -> {
            if (!live.routing.closed().containsKey(route) && !document.closed().containsKey(route)) {
                throw new StagingException(why.toString());
            }
        });
        return this;
    }

    /**
     * A TCP listener's compiled routing. Immutable.
     *
     * @param byName upstreams by SNI name
     * @param otherwise the default; null to reject
     */
    public record TcpPlan(
            ServerNameTable<WeightedTargets> byName,
            @Nullable WeightedTargets otherwise) {
        /** Whether routing inspects the ClientHello. */
        public boolean readsNames() {
            return !byName.isEmpty();
        }

        /**
         * The upstream, or null to reject.
         *
         * @param name the lower-case SNI name; empty if none
         * @param random uniformly drawn from all ints
         */
        public @Nullable UpstreamPlan choose(String name, int random) {
            WeightedTargets named = name.isEmpty() ? null : byName.find(name);
            WeightedTargets targets = named == null ? otherwise : named;
            return targets == null ? null : targets.pick(random);
        }
    }
}
