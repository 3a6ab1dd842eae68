package io.weir.node.state.decide;

import io.weir.protocol.http.value.IpAddress;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A set of IP networks. Immutable; lookups do not allocate. */
public final class AddressSet {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final NetworkTrie v4;
    private final NetworkTrie v6;

    public AddressSet(List<IpNetwork> networks) {
        v4 = new NetworkTrie(networks.stream().filter(IpNetwork::v4).toList());
        v6 = new NetworkTrie(networks.stream().filter(one -> !one.v4()).toList());
    }

    /** @param address 4 or 16 bytes; an IPv4-mapped IPv6 address counts as IPv4 */
    public boolean contains(byte[] address) {
        if (address.length == 4) {
            return v4.contains((long) (int) INTS.get(address, 0) << 32, 0);
        }
        long high = (long) LONGS.get(address, 0);
        long low = (long) LONGS.get(address, 8);
        return high == 0 && low >>> 32 == 0xffffL ? v4.contains(low << 32, 0) : v6.contains(high, low);
    }

    /**
     * A prefix set for keys of up to 128 bits (Poptrie: Asai and Ohara, SIGCOMM 2015). Each node consumes six bits and
     * holds two bitmaps (covered branches, branches with children) and its first child's index; children are found by
     * population count. A subtree with one prefix collapses into a leaf, so there are about as many nodes as prefixes.
     * Immutable; lookups do not allocate.
     */
    private static final class NetworkTrie {
        private static final int STRIDE = 6;

        /** Each node's covered and child bitmaps; both are zero for a single-prefix leaf. */
        private long[] bitmaps = new long[16];

        /** Each node's first child index, or a leaf's prefix index. */
        private int[] indexes = new int[8];

        private int nodes;
        private final long[] prefixes;
        private final int[] bits;

        NetworkTrie(List<IpNetwork> networks) {
            IpNetwork[] sorted = withoutCovered(networks);
            prefixes = new long[sorted.length * 2];
            bits = new int[sorted.length];
            for (int i = 0; i < sorted.length; i++) {
                prefixes[i * 2] = sorted[i].high();
                prefixes[i * 2 + 1] = sorted[i].low();
                bits[i] = sorted[i].bits();
            }
            if (sorted.length > 0) {
                nodes = 1;
                fill(0, 0, sorted.length, 0);
            }
            bitmaps = Arrays.copyOf(bitmaps, nodes * 2);
            indexes = Arrays.copyOf(indexes, nodes);
        }

        /** Sorts the networks and drops those contained in another. */
        private static IpNetwork[] withoutCovered(List<IpNetwork> networks) {
            IpNetwork[] sorted = networks.toArray(IpNetwork[]::new);
            Arrays.sort(
                    sorted,
                    Comparator.comparing(IpNetwork::high, Long::compareUnsigned)
                            .thenComparing(IpNetwork::low, Long::compareUnsigned)
                            .thenComparingInt(IpNetwork::bits));
            int count = 0;
            for (IpNetwork network : sorted) {
                if (count == 0 || !covers(sorted[count - 1], network)) {
                    sorted[count++] = network;
                }
            }
            return Arrays.copyOf(sorted, count);
        }

        private static boolean covers(IpNetwork wide, IpNetwork narrow) {
            return ((wide.high() ^ narrow.high()) & IpNetwork.highMask(wide.bits())) == 0
                    && ((wide.low() ^ narrow.low()) & IpNetwork.lowMask(wide.bits())) == 0;
        }

        /** Builds {@code node} at bit depth {@code offset} from the prefixes {@code [from, to)}. */
        private void fill(int node, int from, int to, int offset) {
            if (to - from == 1) {
                indexes[node] = from;
                return;
            }
            long covered = 0;
            long more = 0;
            for (int i = from; i < to; i++) {
                int slot = slot(prefixes[i * 2], prefixes[i * 2 + 1], offset);
                int open = offset + STRIDE - bits[i];
                if (open >= 0) {
                    covered |= (open >= STRIDE ? -1L : (1L << (1 << open)) - 1) << slot;
                } else {
                    more |= 1L << slot;
                }
            }
            int first = nodes;
            nodes += Long.bitCount(more);
            reserve();
            bitmaps[node * 2] = covered;
            bitmaps[node * 2 + 1] = more;
            indexes[node] = first;
            fillChildren(first, from, to, offset);
        }

        private void fillChildren(int firstChild, int from, int to, int offset) {
            int child = firstChild;
            int start = from;
            while (start < to) {
                int slot = slot(prefixes[start * 2], prefixes[start * 2 + 1], offset);
                int end = start + 1;
                while (end < to && slot(prefixes[end * 2], prefixes[end * 2 + 1], offset) == slot) {
                    end++;
                }
                if (bits[start] > offset + STRIDE) {
                    fill(child++, start, end, offset + STRIDE);
                }
                start = end;
            }
        }

        private void reserve() {
            if (indexes.length < nodes) {
                int room = Math.max(nodes, indexes.length * 2);
                indexes = Arrays.copyOf(indexes, room);
                bitmaps = Arrays.copyOf(bitmaps, room * 2);
            }
        }

        /** The six bits at {@code offset}, zero-padded at the end. */
        private static int slot(long high, long low, int offset) {
            long window =
                    offset == 0 ? high : offset < 64 ? high << offset | low >>> (64 - offset) : low << (offset - 64);
            return (int) (window >>> (64 - STRIDE));
        }

        boolean contains(long high, long low) {
            if (nodes == 0) {
                return false;
            }
            int node = 0;
            for (int offset = 0; ; offset += STRIDE) {
                long covered = bitmaps[node * 2];
                long more = bitmaps[node * 2 + 1];
                if ((covered | more) == 0) {
                    return isIn(indexes[node], high, low);
                }
                long way = 1L << slot(high, low, offset);
                if ((covered & way) != 0) {
                    return true;
                }
                if ((more & way) == 0) {
                    return false;
                }
                node = indexes[node] + Long.bitCount(more & way - 1);
            }
        }

        private boolean isIn(int prefix, long high, long low) {
            return ((prefixes[prefix * 2] ^ high) & IpNetwork.highMask(bits[prefix])) == 0
                    && ((prefixes[prefix * 2 + 1] ^ low) & IpNetwork.lowMask(bits[prefix])) == 0;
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
