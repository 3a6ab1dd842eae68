package io.weir.node.cluster;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** The measured round trips from this node's region to the others. Thread-safe; never blocks. */
public final class RoundTrips implements Extension {
    private static final ExtensionId<RoundTrips> ID = new ExtensionId<>() {
        @Override
        public RoundTrips createExtension(ActorSystem<?> system) {
            return new RoundTrips();
        }
    };

    private volatile Map<String, Duration> byRegion = Map.of();

    public static RoundTrips get(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /** The other regions that have members and have been measured. */
    public Map<String, Duration> byRegion() {
        return byRegion;
    }

    /** Zero for this node's region, and for one that has not been measured. */
    public Duration to(String region) {
        return byRegion.getOrDefault(region, Duration.ZERO);
    }

    /** Zero without regions. */
    public Duration longest() {
        return byRegion.values().stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }

    void set(Map<String, Duration> measured) {
        byRegion = Map.copyOf(measured);
    }
}
