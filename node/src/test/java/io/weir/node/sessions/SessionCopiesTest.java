package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.sessions.decide.SessionTable.SessionKey;
import io.weir.node.testkit.LocalCalls;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionCopiesTest {
    private static final SessionKey KEY = new SessionKey("u", "k");

    private final LocalCalls a = new LocalCalls("a");
    private final LocalCalls b = a.join("b");
    private final LocalCalls c = a.join("c");

    @TempDir
    private Path folder;

    @Test
    void findsTheOnlyCopy() {
        SessionCopies owner = empty(a);
        empty(b);
        assertThat(find(owner)).isEmpty();

        cached(c, "x:1", 0);
        assertThat(find(owner)).contains("x:1");
    }

    @Test
    void prefersTheCopyThatWasUsedLast() {
        SessionCopies owner = cached(a, "old:1", 20);
        restored(b, "new:1", 10);
        c.reachable(false);
        assertThat(find(owner)).contains("new:1");

        cached(b, "older:1", 30);
        assertThat(find(owner)).contains("old:1");
    }

    @Test
    void anIsolatedNodeUsesItsOwnCopy() {
        SessionCopies edge = restored(a.join("edge"), "x:1", 10);
        assertThat(find(edge)).contains("x:1");
    }

    @Test
    void aGuessIsNoCopyAndHoldsOnlyWhileTheNodeIsIsolated() {
        SessionCache cache = new SessionCache(1, () -> {});
        SessionCopies isolated = new SessionCopies(a, cache, SessionFile.open(folder.resolve("none")));
        restored(b, "real:1", 10);
        empty(c);
        long now = System.nanoTime();
        cache.setIsolated(true);
        cache.guess(KEY, "guess:1", TimeUnit.HOURS.toNanos(1), now);

        assertThat(cache.useIfValidated(KEY, now + 1)).isEqualTo("guess:1");
        assertThat(cache.usedSinceLastCall(now + 1)).isEmpty();
        assertThat(cache.ofPartition(KEY.partition(), now + 1)).isEmpty();
        assertThat(find(isolated)).contains("real:1");
        cache.setIsolated(false);
        assertThat(cache.useIfValidated(KEY, now + 2)).isNull();
    }

    private static Optional<String> find(SessionCopies copies) {
        return copies.find(KEY).toCompletableFuture().join();
    }

    private SessionCopies empty(LocalCalls node) {
        return new SessionCopies(node, new SessionCache(1, () -> {}), SessionFile.open(folder.resolve("none")));
    }

    private SessionCopies cached(LocalCalls node, String endpoint, int minutesAgo) {
        return new SessionCopies(node, cacheWith(endpoint, minutesAgo), SessionFile.open(folder.resolve("none")));
    }

    private SessionCopies restored(LocalCalls node, String endpoint, int minutesAgo) {
        Path file = folder.resolve(node.self());
        SessionFile.open(file).save(cacheWith(endpoint, minutesAgo), System.nanoTime(), System.currentTimeMillis());
        return new SessionCopies(node, new SessionCache(1, () -> {}), SessionFile.open(file));
    }

    private static SessionCache cacheWith(String endpoint, int minutesAgo) {
        SessionCache cache = new SessionCache(1, () -> {});
        cache.put(KEY, endpoint, TimeUnit.HOURS.toNanos(1), System.nanoTime() - TimeUnit.MINUTES.toNanos(minutesAgo));
        return cache;
    }
}
