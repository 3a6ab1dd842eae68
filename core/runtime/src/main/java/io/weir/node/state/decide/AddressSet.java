package io.weir.node.state.decide;

import io.weir.protocol.http.value.IpAddress;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A set of IP networks, with 8 bytes for one of IPv4 and 17 for one of IPv6. Immutable; lookups do not allocate. */
public final class AddressSet {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /** Sorted and disjoint. Each has the address, and the prefix length in its lowest byte. */
    private final long[] v4;

    private final V6Networks v6;

    public AddressSet(List<IpNetwork> networks) {
        this(Builder.of(networks));
    }

    private AddressSet(Builder builder) {
        long[] all = builder.v4;
        Arrays.sort(all, 0, builder.v4Count);
        int kept = 0;
        for (int i = 0; i < builder.v4Count; i++) {
            if (kept == 0 || !covers(all[kept - 1], all[i] >>> 8)) {
                all[kept++] = all[i];
            }
        }
        v4 = Arrays.copyOf(all, kept);
        v6 = builder.v6;
        v6.finish();
    }

    /** Leaves out the texts that are no address or network. */
    public static AddressSet parse(List<String> texts) {
        return new AddressSet(
                texts.stream().flatMap(text -> IpNetwork.parse(text).stream()).toList());
    }

    /** Collects networks without keeping an object for each. It builds one set. */
    public static final class Builder {
        private long[] v4 = new long[0];
        private int v4Count;
        private final V6Networks v6 = new V6Networks();

        private static Builder of(List<IpNetwork> networks) {
            Builder builder = new Builder();
            networks.forEach(builder::add);
            return builder;
        }

        public void add(IpNetwork network) {
            if (!network.v4()) {
                v6.add(network);
                return;
            }
            if (v4Count == v4.length) {
                v4 = Arrays.copyOf(v4, grown(v4Count));
            }
            v4[v4Count++] = (network.high() >>> 24) | network.bits();
        }

        public int size() {
            return v4Count + v6.count;
        }

        public AddressSet build() {
            return new AddressSet(this);
        }
    }

    private static int grown(int size) {
        return size + size / 4 + 8;
    }

    /** The number of networks, without those that lie within another. */
    public int size() {
        return v4.length + v6.count;
    }

    /** @param address 4 or 16 bytes; an IPv4-mapped IPv6 address counts as IPv4 */
    public boolean contains(byte[] address) {
        if (address.length == 4) {
            return containsV4((int) INTS.get(address, 0));
        }
        long high = (long) LONGS.get(address, 0);
        long low = (long) LONGS.get(address, 8);
        return high == 0 && low >>> 32 == 0xffffL ? containsV4((int) low) : v6.contains(high, low);
    }

    private boolean containsV4(int bits) {
        long address = Integer.toUnsignedLong(bits);
        // No prefix has the length 255, so the search ends behind the last network that starts at or before the
        // address.
        int before = -Arrays.binarySearch(v4, (address << 8) | 0xff) - 2;
        return before >= 0 && covers(v4[before], address);
    }

    private static boolean covers(long network, long address) {
        return ((network >>> 8) ^ address) >>> (32 - (network & 0xff)) == 0;
    }

    /** Parallel arrays, which are sorted and disjoint after {@link #finish}. */
    private static final class V6Networks {
        private long[] highs = new long[0];
        private long[] lows = new long[0];
        private byte[] lengths = new byte[0];
        private int count;

        void add(IpNetwork network) {
            if (count == highs.length) {
                resize(grown(count));
            }
            highs[count] = network.high();
            lows[count] = network.low();
            lengths[count++] = (byte) network.bits();
        }

        private void resize(int size) {
            highs = Arrays.copyOf(highs, size);
            lows = Arrays.copyOf(lows, size);
            lengths = Arrays.copyOf(lengths, size);
        }

        void finish() {
            sort();
            int kept = 0;
            for (int i = 0; i < count; i++) {
                if (kept == 0 || !isIn(kept - 1, highs[i], lows[i])) {
                    swap(kept++, i);
                }
            }
            count = kept;
            resize(kept);
        }

        /** Heapsort, because the JDK sorts values of this width only as objects. */
        private void sort() {
            for (int i = count / 2 - 1; i >= 0; i--) {
                sink(i, count);
            }
            for (int end = count - 1; end > 0; end--) {
                swap(0, end);
                sink(0, end);
            }
        }

        private void sink(int start, int end) {
            int parent = start;
            while (2 * parent + 1 < end) {
                int left = 2 * parent + 1;
                int child = left + 1 < end && isBefore(left, left + 1) ? left + 1 : left;
                if (!isBefore(parent, child)) {
                    return;
                }
                swap(parent, child);
                parent = child;
            }
        }

        private boolean isBefore(int one, int other) {
            int order = compare(one, highs[other], lows[other]);
            return order == 0 ? Byte.compareUnsigned(lengths[one], lengths[other]) < 0 : order < 0;
        }

        private int compare(int index, long high, long low) {
            return highs[index] == high
                    ? Long.compareUnsigned(lows[index], low)
                    : Long.compareUnsigned(highs[index], high);
        }

        private void swap(int one, int other) {
            long high = highs[one];
            long low = lows[one];
            byte length = lengths[one];
            highs[one] = highs[other];
            lows[one] = lows[other];
            lengths[one] = lengths[other];
            highs[other] = high;
            lows[other] = low;
            lengths[other] = length;
        }

        boolean contains(long high, long low) {
            int from = 0;
            int to = count;
            while (from < to) {
                int middle = (from + to) >>> 1;
                if (compare(middle, high, low) <= 0) {
                    from = middle + 1;
                } else {
                    to = middle;
                }
            }
            return from > 0 && isIn(from - 1, high, low);
        }

        private boolean isIn(int index, long high, long low) {
            int bits = Byte.toUnsignedInt(lengths[index]);
            return (high & IpNetwork.highMask(bits)) == highs[index] && (low & IpNetwork.lowMask(bits)) == lows[index];
        }
    }

    /**
     * An IP network, with zero host bits. IPv4 occupies the upper 32 bits of {@code high}; IPv4-mapped IPv6 (RFC 4291
     * §2.5.5.2) counts as IPv4.
     *
     * @param bits the prefix length: 0 to 32, or to 128
     */
    public record IpNetwork(boolean v4, long high, long low, int bits) {
        private static final int MAPPED_BITS = 96;
        private static final long MAPPED = 0xffffL;

        public IpNetwork {
            high &= highMask(bits);
            low &= lowMask(bits);
        }

        static long highMask(int bits) {
            return bits == 0 ? 0 : bits >= 64 ? -1L : -1L << (64 - bits);
        }

        static long lowMask(int bits) {
            return bits <= 64 ? 0 : -1L << (128 - bits);
        }

        /** Parses {@code 10.0.0.0/8} or {@code ::1}. Empty if invalid, or if the prefix cuts through the IPv4-mapped range. */
        public static Optional<IpNetwork> parse(String text) {
            int slash = text.indexOf('/');
            String address = slash < 0 ? text : text.substring(0, slash);
            boolean v4 = address.indexOf(':') < 0;
            int max = v4 ? 32 : 128;
            int bits = slash < 0 ? max : IpAddress.number(text.substring(slash + 1), max);
            if (bits < 0) {
                return Optional.empty();
            }
            byte[] bytes = v4 ? IpAddress.v4(address) : IpAddress.v6(address);
            if (bytes == null) {
                return Optional.empty();
            }
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return v4
                    ? Optional.of(new IpNetwork(true, (long) buffer.getInt() << 32, 0, bits))
                    : ofV6(buffer.getLong(), buffer.getLong(), bits);
        }

        private static Optional<IpNetwork> ofV6(long high, long low, int bits) {
            if (high != 0 || low >>> 32 != MAPPED) {
                return Optional.of(new IpNetwork(false, high, low, bits));
            }
            return bits < MAPPED_BITS
                    ? Optional.empty()
                    : Optional.of(new IpNetwork(true, low << 32, 0, bits - MAPPED_BITS));
        }
    }
}
