package io.weir.node.policystate.decide;

import java.util.concurrent.atomic.AtomicLong;

/** An atomic number of a {@link SumAccount}. */
public interface SumCounter {
    long get();

    long addAndGet(long amount);

    long getAndSet(long value);

    boolean compareAndSet(long expected, long value);

    /** What a node has of a sum, and the log does not know of. */
    record Pair(SumCounter credit, SumCounter unreported) {
        public static Pair inHeap() {
            return new Pair(new InHeap(), new InHeap());
        }
    }

    /** Ends with the process. */
    final class InHeap extends AtomicLong implements SumCounter {
        private static final long serialVersionUID = 1;
    }
}
