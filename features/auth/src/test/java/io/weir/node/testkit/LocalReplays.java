package io.weir.node.testkit;

import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.signature.decide.ReplayCache;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** What one node remembers by itself, since ever. */
public final class LocalReplays implements ReplayDetector {
    private final ReplayCache marks = new ReplayCache(Long.MIN_VALUE, 100_000);

    @Override
    public synchronized void check(Mark mark, Executor loop, Consumer<Seen> then) {
        ReplayCache.Vote vote =
                marks.vote(mark.high(), mark.low(), mark.createdSeconds(), mark.latestSeconds(), mark.untilSeconds());
        Seen seen = vote == ReplayCache.Vote.FIRST ? Seen.FIRST : Seen.AGAIN;
        loop.execute(() -> then.accept(seen));
    }
}
