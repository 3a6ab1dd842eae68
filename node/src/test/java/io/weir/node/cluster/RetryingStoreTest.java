package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.cluster.ddata.DurableStore;
import org.apache.pekko.cluster.ddata.DurableStore.Store;
import org.apache.pekko.cluster.ddata.DurableStore.StoreReply;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetryingStoreTest {
    private static final AtomicBoolean FULL = new AtomicBoolean();
    private static final Map<String, LWWMap<?, ?>> ON_DISK = new ConcurrentHashMap<>();

    /** Starts empty, and fails while {@link #FULL} is set. */
    public static final class Disk extends AbstractActor {
        public Disk(Config config) {}

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Store.class, store -> {
                        boolean full = FULL.get();
                        if (!full && store.key().startsWith("durable-test")) {
                            ON_DISK.put(store.key(), (LWWMap<?, ?>) store.data().data());
                        }
                        StoreReply reply = store.reply().get();
                        reply.replyTo().tell(full ? reply.failureMsg() : reply.successMsg(), getSelf());
                    })
                    .matchAny(load -> getSender().tell(DurableStore.LoadAllCompleted$.MODULE$, getSelf()))
                    .build();
        }
    }

    @BeforeEach
    void emptyDisk() {
        FULL.set(false);
        ON_DISK.clear();
    }

    @Test
    void changesOnAFullDiskAreInEffectAndWrittenOnceThereIsRoom(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(0, directory)) {
            var system = cluster.grow(
                    "pekko.cluster.distributed-data.durable.weir { retry-interval = 20 ms, disk-store-class = \"%s\" }"
                            .formatted(Disk.class.getName()));
            SharedEntries entries = SharedEntries.start(system, "test", 2, texts -> {});
            assertThat(entries.put("a", "removed").toCompletableFuture().join().stored())
                    .isTrue();

            FULL.set(true);
            entries.remove("a").toCompletableFuture().join();
            entries.put("b", "old").toCompletableFuture().join();
            ReplicationResult result =
                    entries.put("b", "new").toCompletableFuture().join();
            assertThat(result.stored()).isFalse();
            assertThat(result.applied()).hasSize(1);
            assertThat(onDisk()).isEqualTo(Map.of("a", "removed"));

            FULL.set(false);
            Await.until(() -> "the newest values, not " + onDisk(), () -> onDisk().equals(Map.of("b", "new")));
        }
    }

    private static Map<Object, Object> onDisk() {
        Map<Object, Object> all = new HashMap<>();
        ON_DISK.values().forEach(shard -> all.putAll(shard.getEntries()));
        return all;
    }
}
