package io.weir.node.dataplane.decide;

import io.weir.node.dataplane.decide.ClientHello.KeyType;
import io.weir.node.dataplane.decide.ClientHelloParser.HelloParseResult.Complete;
import io.weir.node.dataplane.decide.ClientHelloParser.HelloParseResult.Other;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Parses a ClientHello from a connection's first bytes. Pure; one instance per hello. */
public final class ClientHelloParser {
    /** The size limit. Browser hellos with post-quantum keys have about 1,900 bytes. */
    public static final int MAX_BYTES = 16 * 1024;

    private static final int RECORD_HEAD = 5;
    private static final int HANDSHAKE = 22;
    private static final int MAX_FRAGMENT = 16 * 1024;
    private static final int MESSAGE_HEAD = 4;
    private static final int CLIENT_HELLO = 1;
    private static final int RANDOM_BYTES = 32;
    private static final int SERVER_NAME = 0;
    private static final int SIGNATURE_ALGORITHMS = 13;
    private static final int ALPN = 16;
    private static final int SUPPORTED_VERSIONS = 43;
    private static final int TLS_1_3 = 0x0304;

    private final byte[] bytes;
    private final Set<String> protocols = new LinkedHashSet<>();
    private final SignaturesAndSuites known = new SignaturesAndSuites();
    private String serverName = "";
    private boolean tls13;

    private ClientHelloParser(byte[] message) {
        bytes = message;
    }

    /** @param received all bytes so far, from the first on */
    public static HelloParseResult read(byte[] received) {
        if (received.length == 0) {
            return Other.MORE;
        }
        if (received[0] != HANDSHAKE || received.length > 1 && received[1] != 3) {
            return Other.NOT_TLS;
        }
        try {
            byte[] message = message(received);
            int length = message.length < MESSAGE_HEAD ? 0 : number(message, 1, 3);
            if (message.length > 0 && message[0] != CLIENT_HELLO || length > MAX_BYTES) {
                return Other.MALFORMED;
            }
            if (message.length < MESSAGE_HEAD + length) {
                return received.length > 2 * MAX_BYTES ? Other.MALFORMED : Other.MORE;
            }
            return new ClientHelloParser(Arrays.copyOf(message, MESSAGE_HEAD + length)).hello();
        } catch (IndexOutOfBoundsException _) {
            return Other.MALFORMED;
        }
    }

    /**
     * Reassembles the hello, which may span records (RFC 8446 §5.1). Ignores what follows, such as early data (RFC 8446
     * §4.2.10).
     *
     * @throws IndexOutOfBoundsException if they are not handshake records
     */
    private static byte[] message(byte[] received) {
        byte[] message = new byte[received.length];
        int count = 0;
        int at = 0;
        while (at + RECORD_HEAD <= received.length && !isWhole(message, count)) {
            int fragment = number(received, at + 3, 2);
            if (received[at] != HANDSHAKE || fragment == 0 || fragment > MAX_FRAGMENT) {
                throw new IndexOutOfBoundsException("not a handshake record");
            }
            int there = Math.min(fragment, received.length - at - RECORD_HEAD);
            System.arraycopy(received, at + RECORD_HEAD, message, count, there);
            count += there;
            at += RECORD_HEAD + fragment;
        }
        return Arrays.copyOf(message, count);
    }

    private static boolean isWhole(byte[] message, int count) {
        return count >= MESSAGE_HEAD && count >= MESSAGE_HEAD + number(message, 1, 3);
    }

    private HelloParseResult hello() {
        int at = MESSAGE_HEAD + 2 + RANDOM_BYTES;
        at += 1 + number(bytes, at, 1);
        int suites = number(bytes, at, 2);
        for (int i = at + 2; i + 1 < at + 2 + suites; i += 2) {
            known.suite(number(bytes, i, 2));
        }
        at += 2 + suites;
        at += 1 + number(bytes, at, 1);
        if (at < bytes.length) {
            int end = at + 2 + number(bytes, at, 2);
            extensions(at + 2, end);
        }
        return new Complete(new ClientHello(serverName, protocols, keys()));
    }

    private void extensions(int start, int end) {
        int at = start;
        long seen = 0;
        while (at < end) {
            int kind = number(bytes, at, 2);
            int from = at + 4;
            int to = from + number(bytes, at + 2, 2);
            if (to > end || end > bytes.length) {
                throw new IndexOutOfBoundsException();
            }
            // RFC 8446 §4.2. With two server names, a backend could serve another one than the one that was routed.
            long bit = kind < Long.SIZE ? 1L << kind : 0;
            if ((seen & bit) != 0) {
                throw new IndexOutOfBoundsException("an extension appears twice");
            }
            seen |= bit;
            switch (kind) {
                case SERVER_NAME -> serverName(from, to);
                case SIGNATURE_ALGORITHMS -> signatures(from, to);
                case ALPN -> protocols(from, to);
                case SUPPORTED_VERSIONS -> versions(from, to);
                default -> {}
            }
            at = to;
        }
    }

    private void serverName(int from, int to) {
        int at = from + 2;
        while (at + 3 <= to) {
            int length = number(bytes, at + 1, 2);
            if (bytes[at] == 0 && at + 3 + length <= to) {
                serverName = ClientHello.name(bytes, at + 3, at + 3 + length);
                return;
            }
            at += 3 + length;
        }
    }

    private void signatures(int from, int to) {
        for (int at = from + 2; at + 1 < to; at += 2) {
            known.signature(number(bytes, at, 2));
        }
    }

    private void protocols(int from, int to) {
        int at = from + 2;
        while (at < to) {
            int length = number(bytes, at, 1);
            if (at + 1 + length > to) {
                throw new IndexOutOfBoundsException();
            }
            protocols.add(ClientHello.name(bytes, at + 1, at + 1 + length));
            at += 1 + length;
        }
    }

    private void versions(int from, int to) {
        for (int at = from + 1; at + 1 < to; at += 2) {
            tls13 |= number(bytes, at, 2) == TLS_1_3;
        }
    }

    private Set<KeyType> keys() {
        EnumSet<KeyType> keys = EnumSet.noneOf(KeyType.class);
        for (KeyType type : KeyType.values()) {
            if (known.allow(type, tls13)) {
                keys.add(type);
            }
        }
        return keys;
    }

    private static int number(byte[] bytes, int at, int count) {
        int value = 0;
        for (int i = at; i < at + count; i++) {
            value = value << 8 | bytes[i] & 0xff;
        }
        return value;
    }

    /** Derives the supported key types from the hello's signature schemes and cipher suites. */
    private static final class SignaturesAndSuites {
        private final EnumSet<KeyType> exact = EnumSet.noneOf(KeyType.class);
        private boolean ecdsa;
        private boolean rsa;
        private boolean ecdsaSuite;
        private boolean rsaSuite;

        /** RFC 8446 §4.2.3. TLS 1.3 ties an ECDSA signature to the curve of the key, TLS 1.2 does not. */
        void signature(int scheme) {
            switch (scheme) {
                case 0x0403 -> exact.add(KeyType.ECDSA_P256);
                case 0x0503 -> exact.add(KeyType.ECDSA_P384);
                case 0x0603 -> exact.add(KeyType.ECDSA_P521);
                case 0x0807 -> exact.add(KeyType.ED25519);
                case 0x0804, 0x0805, 0x0806 -> exact.add(KeyType.RSA);
                default -> {}
            }
            ecdsa |= scheme == 0x0403 || scheme == 0x0503 || scheme == 0x0603;
            rsa |= scheme == 0x0401 || scheme == 0x0501 || scheme == 0x0601 || scheme >= 0x0804 && scheme <= 0x0806;
        }

        /** TLS 1.2 suites imply a key type. Only those that Weir offers count. */
        void suite(int suite) {
            switch (suite) {
                case 0xc02b, 0xc02c, 0xcca9 -> ecdsaSuite = true;
                case 0xc02f, 0xc030, 0xcca8 -> rsaSuite = true;
                default -> {}
            }
        }

        boolean allow(KeyType type, boolean tls13) {
            if (tls13) {
                return exact.contains(type);
            }
            return switch (type) {
                case RSA -> rsa && rsaSuite;
                case ED25519 -> exact.contains(type) && ecdsaSuite;
                default -> ecdsa && ecdsaSuite;
            };
        }
    }

    /** The result of parsing a connection's first bytes. */
    public sealed interface HelloParseResult {
        record Complete(ClientHello hello) implements HelloParseResult {}

        /** Results without a hello. */
        enum Other implements HelloParseResult {
            /** More bytes are needed. */
            MORE,
            NOT_TLS,
            /** TLS, but not a valid hello. */
            MALFORMED
        }
    }
}
