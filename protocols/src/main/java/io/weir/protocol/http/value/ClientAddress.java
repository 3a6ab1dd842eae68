package io.weir.protocol.http.value;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * What an address counts as wherever clients are banned, throttled or queued: an IPv4 address, or the /64 that one IPv6 client controls.
 * An IPv6 address that stands for an IPv4 client counts as that client.
 */
public final class ClientAddress {
    /** {@code ::ffff:0:0/96} (RFC 4291 §2.5.5.2). */
    private static final byte[] MAPPED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};
    /** {@code 64:ff9b::/96}, behind which a translator puts all its IPv4 clients (RFC 6052). */
    private static final byte[] TRANSLATED = {0, 0x64, -1, (byte) 0x9b, 0, 0, 0, 0, 0, 0, 0, 0};

    private static final int V4_BYTES = 4;
    private static final int V6_NETWORK_BYTES = 8;

    private ClientAddress() {}

    /** @param address of 4 or 16 bytes, as in all methods */
    public static boolean isV4(byte[] address) {
        return address.length <= V4_BYTES || startsWith(address, MAPPED) || startsWith(address, TRANSLATED);
    }

    private static boolean startsWith(byte[] address, byte[] prefix) {
        return Arrays.equals(address, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Where the bytes that count begin. */
    public static int start(byte[] address) {
        return isV4(address) ? Math.max(0, address.length - V4_BYTES) : 0;
    }

    public static int end(byte[] address) {
        return isV4(address) ? address.length : V6_NETWORK_BYTES;
    }

    /** The 4 or 8 bytes that count. */
    public static byte[] bytes(byte[] address) {
        return Arrays.copyOfRange(address, start(address), end(address));
    }

    /** The same in hex digits. */
    public static String key(byte[] address) {
        return HexFormat.of().formatHex(address, start(address), end(address));
    }
}
