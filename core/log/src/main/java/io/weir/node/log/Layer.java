package io.weir.node.log;

import java.security.SecureRandom;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Changed rows of a table, the removed ones with an empty value. They are packed into a few large arrays, because an object for each
 * would make every garbage collection slow. One thread changes it; any may read it.
 */
final class Layer {
    private static final int PAGE_BITS = 16;
    private static final int PAGE_BYTES = 1 << PAGE_BITS;
    private static final int MIN_PAGE_BYTES = 256;

    /** Of its lengths and its slots. */
    private static final int ROW_OVERHEAD = 16;

    private static final int FREE = -1;

    /** Clients cannot choose keys that collide. */
    private static final long SEED = new SecureRandom().nextLong();

    private volatile Store store = new Store(16);
    private long bytes;

    /** The index of the entry after which it was closed; 0 while it is open. */
    private long end;

    /** Rows in the format of {@link Row#pack}, in the order of their changes, and a hash table with the address of each key's last one. */
    private static final class Store {
        final AtomicIntegerArray slots;
        volatile byte[][] pages = {};
        int used;
        int rows;
        long written;

        Store(int capacity) {
            int[] free = new int[capacity];
            Arrays.fill(free, FREE);
            slots = new AtomicIntegerArray(free);
        }

        /** The slot of the key, or the free one that it would get. */
        int find(byte[] key, int start, int length) {
            int mask = slots.length() - 1;
            for (int slot = hash(key, start, length) & mask; ; slot = (slot + 1) & mask) {
                int address = slots.get(slot);
                if (address == FREE || compare(address, key, start, length) == 0) {
                    return slot;
                }
            }
        }

        int compare(int address, byte[] key, int start, int length) {
            byte[] page = page(address);
            int at = offset(address);
            int own = Row.start(page, at);
            return Arrays.compareUnsigned(page, own, own + Row.length(page, at), key, start, start + length);
        }

        int compare(int address, int other) {
            byte[] page = page(other);
            return compare(address, page, Row.start(page, offset(other)), Row.length(page, offset(other)));
        }

        byte[] page(int address) {
            return pages[address >>> PAGE_BITS];
        }

        byte[] value(int address) {
            byte[] page = page(address);
            return Row.field(page, Row.end(page, offset(address)));
        }

        boolean isRemoved(int address) {
            byte[] page = page(address);
            return Row.length(page, Row.end(page, offset(address))) == 0;
        }

        Row row(int address) {
            return new Row(Row.field(page(address), offset(address)), value(address));
        }

        /** Returns the address. A page that is too small is replaced by a copy, so readers of the former one see no difference. */
        int append(byte[] from, int start, int length) {
            byte[][] all = pages;
            int last = all.length - 1;
            if (last < 0 || used + length > PAGE_BYTES) {
                all = Arrays.copyOf(all, ++last + 1);
                if (last > 0) {
                    all[last - 1] = Arrays.copyOf(all[last - 1], used);
                }
                all[last] = new byte[Math.max(length, last == 0 ? MIN_PAGE_BYTES : PAGE_BYTES)];
                used = 0;
            } else if (used + length > all[last].length) {
                all = all.clone();
                all[last] = Arrays.copyOf(all[last], Math.min(PAGE_BYTES, 2 * (used + length)));
            }
            pages = all;
            System.arraycopy(from, start, all[last], used, length);
            used += length;
            written += length;
            return last << PAGE_BITS | (used - length);
        }

        IntStream addresses() {
            return IntStream.range(0, slots.length()).map(slots::get).filter(address -> address != FREE);
        }
    }

    private static int offset(int address) {
        return address & (PAGE_BYTES - 1);
    }

    private static int hash(byte[] key, int start, int length) {
        long hash = SEED;
        for (int i = start; i < start + length; i++) {
            hash = Long.rotateLeft((hash ^ key[i]) * 0x9E3779B97F4A7C15L, 29);
        }
        return (int) ((hash * 0xD6E8FEB86659FD93L) >>> Integer.SIZE);
    }

    /** Null if this layer has not changed the row. */
    byte @Nullable [] get(byte[] key) {
        Store now = store;
        int address = now.slots.get(now.find(key, 0, key.length));
        // Another key may have taken the free slot meanwhile.
        return address == FREE || now.compare(address, key, 0, key.length) != 0 ? null : now.value(address);
    }

    void put(byte[] key, byte[] value) {
        if (2 * store.rows >= store.slots.length() || store.written > bytes + PAGE_BYTES + bytes / 2) {
            store = compacted(store);
        }
        Store now = store;
        int slot = now.find(key, 0, key.length);
        int before = now.slots.get(slot);
        if (before == FREE) {
            now.rows++;
            bytes += key.length + value.length + ROW_OVERHEAD;
        } else {
            byte[] page = now.page(before);
            bytes += value.length - Row.length(page, Row.end(page, offset(before)));
        }
        byte[] packed = Row.pack(key, value);
        now.slots.set(slot, now.append(packed, 0, packed.length));
    }

    /** Any thread. Its present rows, for any other. They share the pages, which only grow. */
    Layer fixed() {
        Store now = store;
        Store copy = new Store(now.slots.length());
        for (int slot = 0; slot < now.slots.length(); slot++) {
            copy.slots.setPlain(slot, now.slots.get(slot));
        }
        copy.pages = now.pages;
        Layer fixed = new Layer();
        fixed.store = copy;
        return fixed;
    }

    /** Without the rows that later ones have replaced, and with room for more. */
    private static Store compacted(Store old) {
        Store next = new Store(Integer.highestOneBit(Math.max(8, 3 * old.rows)) * 2);
        boolean sameSlots = next.slots.length() == old.slots.length();
        for (int from = 0; from < old.slots.length(); from++) {
            int address = old.slots.getPlain(from);
            if (address != FREE) {
                byte[] page = old.page(address);
                int at = offset(address);
                int slot = sameSlots ? from : next.find(page, Row.start(page, at), Row.length(page, at));
                next.slots.setPlain(slot, next.append(page, at, Row.end(page, Row.end(page, at)) - at));
            }
        }
        next.rows = old.rows;
        return next;
    }

    /** About the heap that it takes. It depends only on its rows, so it is the same on all nodes. */
    long bytes() {
        return bytes;
    }

    long end() {
        return end;
    }

    void close(long index) {
        end = index;
    }

    /** Its rows for {@link Row#unpack}, where a later one replaces an earlier one. Most are the arrays themselves. */
    List<byte[]> pages() {
        Store now = store;
        List<byte[]> all = new ArrayList<>(List.of(now.pages));
        if (!all.isEmpty()) {
            all.add(Arrays.copyOf(all.removeLast(), now.used));
        }
        return all;
    }

    /** Any thread. Passes on the rows between two keys that are not removed, in no order. The last key may be null, and may fall meanwhile. */
    void forEachPresent(byte[] from, Supplier<byte @Nullable []> last, Consumer<Row> to) {
        Store now = store;
        for (int slot = 0; slot < now.slots.length(); slot++) {
            int address = now.slots.get(slot);
            if (address != FREE && !now.isRemoved(address) && now.compare(address, from, 0, from.length) >= 0) {
                byte[] until = last.get();
                if (until == null || now.compare(address, until, 0, until.length) <= 0) {
                    to.accept(now.row(address));
                }
            }
        }
    }

    /** Any thread, once it is closed. Each row is made when it is read. */
    List<Row> sorted() {
        Store now = store;
        int[] addresses = now.addresses().toArray();
        // In the order of their changes, neighbours share a page, and a sorted batch is sorted already.
        Arrays.sort(addresses);
        sort(now, addresses.clone(), addresses, 0, addresses.length);
        return new AbstractList<>() {
            @Override
            public Row get(int index) {
                return now.row(addresses[index]);
            }

            @Override
            public int size() {
                return addresses.length;
            }
        };
    }

    /** Merge sort; both arrays start equal. The JDK sorts numbers only by their own order. */
    private static void sort(Store store, int[] from, int[] to, int start, int end) {
        if (end - start > 1) {
            int middle = (start + end) >>> 1;
            sort(store, to, from, start, middle);
            sort(store, to, from, middle, end);
            boolean ordered = store.compare(from[middle - 1], from[middle]) <= 0;
            for (int i = start, left = start, right = middle; i < end; i++) {
                boolean first =
                        right == end || left < middle && (ordered || store.compare(from[left], from[right]) <= 0);
                to[i] = from[first ? left++ : right++];
            }
        }
    }
}
