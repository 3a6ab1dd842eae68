package io.weir.node.limits.decide;

/** Moves the buckets of a region from one of its members to another; see {@link RegionOwner}. */
public sealed interface TakeoverMessage extends MemberMessage {
    /** The sender is the first of the region's members, and is about to own its buckets. */
    record Takeover() implements TakeoverMessage {}

    /** The buckets of one partition. They precede {@link Yielded}. */
    record Handover(HandoverState state) implements TakeoverMessage {}

    /**
     * The sender owns nothing.
     *
     * @param incarnation the highest that it has seen of owners other than the receiver
     * @param resigned the sender stops, and will never own anything again
     */
    record Yielded(long incarnation, boolean resigned) implements TakeoverMessage {}
}
