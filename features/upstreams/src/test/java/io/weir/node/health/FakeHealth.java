package io.weir.node.health;

import io.weir.node.health.decide.DrainMode;
import io.weir.node.support.ReplicationResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Two endpoints of the upstream "orders", of which the second is down. */
public final class FakeHealth implements HealthService {
    public final Set<String> drained = ConcurrentHashMap.newKeySet();
    public volatile List<Outage> outages = List.of();
    public volatile ReplicationResult drainSpread = new ReplicationResult(List.of("node-1", "node-2"), List.of(), true);
    public volatile String otherView = "00000000000000aa";

    @Override
    public List<EndpointHealth> endpoints() {
        return List.of(
                new EndpointHealth(
                        "orders", "127.0.0.1:9001", 1, true, false, 3, List.of(), List.of("node-1"), false, "", false),
                new EndpointHealth(
                        "orders",
                        "127.0.0.1:9002",
                        1,
                        false,
                        false,
                        0,
                        List.of("down for node-1: connection refused"),
                        List.of("node-1"),
                        false,
                        "",
                        false));
    }

    @Override
    public List<Outage> outages() {
        return outages;
    }

    @Override
    public String viewHash() {
        return "00000000000000aa";
    }

    @Override
    public Map<String, String> viewHashes() {
        Map<String, String> hashes = new HashMap<>();
        hashes.put("node-1", viewHash());
        hashes.put("node-2", otherView);
        return hashes;
    }

    @Override
    public CompletionStage<Optional<ReplicationResult>> drain(String upstream, String endpoint, DrainMode drain) {
        boolean known = upstream.equals("orders") && endpoint.startsWith("127.0.0.1:900");
        if (known && drain != DrainMode.NO) {
            drained.add(drain == DrainMode.SESSIONS_MOVE ? DrainMode.moveKey(endpoint) : endpoint);
        } else {
            drained.remove(endpoint);
        }
        return CompletableFuture.completedFuture(known ? Optional.of(drainSpread) : Optional.empty());
    }
}
