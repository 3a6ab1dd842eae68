package io.weir.node.configuration;

import io.weir.node.configuration.RevisionStore.Stored;
import io.weir.node.state.NodeCalls;
import io.weir.protocol.cluster.ConfigMark;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the revisions that were made while this node was not a member. One thread at a time. */
final class HistoryCopier {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(HistoryCopier.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final NodeCalls.Topic<Long, Stored> REVISION =
            new NodeCalls.Topic<>("config-revision", Long.class, Stored.class);

    private final RevisionStore store;
    private final NodeCalls calls;
    /** The live revision for which nothing more can be copied. */
    private ConfigMark completed = ConfigMark.NONE;

    private final AtomicBoolean hasGaps = new AtomicBoolean();

    HistoryCopier(RevisionStore store, NodeCalls calls, Executor blocking) {
        this.store = store;
        this.calls = calls;
        calls.serve(REVISION, number -> CompletableFuture.supplyAsync(() -> read(number), blocking));
    }

    private Stored read(long number) {
        try {
            return store.read(number);
        } catch (IOException missingOrCorrupt) {
            return new Stored(ConfigMark.NONE, "");
        }
    }

    /** Any thread. Makes the next poll look at the whole history. */
    void rewind() {
        hasGaps.set(true);
    }

    /** Blocks. Returns whether it has to be repeated. */
    boolean poll() {
        ConfigMark before = hasGaps.getAndSet(false) ? ConfigMark.NONE : completed;
        ConfigMark live = store.liveMark();
        completed = live;
        if (live.same(before) || live.follows(before)) {
            return false;
        }
        try {
            Map<String, ConfigMark> kept = store.kept();
            RevisionHistory.Quota quota = new RevisionHistory.Quota();
            quota.count(live);
            ConfigMark mark = live;
            while (mark != null && !quota.isFull()) {
                mark = previous(mark, quota.admitsControllerBefore(mark), kept);
                if (mark != null) {
                    quota.count(mark);
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Earlier revisions could not be stored: {}", e.toString());
        }
        return !completed.same(live);
    }

    /** The parent if it is wanted and a node has it, or else the previous manual revision. */
    private @Nullable ConfigMark previous(ConfigMark mark, boolean wantsParent, Map<String, ConfigMark> kept)
            throws IOException {
        ConfigMark parent = wantsParent || mark.base() == mark.previousManual()
                ? obtain(mark.base(), mark::follows, mark, kept)
                : null;
        return parent != null || mark.base() == mark.previousManual()
                ? parent
                : obtain(mark.previousManual(), mark::followsManual, mark, kept);
    }

    private @Nullable ConfigMark obtain(
            long number, Predicate<ConfigMark> isWanted, ConfigMark later, Map<String, ConfigMark> kept)
            throws IOException {
        if (number == 0) {
            return null;
        }
        ConfigMark own = kept.get(Long.toString(number));
        if (own != null && isWanted.test(own)) {
            return own;
        }
        for (String node : calls.members()) {
            try {
                Stored copy = calls.call(node, REVISION, number, TIMEOUT)
                        .toCompletableFuture()
                        .join();
                if (isWanted.test(copy.mark())) {
                    store.addEarlier(copy, later.number());
                    return copy.mark();
                }
            } catch (CompletionException _) {
                completed = ConfigMark.NONE; // ask again at the next poll
            }
        }
        return null;
    }
}
