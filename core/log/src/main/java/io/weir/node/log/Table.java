package io.weir.node.log;

import java.util.List;

/**
 * Rows that need not fit in the heap, in the order of their keys as unsigned bytes. Every node has the followed tables. Only voters have
 * those whose names start with {@link Change#UNFOLLOWED}. Thread-safe; reads take no lock.
 */
public interface Table {
    /** Tables with this prefix have rows that are written once and seldom read, and so gain nothing from staying in the heap. */
    String ARCHIVE = "archive-";

    Table EMPTY = new Table() {
        @Override
        public byte[] get(byte[] key) {
            return Row.NONE;
        }

        @Override
        public List<Row> scan(byte[] from, int limit) {
            return List.of();
        }
    };

    /** Empty if there is no such row. */
    byte[] get(byte[] key);

    /** The rows from this key on; fewer than the limit only at the end. Takes milliseconds. */
    List<Row> scan(byte[] from, int limit);

    static boolean isArchive(String name) {
        return name.startsWith(ARCHIVE);
    }

    /** The name of an unfollowed table that is not needed after that time, in seconds since 1970. */
    static String expiring(String kind, long epochSecond) {
        return Change.UNFOLLOWED + kind + '@' + epochSecond;
    }

    /** The time of {@link #expiring}; the highest number for other tables. */
    static long expiry(String name) {
        int at = name.indexOf('@');
        return at < 0 ? Long.MAX_VALUE : Long.parseLong(name.substring(at + 1));
    }
}
