package io.weir.node.limits.decide;

import io.weir.node.limits.decide.CopyMessage.Addressed;
import io.weir.node.limits.decide.CopyMessage.Copy;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects the copies of a crashed owner's slow buckets. {@link CopyWriter} explains when they are complete. */
final class CopyReader {
    private static final long RESEND_NANOS = 500_000_000;

    /** A member that is silent for this long is about to be removed. */
    private static final long TIMEOUT_NANOS = 8_000_000_000L;

    private final CopyMessage.Fetch fetch;
    private final long begunNanos;
    private final Set<String> replied = new HashSet<>();
    private Copy newest = Copy.NONE;
    private long receivedNanos;
    private long sentNanos;

    CopyReader(int partition, long incarnation, long nowNanos) {
        this.fetch = new CopyMessage.Fetch(partition, incarnation);
        this.begunNanos = nowNanos;
        this.sentNanos = nowNanos - RESEND_NANOS;
    }

    List<Addressed> requests(Set<String> members, long nowNanos) {
        if (nowNanos - sentNanos < RESEND_NANOS) {
            return List.of();
        }
        sentNanos = nowNanos;
        return members.stream()
                .filter(member -> !replied.contains(member))
                .sorted()
                .map(member -> new Addressed(member, fetch))
                .toList();
    }

    void fetched(String member, Copy copy, long nowNanos) {
        replied.add(member);
        if (copy.version() > newest.version()) {
            newest = copy;
            receivedNanos = nowNanos;
        }
    }

    boolean isDone(Set<String> members, long nowNanos) {
        return isComplete() || replied.containsAll(members) || nowNanos - begunNanos >= TIMEOUT_NANOS;
    }

    private boolean isComplete() {
        return newest.version() > 0 && replied.containsAll(newest.witnesses());
    }

    /** The buckets as of {@link #receivedNanos}; empty if a grant may be missing from them. */
    Optional<HandoverState> state() {
        return isComplete() ? newest.state() : Optional.empty();
    }

    long receivedNanos() {
        return receivedNanos;
    }
}
