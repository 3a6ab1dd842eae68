package io.weir.node.dataplane.decide;

import io.weir.protocol.http.value.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Parses a PROXY header from a connection's first bytes. Strict, because parsers that disagree would allow address
 * spoofing. Pure.
 */
public final class ProxyHeaderReader {
    /** The version 2 size limit; real headers have a few hundred bytes. */
    public static final int MAX_BYTES = 4096;

    private static final byte[] LINE = "PROXY ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SIGNATURE = {'\r', '\n', '\r', '\n', 0, '\r', '\n', 'Q', 'U', 'I', 'T', '\n'};

    /** The version 1 limit, including CRLF. */
    private static final int MAX_LINE_LENGTH = 107;

    private static final int FIXED = 16;
    private static final int OWN = 0x20;
    private static final int PROXIED = 0x21;
    private static final int UNSPECIFIED = 0;
    private static final int TCP4 = 0x11;
    private static final int TCP6 = 0x21;
    private static final int UNIX_STREAM = 0x31;
    private static final int UNIX_BYTES = 216;
    private static final int CHECKSUM = 3;

    private ProxyHeaderReader() {}

    /** @param received all bytes so far; any after the header are ignored */
    public static ProxyParseResult read(byte[] received) {
        if (begins(received, LINE)) {
            return line(received);
        }
        if (!begins(received, SIGNATURE)) {
            return ProxyParseResult.Other.MALFORMED;
        }
        return received.length < FIXED ? ProxyParseResult.Other.MORE : binary(received);
    }

    /** Compares only the bytes received so far. */
    private static boolean begins(byte[] received, byte[] with) {
        int count = Math.min(received.length, with.length);
        return Arrays.equals(received, 0, count, with, 0, count);
    }

    private static ProxyParseResult line(byte[] received) {
        int max = Math.min(received.length, MAX_LINE_LENGTH);
        for (int i = 0; i < max; i++) {
            if (received[i] == '\r') {
                if (i + 1 == received.length) {
                    return ProxyParseResult.Other.MORE;
                }
                return i + 1 < MAX_LINE_LENGTH && received[i + 1] == '\n'
                        ? line(new String(received, 0, i, StandardCharsets.US_ASCII), i + 2)
                        : ProxyParseResult.Other.MALFORMED;
            }
            if (received[i] < 0x20 || received[i] > 0x7e) {
                return ProxyParseResult.Other.MALFORMED;
            }
        }
        return received.length < MAX_LINE_LENGTH ? ProxyParseResult.Other.MORE : ProxyParseResult.Other.MALFORMED;
    }

    private static ProxyParseResult line(String text, int length) {
        if (text.equals("PROXY UNKNOWN") || text.startsWith("PROXY UNKNOWN ")) {
            return new ProxyParseResult.Complete(ProxyHeader.LOCAL, length);
        }
        String[] words = text.split(" ", -1);
        if (words.length != 6) {
            return ProxyParseResult.Other.MALFORMED;
        }
        byte[] source = address(words[1], words[2]);
        byte[] destination = address(words[1], words[3]);
        int sourcePort = IpAddress.number(words[4], 65_535);
        int destinationPort = IpAddress.number(words[5], 65_535);
        return source == null || destination == null || sourcePort < 0 || destinationPort < 0
                ? ProxyParseResult.Other.MALFORMED
                : new ProxyParseResult.Complete(
                        new ProxyHeader(source, sourcePort, destination, destinationPort), length);
    }

    private static byte @Nullable [] address(String family, String text) {
        return switch (family) {
            case "TCP4" -> IpAddress.v4(text);
            case "TCP6" -> IpAddress.v6(text);
            default -> null;
        };
    }

    private static ProxyParseResult binary(byte[] received) {
        int command = received[12] & 0xff;
        int family = received[13] & 0xff;
        int length = FIXED + number(received, 14);
        int addresses = command == PROXIED ? addressBytes(family) : 0;
        if (command != OWN && command != PROXIED || addresses < 0 || length > MAX_BYTES) {
            return ProxyParseResult.Other.MALFORMED;
        }
        if (length < FIXED + addresses) {
            return ProxyParseResult.Other.MALFORMED;
        }
        if (received.length < length) {
            return ProxyParseResult.Other.MORE;
        }
        byte[] header = Arrays.copyOf(received, length);
        if (command == PROXIED && family != UNSPECIFIED && !areTlvsValid(header, FIXED + addresses)) {
            return ProxyParseResult.Other.MALFORMED;
        }
        boolean named = command == PROXIED && (family == TCP4 || family == TCP6);
        return new ProxyParseResult.Complete(
                named ? named(header, family == TCP4 ? 4 : 16) : ProxyHeader.LOCAL, length);
    }

    /** Negative if the family is not a stream transport. */
    private static int addressBytes(int family) {
        return switch (family) {
            case UNSPECIFIED -> 0;
            case TCP4 -> 12;
            case TCP6 -> 36;
            case UNIX_STREAM -> UNIX_BYTES;
            default -> -1;
        };
    }

    private static ProxyHeader named(byte[] header, int size) {
        int at = FIXED + 2 * size;
        return new ProxyHeader(
                Arrays.copyOfRange(header, FIXED, FIXED + size),
                number(header, at),
                Arrays.copyOfRange(header, FIXED + size, at),
                number(header, at + 2));
    }

    /** Validates the TLVs after the addresses, including any checksum (§2.2.3 of the specification). */
    private static boolean areTlvsValid(byte[] header, int start) {
        int at = start;
        while (at < header.length) {
            if (at + 3 > header.length || at + 3 + number(header, at + 1) > header.length) {
                return false;
            }
            int size = number(header, at + 1);
            if (header[at] == CHECKSUM && (size != 4 || !isChecksumValid(header, at + 3))) {
                return false;
            }
            at += 3 + size;
        }
        return true;
    }

    private static boolean isChecksumValid(byte[] header, int at) {
        CRC32C sum = new CRC32C();
        sum.update(header, 0, at);
        sum.update(new byte[4]);
        sum.update(header, at + 4, header.length - at - 4);
        long said = (long) number(header, at) << 16 | number(header, at + 2);
        return sum.getValue() == said;
    }

    private static int number(byte[] bytes, int at) {
        return (bytes[at] & 0xff) << 8 | bytes[at + 1] & 0xff;
    }

    /** The result of parsing a header. */
    public sealed interface ProxyParseResult {
        /** @param length the header size in bytes; the rest is connection data */
        record Complete(ProxyHeader header, int length) implements ProxyParseResult {}

        /** Results without a header. */
        enum Other implements ProxyParseResult {
            /** More bytes are needed. */
            MORE,
            /** The header is missing or invalid. */
            MALFORMED
        }
    }
}
