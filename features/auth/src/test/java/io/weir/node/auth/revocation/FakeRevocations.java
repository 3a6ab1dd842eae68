package io.weir.node.auth.revocation;

import io.weir.node.auth.Revocations.Kind;
import io.weir.node.auth.revocation.RevocationService.Revocation;
import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Revocations of one node, in its memory. */
public final class FakeRevocations implements RevocationService {
    public final Map<String, Revocation> all = new TreeMap<>();
    public volatile ReplicationResult spread = new ReplicationResult(List.of("node-1", "node-2"), List.of(), true);
    public volatile boolean caughtUp = true;
    public volatile int extra;

    @Override
    public CompletionStage<ReplicationResult> revoke(Kind kind, String value, Optional<Instant> expires, String by) {
        String id = idOf(kind, value);
        all.put(id, new Revocation(id, kind, value, Instant.now(), expires, by));
        return CompletableFuture.completedFuture(spread);
    }

    @Override
    public CompletionStage<ReplicationResult> restore(String id) {
        all.remove(id);
        return CompletableFuture.completedFuture(spread);
    }

    @Override
    public Optional<Revocation> find(String id) {
        return Optional.ofNullable(all.get(id));
    }

    @Override
    public String idOf(Kind kind, String value) {
        return kind.name().charAt(0) + Integer.toHexString(value.hashCode());
    }

    @Override
    public List<Revocation> list(Optional<Kind> kind, String after, int max) {
        return all.values().stream()
                .filter(revocation -> kind.isEmpty() || kind.get() == revocation.kind())
                .filter(revocation -> revocation.id().compareTo(after) > 0)
                .limit(max)
                .toList();
    }

    @Override
    public int count() {
        return all.size() + extra;
    }

    @Override
    public boolean caughtUp() {
        return caughtUp;
    }
}
