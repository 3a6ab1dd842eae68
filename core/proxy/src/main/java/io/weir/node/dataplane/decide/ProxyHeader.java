package io.weir.node.dataplane.decide;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A PROXY protocol header.
 *
 * @param source the client's address, 4 or 16 bytes; empty for LOCAL or UNKNOWN
 * @param destination the address the client connected to; same length as {@code source}
 */
public record ProxyHeader(byte[] source, int sourcePort, byte[] destination, int destinationPort) {
    /** A connection made by the proxy itself. */
    static final ProxyHeader LOCAL = new ProxyHeader(new byte[0], 0, new byte[0], 0);

    /** Whether it names a client. */
    public boolean namesClient() {
        return source.length > 0;
    }

    /** Writes PROXY headers. Pure. */
    public static final class ProxyHeaderWriter {
        private static final byte[] SIGNATURE = {'\r', '\n', '\r', '\n', 0, '\r', '\n', 'Q', 'U', 'I', 'T', '\n'};
        private static final byte PROXIED = 0x21;
        private static final byte TCP4 = 0x11;
        private static final byte TCP6 = 0x21;
        private static final byte AUTHORITY = 2;
        private static final byte SSL = 0x20;
        private static final byte SSL_VERSION = 0x21;
        private static final byte SSL_COMMON_NAME = 0x22;
        private static final int CLIENT_SSL = 1;
        private static final int CERTIFICATE_IN_CONNECTION = 2;
        private static final int CERTIFICATE_IN_SESSION = 4;
        private static final int MAX_TLS_TEXT = 1024;
        private static final int V4 = 4;
        private static final int MAX_AUTHORITY = 255;

        private ProxyHeaderWriter() {}

        /** Version 1, a line. */
        public static byte[] line(ProxyHeader header) {
            byte[] source = toCommonFamily(header.source(), header.destination());
            byte[] destination = toCommonFamily(header.destination(), header.source());
            String text = "PROXY " + (source.length == V4 ? "TCP4" : "TCP6") + ' ' + text(source) + ' '
                    + text(destination) + ' ' + header.sourcePort() + ' ' + header.destinationPort() + "\r\n";
            return text.getBytes(StandardCharsets.US_ASCII);
        }

        /**
         * Version 2.
         *
         * @param name the client's SNI name; empty if none
         */
        public static byte[] binary(ProxyHeader header, String name) {
            return binary(header, name, new byte[0]);
        }

        /** Version 2, with further encoded fields at its end. */
        public static byte[] binary(ProxyHeader header, String name, byte[] fields) {
            byte[] source = toCommonFamily(header.source(), header.destination());
            byte[] destination = toCommonFamily(header.destination(), header.source());
            byte[] authority = name.length() > MAX_AUTHORITY ? new byte[0] : name.getBytes(StandardCharsets.UTF_8);
            int extra = authority.length == 0 ? 0 : 3 + authority.length;
            int size = 2 * source.length + 4 + extra + fields.length;
            ByteBuffer out = ByteBuffer.allocate(SIGNATURE.length + 4 + size);
            out.put(SIGNATURE)
                    .put(PROXIED)
                    .put(source.length == V4 ? TCP4 : TCP6)
                    .putShort((short) size);
            out.put(source).put(destination);
            out.putShort((short) header.sourcePort()).putShort((short) header.destinationPort());
            if (extra > 0) {
                out.put(AUTHORITY).putShort((short) authority.length).put(authority);
            }
            return out.put(fields).array();
        }

        /**
         * The field {@code PP2_TYPE_SSL} (PROXY protocol §2.2.6).
         *
         * @param version empty if the client's TLS does not end here
         * @param verified whether the client has a certificate, which was verified
         * @param commonName of that certificate; empty if none
         */
        public static byte[] tlsField(String version, boolean verified, boolean resumed, String commonName) {
            byte[] first = textField(SSL_VERSION, version);
            byte[] second = textField(SSL_COMMON_NAME, commonName);
            int certificate = CERTIFICATE_IN_SESSION | (resumed ? 0 : CERTIFICATE_IN_CONNECTION);
            int size = 5 + first.length + second.length;
            return ByteBuffer.allocate(3 + size)
                    .put(SSL)
                    .putShort((short) size)
                    .put((byte) ((version.isEmpty() ? 0 : CLIENT_SSL) | (verified ? certificate : 0)))
                    .putInt(verified ? 0 : 1)
                    .put(first)
                    .put(second)
                    .array();
        }

        /** A text that is too long is left out, since a part of it could name another client. */
        private static byte[] textField(byte type, String text) {
            byte[] value = text.getBytes(StandardCharsets.UTF_8);
            return value.length == 0 || value.length > MAX_TLS_TEXT
                    ? new byte[0]
                    : ByteBuffer.allocate(3 + value.length)
                            .put(type)
                            .putShort((short) value.length)
                            .put(value)
                            .array();
        }

        /** Maps an IPv4 address to IPv6 if the other is IPv6 (RFC 4291 §2.5.5.2). */
        private static byte[] toCommonFamily(byte[] address, byte[] other) {
            if (address.length >= other.length) {
                return address;
            }
            byte[] mapped = new byte[16];
            mapped[10] = -1;
            mapped[11] = -1;
            System.arraycopy(address, 0, mapped, 12, V4);
            return mapped;
        }

        private static String text(byte[] address) {
            StringBuilder text = new StringBuilder();
            if (address.length == V4) {
                for (byte part : address) {
                    text.append(text.isEmpty() ? "" : ".").append(part & 0xff);
                }
            } else {
                for (int i = 0; i < address.length; i += 2) {
                    int group = (address[i] & 0xff) << 8 | address[i + 1] & 0xff;
                    text.append(i == 0 ? "" : ":").append(Integer.toHexString(group));
                }
            }
            return text.toString();
        }
    }
}
