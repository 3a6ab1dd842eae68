package io.weir.node.limits.decide;

import com.github.benmanes.caffeine.cache.Interner;
import io.weir.node.limits.decide.BucketKey.StandingShares;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The history of silent members since the owner began serving. Lets buckets, even unused ones, be settled lazily. A
 * bucket is empty at the start of its timeline.
 */
final class SilenceTimeline {
    /** Beyond this the oldest segments are dropped, and buckets that need them start empty after them. */
    private static final int MAX = 256;

    /** Segments that ended longer ago are summarized for a successor. */
    private static final long DETAILED_NANOS = 500_000_000;

    /** Stands for all silent members in a summary. */
    private static final String ALL = "all";

    /**
     * A member that may be using its share.
     *
     * @param members the smallest membership view it may have
     * @param gainsFromNanos its share is empty until then; {@link #LONG_AGO} before the start if unknown. It precedes
     *     activation by one lease lifetime, so that current grants leave room for the share's gains
     */
    record Silent(String member, Collection<String> members, long gainsFromNanos) {}

    /** The members that were silent from this time until the next segment. */
    record Segment(long fromNanos, List<Silent> silent) {
        /** Views are compared by identity, because they may have hundreds of members. The partitions of a node share them. */
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(Object other) {
            return other instanceof Segment that
                    && fromNanos == that.fromNanos
                    && silent.size() == that.silent.size()
                    && IntStream.range(0, silent.size())
                            .allMatch(i -> silent.get(i).members()
                                    == that.silent.get(i).members())
                    && silent.equals(that.silent);
        }

        @Override
        public int hashCode() {
            int hash = Long.hashCode(fromNanos);
            for (Silent one : silent) {
                hash = 31 * hash + System.identityHashCode(one.members()) + Long.hashCode(one.gainsFromNanos());
            }
            return hash;
        }
    }

    /** A pause of a node adds the same segments to the timelines of all its partitions, which are up to 1,024. */
    private static final Interner<Segment> SEGMENTS = Interner.newWeakInterner();

    /** Long enough for any share to have filled. */
    static final long LONG_AGO = Long.MAX_VALUE / 4;

    private final List<Segment> segments = new ArrayList<>();

    SilenceTimeline(long beginNanos) {
        segments.add(new Segment(beginNanos, List.of()));
    }

    /** Rebases a former owner's timeline, so that its handover time becomes {@code nowNanos}. */
    static SilenceTimeline of(List<HandoverState.Aged> aged, long nowNanos) {
        SilenceTimeline timeline = new SilenceTimeline(nowNanos);
        timeline.segments.clear();
        aged.forEach(segment -> timeline.segments.add(new Segment(
                nowNanos - segment.ageNanos(),
                segment.silent().stream()
                        .map(silent -> new Silent(silent.member(), silent.members(), nowNanos - silent.gainsForNanos()))
                        .toList())));
        return timeline;
    }

    /** The timeline for a successor, which only needs it for unused buckets. Distributed data keeps it, so it must be short. */
    List<HandoverState.Aged> aged(long nowNanos) {
        return summarized(indexOf(nowNanos - DETAILED_NANOS)).stream()
                .map(segment -> new HandoverState.Aged(
                        nowNanos - segment.fromNanos(),
                        segment.silent().stream()
                                .map(silent -> new HandoverState.Silent(
                                        silent.member(),
                                        List.copyOf(silent.members()),
                                        nowNanos - silent.gainsFromNanos()))
                                .toList()))
                .toList();
    }

    /**
     * Replaces the segments before {@code kept} by at most three that leave an unused bucket no more tokens. It gains nothing for
     * as long as members were silent, and then loses what shares of the whole rate gain in the longest silence.
     */
    private List<Segment> summarized(int kept) {
        long silentNanos = 0;
        long gainNanos = 0;
        long endNanos = 0;
        boolean any = false;
        for (int i = 0; i < kept; i++) {
            Segment segment = segments.get(i);
            if (!segment.silent().isEmpty()) {
                any = true;
                endNanos = segments.get(i + 1).fromNanos();
                silentNanos += endNanos - segment.fromNanos();
                for (Silent one : segment.silent()) {
                    gainNanos = Math.max(gainNanos, Math.min(LONG_AGO, endNanos - one.gainsFromNanos()));
                }
            }
        }
        if (!any) {
            return segments;
        }
        List<Segment> summary = new ArrayList<>(List.of(
                new Segment(begin() + silentNanos, List.of()),
                new Segment(endNanos, List.of(new Silent(ALL, List.of(ALL), endNanos - gainNanos))),
                new Segment(endNanos, List.of())));
        summary.addAll(segments.subList(kept, segments.size()));
        return summary;
    }

    /** The silent members change; never earlier than the last change. */
    void change(long fromNanos, List<Silent> silent) {
        Segment last = segments.getLast();
        if (last.silent().equals(silent)) {
            return;
        }
        long from = last.fromNanos() - fromNanos > 0 ? last.fromNanos() : fromNanos;
        segments.add(SEGMENTS.intern(new Segment(from, List.copyOf(silent))));
    }

    boolean hasSilentMembers() {
        return !segments.getLast().silent().isEmpty();
    }

    /** Whether buckets have filled at their whole rate since then. */
    boolean isUndisturbedSince(long sinceNanos) {
        return !hasSilentMembers() && segments.getLast().fromNanos() - sinceNanos <= 0;
    }

    /** Whether more than half of a bucket's rate was reserved for silent members at some time since then. */
    boolean wasMostlyDeducted(BucketKey key, long sinceNanos) {
        for (int index = indexOf(sinceNanos); index < segments.size(); index++) {
            if (deducted(index, key) > 0.5) {
                return true;
            }
        }
        return false;
    }

    boolean isLong() {
        return segments.size() > MAX;
    }

    /** Drops the older half; all buckets must be settled first. */
    void shorten() {
        segments.subList(0, segments.size() / 2).clear();
    }

    long begin() {
        return segments.getFirst().fromNanos();
    }

    int size() {
        return segments.size();
    }

    /** The segment that holds this time. */
    int indexOf(long nanos) {
        int index = segments.size() - 1;
        while (index > 0 && segments.get(index).fromNanos() - nanos > 0) {
            index--;
        }
        return index;
    }

    /** The end of a segment, or {@code nowNanos} for the last. */
    long end(int index, long nowNanos) {
        if (index + 1 == segments.size()) {
            return nowNanos;
        }
        long end = segments.get(index + 1).fromNanos();
        return end - nowNanos > 0 ? nowNanos : end;
    }

    /** The most tokens that shares can hold at a time in a segment. A share starts empty and refills at its part of the rate. */
    double held(int index, BucketKey key, long nanos) {
        List<Silent> silent = segments.get(index).silent();
        if (silent.isEmpty() || !key.limit().shared()) {
            return 0;
        }
        double burst = key.limit().burst();
        double sum = 0;
        for (Silent one : silent) {
            double gained =
                    key.limit().ratePerSecond() * LimitTimes.longer(Math.max(0, nanos - one.gainsFromNanos())) / 1e9;
            sum += StandingShares.of(key, one.member(), one.members()) * Math.min(burst, gained);
        }
        return Math.min(burst, sum);
    }

    /** The part of a bucket's rate that silent members may be spending during a segment, 0 to 1. */
    double deducted(int index, BucketKey key) {
        List<Silent> silent = segments.get(index).silent();
        if (silent.isEmpty() || !key.limit().shared()) {
            return 0;
        }
        double sum = 0;
        for (Silent one : silent) {
            sum += StandingShares.of(key, one.member(), one.members());
        }
        // Thirds do not add up to 1 exactly.
        return sum > 1 - 1e-9 ? 1 : sum;
    }
}
