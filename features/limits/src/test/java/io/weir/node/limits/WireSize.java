package io.weir.node.limits;

import io.weir.node.limits.decide.MemberMessage;

/** For simulations. */
public final class WireSize {
    private WireSize() {}

    /** The bytes of a batch with only this message, without the transport's headers. */
    public static int of(MemberMessage message) {
        BatchWriter batch = new BatchWriter("UniqueAddress(pekko://weir@10.100.100.100:7355,1234567890123456789)");
        batch.add(message);
        return batch.size();
    }
}
