package io.weir.node.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Lets edge nodes keep a coarse copy of a table of {@link Row#counts}: for each key, the <b>step</b> of its count, which is the count
 * shifted to the right. A reader first gets the rows above step 0, a page at a time, and from then on the rows that have changed their
 * step. Thread-safe.
 *
 * <p>A feed is not part of the replicated state. It begins with its first reader, and exists only in this voter's heap. A reader whose
 * feed is gone, or has dropped a change that the reader lacks, starts again with the first page.
 *
 * <p>The writer holds this object's lock from {@link #isWatched} to its last {@link #changed}. So each change is either in a feed, or
 * was made before that feed began.
 */
final class CountFeeds {
    static final int MAX_CHANGES = 16_384;
    static final int PAGE_ROWS = 10_000;
    static final int MAX_FEEDS = 32;

    /** The one that was read longest ago comes first. */
    private final List<Feed> feeds = new ArrayList<>();

    private static final class Feed {
        final long id;
        final String table;
        final int shift;
        final Deque<Row> changes = new ArrayDeque<>();
        /** The number of all changes so far. */
        long end;

        long endAtLastRead;

        Feed(long id, String table, int shift) {
            this.id = id;
            this.table = table;
            this.shift = shift;
        }

        boolean continues(FeedCursor cursor) {
            return cursor.feed() == id && cursor.changes() >= end - changes.size() && cursor.changes() <= end;
        }

        /** The oldest first. */
        Deque<Row> since(long number) {
            Deque<Row> missed = new ArrayDeque<>();
            for (Iterator<Row> back = changes.descendingIterator(); missed.size() < end - number; ) {
                missed.addFirst(back.next());
            }
            return missed;
        }
    }

    synchronized boolean isWatched(String table) {
        // A feed that has dropped an unread change is of no use to any of its readers.
        feeds.removeIf(feed -> feed.end - feed.endAtLastRead > MAX_CHANGES);
        return feeds.stream().anyMatch(feed -> feed.table.equals(table));
    }

    /** Call with the lock, once the table has the new count. */
    void changed(String table, byte[] key, long before, long after) {
        for (int i = 0; i < feeds.size(); i++) {
            Feed feed = feeds.get(i);
            if (before >>> feed.shift != after >>> feed.shift && feed.table.equals(table)) {
                feed.changes.add(new Row(key, Row.counts(after)));
                feed.end++;
                if (feed.changes.size() > MAX_CHANGES) {
                    feed.changes.remove();
                }
            }
        }
    }

    synchronized void drop(String table) {
        feeds.removeIf(feed -> feed.table.equals(table));
    }

    /**
     * Blocks on the disk while the reader lacks pages.
     *
     * @param ids for new feeds. Those of all voters must differ
     */
    Frame.Watched read(Tables tables, Frame.Watch watch, LongSupplier ids) {
        long index = tables.index(); // first: the rows may be later ones
        FeedCursor cursor;
        List<Row> rows = new ArrayList<>();
        boolean restarted;
        synchronized (this) {
            Feed feed = open(watch.table(), watch.shift(), ids);
            restarted = !feed.continues(watch.cursor());
            if (!restarted) {
                rows.addAll(feed.since(watch.cursor().changes()));
            }
            feed.endAtLastRead = feed.end;
            cursor = new FeedCursor(
                    feed.id, feed.end, restarted ? Row.NONE : watch.cursor().nextKey());
        }
        byte[] from = cursor.nextKey();
        if (from != null) {
            List<Row> page = tables.table(watch.table()).scan(from, PAGE_ROWS);
            page.stream()
                    .filter(row -> Row.count(row.value()) >>> watch.shift() > 0)
                    .forEach(rows::add);
            byte[] next =
                    page.size() < PAGE_ROWS ? null : page.get(PAGE_ROWS - 1).nextKey();
            cursor = new FeedCursor(cursor.feed(), cursor.changes(), next);
        }
        return new Frame.Watched(watch.id(), index, restarted, Row.pack(rows), cursor);
    }

    private Feed open(String table, int shift, LongSupplier ids) {
        Feed feed = feeds.stream()
                .filter(one -> one.table.equals(table) && one.shift == shift)
                .findFirst()
                .orElseGet(() -> new Feed(ids.getAsLong(), table, shift));
        feeds.remove(feed);
        feeds.add(feed);
        if (feeds.size() > MAX_FEEDS) {
            feeds.removeFirst();
        }
        return feed;
    }
}
