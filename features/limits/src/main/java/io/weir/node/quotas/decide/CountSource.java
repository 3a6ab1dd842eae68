package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.WaitingRequests.Request;

/** Where a node reads the counts that it lacks: from the {@link #LEADER}, or with regions or standing credit from the {@link NearestCopy}. */
interface CountSource {
    /** The leader has every count. It is read in a step, so reads take turns with writes. */
    CountSource LEADER = new CountSource() {
        @Override
        public boolean has(long index) {
            return true;
        }

        @Override
        public long nextMinIndex(CountView view, long recallIndex) {
            return view.recentIndex();
        }

        @Override
        public boolean looksUp(Request request) {
            return false;
        }

        @Override
        public boolean outlastsCuts() {
            return false;
        }
    };

    /** Whether it is known to have the counts of this index. */
    boolean has(long index);

    /**
     * The index to which the next write raises the view's minimum index.
     *
     * @param recallIndex that of a recall which the write replies to; otherwise 0
     */
    long nextMinIndex(CountView view, long recallIndex);

    /** Whether the request waits for a lookup, and so for no step. */
    boolean looksUp(Request request);

    /** Whether nodes go on using their credit while they are cut off, possibly for hours. */
    boolean outlastsCuts();
}
