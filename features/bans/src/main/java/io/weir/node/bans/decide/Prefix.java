package io.weir.node.bans.decide;

import io.weir.protocol.http.value.ClientAddress;
import io.weir.protocol.http.value.IpAddress;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * A network that can be banned. The smallest is one {@link ClientAddress}.
 *
 * @param value the first 64 bits, with zeros after {@code bits}
 */
public record Prefix(boolean v4, long value, int bits) {

    public Prefix {
        value &= mask(bits);
    }

    /** @param address 4 or 16 bytes */
    public static Prefix of(byte[] address) {
        boolean v4 = ClientAddress.isV4(address);
        return new Prefix(v4, valueOf(address), v4 ? 32 : 64);
    }

    /** Parses an address or a network. Less than a /64 of IPv6 stands for its /64. */
    public static Optional<Prefix> parse(String text) {
        int slash = text.indexOf('/');
        byte[] address = IpAddress.parse(slash < 0 ? text : text.substring(0, slash));
        if (address == null) {
            return Optional.empty();
        }
        Prefix smallest = of(address);
        if (slash < 0) {
            return Optional.of(smallest);
        }
        boolean writtenAsV6 = text.contains(":");
        int bits = IpAddress.number(text.substring(slash + 1), writtenAsV6 ? 128 : 32)
                - (writtenAsV6 && smallest.v4 ? 96 : 0);
        return bits < 1
                ? Optional.empty()
                : Optional.of(new Prefix(smallest.v4, smallest.value, Math.min(bits, smallest.bits)));
    }

    static long valueOf(byte[] address) {
        int start = ClientAddress.start(address);
        return read(address, start, ClientAddress.end(address) - start);
    }

    /** The bytes fill the result from its highest bit. */
    private static long read(byte[] bytes, int start, int count) {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value |= (bytes[start + i] & 0xffL) << (56 - 8 * i);
        }
        return value;
    }

    /** @param bits from 1 to 64 */
    static long mask(int bits) {
        return -1L << (64 - bits);
    }

    public boolean covers(Prefix other) {
        return v4 == other.v4 && bits <= other.bits && (other.value & mask(bits)) == value;
    }

    /** Part of the stored format. */
    @Override
    public String toString() {
        if (v4) {
            return (value >>> 56) + "." + (value >>> 48 & 0xff) + "." + (value >>> 40 & 0xff) + "."
                    + (value >>> 32 & 0xff) + (bits == 32 ? "" : "/" + bits);
        }
        StringJoiner groups = new StringJoiner(":", "", "::/" + bits);
        for (long rest = value; rest != 0; rest <<= 16) {
            groups.add(Long.toHexString(rest >>> 48));
        }
        return groups.toString();
    }
}
