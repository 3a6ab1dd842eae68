package io.weir.node.decide.protect;

import io.weir.protocol.http.value.IpAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An IP network, with zero host bits. IPv4 occupies the upper 32 bits of {@code high}; IPv4-mapped IPv6 (RFC 4291
 * §2.5.5.2) counts as IPv4.
 *
 * @param bits the prefix length: 0 to 32, or to 128
 */
public record Network(boolean v4, long high, long low, int bits) {
    private static final int MAPPED_BITS = 96;
    private static final long MAPPED = 0xffffL;

    public Network {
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
    public static Optional<Network> parse(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        boolean v4 = address.indexOf(':') < 0;
        int most = v4 ? 32 : 128;
        int bits = slash < 0 ? most : IpAddress.number(text.substring(slash + 1), most);
        if (bits < 0) {
            return Optional.empty();
        }
        byte[] bytes = v4 ? IpAddress.v4(address) : IpAddress.v6(address);
        if (bytes == null) {
            return Optional.empty();
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return v4
                ? Optional.of(new Network(true, (long) buffer.getInt() << 32, 0, bits))
                : ofV6(buffer.getLong(), buffer.getLong(), bits);
    }

    private static Optional<Network> ofV6(long high, long low, int bits) {
        if (high != 0 || low >>> 32 != MAPPED) {
            return Optional.of(new Network(false, high, low, bits));
        }
        return bits < MAPPED_BITS ? Optional.empty() : Optional.of(new Network(true, low << 32, 0, bits - MAPPED_BITS));
    }
}
