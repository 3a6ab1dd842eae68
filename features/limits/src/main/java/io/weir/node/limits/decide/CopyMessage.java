package io.weir.node.limits.decide;

import java.util.List;
import java.util.Optional;

/** The protocol between owners and the witnesses of their slow buckets. Messages may be lost, duplicated or reordered. */
public sealed interface CopyMessage extends MemberMessage {
    int partition();

    /** Of the owner that sends or receives the message. */
    long incarnation();

    /**
     * Owner to witness.
     *
     * @param whole the copy has all buckets, not only those changed since the witness's last confirmation
     */
    record Store(int partition, long incarnation, boolean whole, Copy copy) implements CopyMessage {}

    /** Witness to owner: it has all changes up to this version. */
    record Stored(int partition, long incarnation, long version) implements CopyMessage {}

    /** New owner to member. From then on the member confirms nothing to earlier owners. */
    record Fetch(int partition, long incarnation) implements CopyMessage {}

    /** Member to new owner: its copy from the preceding incarnation. */
    record Fetched(int partition, long incarnation, Copy copy) implements CopyMessage {}

    /** @param state empty if the owner has suspended copying, which invalidates earlier versions */
    record Copy(long version, List<String> witnesses, Optional<HandoverState> state) {
        static final Copy NONE = new Copy(0, List.of(), Optional.empty());

        public Copy {
            witnesses = List.copyOf(witnesses);
        }
    }

    /** A message and the member that it is for. */
    record Addressed(String node, CopyMessage message) {}
}
