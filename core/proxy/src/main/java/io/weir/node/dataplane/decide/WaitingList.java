package io.weir.node.dataplane.decide;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Waiting work in the order of its arrival. Entries link themselves, so that none allocates, and each can leave at once. */
public final class WaitingList {
    private @Nullable Entry oldest;
    private @Nullable Entry newest;
    private int size;

    /** A request or a handshake that waits for its event loop. It is called at most once each time that it waits, and must not throw. */
    public abstract static class Entry {
        private @Nullable WaitingList list;
        private @Nullable Entry older;
        private @Nullable Entry newer;
        private long since;

        protected abstract void serve();

        protected abstract void reject();

        /** Does nothing unless it is waiting. */
        public final void leave() {
            if (list != null) {
                list.remove(this);
            }
        }
    }

    WaitingList() {}

    int size() {
        return size;
    }

    void add(Entry entry, long now) {
        entry.list = this;
        entry.since = now;
        entry.older = newest;
        if (newest == null) {
            oldest = entry;
        } else {
            newest.newer = entry;
        }
        newest = entry;
        size++;
    }

    boolean hasWaitedSince(long time) {
        return oldest != null && oldest.since - time <= 0;
    }

    Entry takeOldest() {
        return remove(Objects.requireNonNull(oldest));
    }

    Entry takeNewest() {
        return remove(Objects.requireNonNull(newest));
    }

    private Entry remove(Entry entry) {
        if (entry.older == null) {
            oldest = entry.newer;
        } else {
            entry.older.newer = entry.newer;
        }
        if (entry.newer == null) {
            newest = entry.older;
        } else {
            entry.newer.older = entry.older;
        }
        entry.list = null;
        entry.older = null;
        entry.newer = null;
        size--;
        return entry;
    }
}
