package io.weir.node.cluster;

import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/** The time that most core nodes have passed. What has expired is deleted by this time, so one clock that steps deletes nothing. Thread-safe. */
final class MajorityClock implements Extension {
    private static final NodeCalls.Topic<Boolean, Long> MILLIS =
            new NodeCalls.Topic<>("clock", Boolean.class, Long.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final ExtensionId<MajorityClock> ID = new ExtensionId<>() {
        @Override
        public MajorityClock createExtension(ActorSystem<?> system) {
            return new MajorityClock();
        }
    };

    private volatile @Nullable NodeCalls calls;

    private MajorityClock() {}

    static MajorityClock of(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    void serve(NodeCalls others) {
        others.serve(
                MILLIS, _ -> CompletableFuture.completedFuture(others.clock().millis()));
        calls = others;
    }

    /** A time of this node, less what its clock is ahead of the majority. Fails if no majority replies. */
    CompletionStage<Instant> confirm(Instant own) {
        NodeCalls others = calls;
        if (others == null) {
            return CompletableFuture.completedFuture(own);
        }
        long asked = others.clock().millis();
        List<String> cores = others.cores();
        return others.gather(cores, core -> others.call(core, MILLIS, true, TIMEOUT))
                .thenApply(replies -> own.minusMillis(Math.max(
                        0,
                        asked - passed(replies.byNode().values(), cores.size()).orElseThrow())));
    }

    /** The latest time that more than half of {@code cores} have passed. */
    static Optional<Long> passed(Collection<Long> readings, int cores) {
        return readings.stream()
                .sorted(Comparator.reverseOrder())
                .skip(cores / 2)
                .findFirst();
    }
}
