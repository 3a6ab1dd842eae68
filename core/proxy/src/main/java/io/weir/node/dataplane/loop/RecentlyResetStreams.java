package io.weir.node.dataplane.loop;

/** A connection's recently reset streams. Frames still in flight for them are not errors (RFC 9113 §5.1). */
public final class RecentlyResetStreams {
    /** More than the 200 streams that a client may have refused at once. */
    private static final int MAX = 256;

    private int[] ids = {};
    private int next;

    public void add(int id) {
        if (ids.length == 0) {
            ids = new int[MAX];
        }
        ids[next] = id;
        next = (next + 1) % MAX;
    }

    public boolean has(int id) {
        for (int one : ids) {
            if (one == id) {
                return true;
            }
        }
        return false;
    }
}
