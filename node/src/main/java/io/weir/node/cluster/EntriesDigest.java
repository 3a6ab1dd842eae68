package io.weir.node.cluster;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** One digest of all sets of {@link SharedEntries} on this node. A home sends it to its edge nodes. Thread-safe. */
final class EntriesDigest implements Extension {
    private static final ExtensionId<EntriesDigest> ID = new ExtensionId<>() {
        @Override
        public EntriesDigest createExtension(ActorSystem<?> system) {
            return new EntriesDigest();
        }
    };

    private final AtomicLong sum = new AtomicLong();

    static EntriesDigest of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    long value() {
        return sum.get();
    }

    /** The digest of a shard has changed. The odd factor tells equal entries of different sets apart. */
    void replace(String set, long before, long after) {
        sum.addAndGet((after - before) * (2L * set.hashCode() + 1));
    }
}
