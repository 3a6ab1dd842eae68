package io.weir.node.cache;

import io.weir.node.cache.PurgeService.Purged;
import io.weir.node.support.ReplicationResult;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Purges that nobody has to carry out. */
public final class FakePurges implements PurgeService {
    public final List<Purge> all = new ArrayList<>();
    public volatile ReplicationResult spread = new ReplicationResult(List.of("node-1", "node-2"), List.of(), true);
    public volatile int extra;

    @Override
    public CompletionStage<Purged> purge(Purge purge) {
        all.add(purge);
        return CompletableFuture.completedFuture(new Purged("p" + all.size(), spread));
    }

    @Override
    public int count() {
        return all.size() + extra;
    }

    @Override
    public boolean caughtUp() {
        return true;
    }

    @Override
    public List<Caches.Found> find(String url, int max) {
        return List.of(new Caches.Found("assets", "all", 200, 7, 53, 5, "", List.of("red")));
    }

    @Override
    public List<Caches.Stats> stats() {
        return List.of(new Caches.Stats(
                "assets",
                3,
                4096,
                1 << 20,
                10,
                1,
                5,
                2,
                4,
                6,
                5,
                7,
                new Caches.Removed(8, 9, 10, 11, 12),
                13,
                14,
                15,
                16,
                Caches.Disk.NONE));
    }
}
