package io.weir.node.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Deletes the entries of the log whose time has passed, for all features. One member does that once a minute, so a feature must ignore an
 * expired entry until then. Tables expire as a whole, with {@link ClusterLog#dropExpired}. Thread-safe.
 */
public final class ExpiredEntries implements Extension {
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final ExtensionId<ExpiredEntries> ID = new ExtensionId<>() {
        @Override
        public ExpiredEntries createExtension(ActorSystem<?> system) {
            return new ExpiredEntries(system);
        }
    };

    private final ActorSystem<?> system;
    private final Map<SharedEntries, Function<Instant, Collection<String>>> sets = new ConcurrentHashMap<>();

    private ExpiredEntries(ActorSystem<?> system) {
        this.system = system;
        Periodic.start(
                system,
                "expired-entries",
                INTERVAL,
                () -> delete(NodeScope.clock(system).instant()));
    }

    public static ExpiredEntries of(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    /** @param expired returns the ids to delete at a time, and must not block */
    public void watch(SharedEntries set, Function<Instant, Collection<String>> expired) {
        sets.put(set, expired);
    }

    /** A member that is behind could delete an entry that has been renewed. */
    void delete(Instant now) {
        if (Members.of(system).leads()) {
            sets.forEach((set, expired) -> {
                if (set.caughtUp() && !expired.apply(now).isEmpty()) {
                    MajorityClock.of(system).confirm(now).thenAccept(passed -> set.forget(expired.apply(passed)));
                }
            });
        }
    }
}
