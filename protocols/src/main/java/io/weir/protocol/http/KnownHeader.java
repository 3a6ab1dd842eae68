package io.weir.protocol.http;

/** Small integer ids for the headers that the gateway interprets, assigned during parsing. */
public final class KnownHeader {
    public static final int OTHER = 0;
    public static final int HOST = 1;
    public static final int CONTENT_LENGTH = 2;
    public static final int TRANSFER_ENCODING = 3;
    public static final int CONNECTION = 4;
    public static final int KEEP_ALIVE = 5;
    public static final int PROXY_CONNECTION = 6;
    public static final int TE = 7;
    public static final int UPGRADE = 8;
    public static final int EXPECT = 9;
    public static final int X_FORWARDED_FOR = 10;
    public static final int X_FORWARDED_PROTO = 11;
    public static final int X_FORWARDED_HOST = 12;
    public static final int FORWARDED = 13;
    public static final int X_REQUEST_ID = 14;
    public static final int PROXY_AUTHORIZATION = 15;
    public static final int DATE = 16;
    /** RFC 9440: only a gateway may set it. */
    public static final int CLIENT_CERT = 17;

    public static final int CLIENT_CERT_CHAIN = 18;
    /** Any other {@code X-Forwarded-…}. */
    public static final int X_FORWARDED_MORE = 19;
    /** A header that names the consumer, or a gateway-only one spelled with {@code _}, which many servers treat as the original. Never trusted. */
    public static final int LOOKALIKE = 20;

    private static final String[] NAMES = {
        "host",
        "content-length",
        "transfer-encoding",
        "connection",
        "keep-alive",
        "proxy-connection",
        "te",
        "upgrade",
        "expect",
        "x-forwarded-for",
        "x-forwarded-proto",
        "x-forwarded-host",
        "forwarded",
        "x-request-id",
        "proxy-authorization",
        "date",
        "client-cert",
        "client-cert-chain",
    };
    private static final byte[] X_FORWARDED = Octets.ascii("x-forwarded-");
    /** Gateway-only headers. Those that have no id of their own are {@link #LOOKALIKE} in any spelling. */
    private static final byte[][] GATEWAYS = {
        Octets.ascii("client-cert"),
        Octets.ascii("client-cert-chain"),
        Octets.ascii("x-request-id"),
        Octets.ascii("x-consumer-name"),
        Octets.ascii("x-consumer-groups"),
        Octets.ascii("x-consumer-plan")
    };

    private static final int MAX_LENGTH = 19;

    /** By length: the candidates' bytes and numbers. */
    private static final byte[][][] BYTES = new byte[MAX_LENGTH + 1][][];

    private static final int[][] NUMBERS = new int[MAX_LENGTH + 1][];

    /** By length: a bit for the first letter of each candidate. A lookalike has the length and the bit of its original. */
    private static final int[] INITIALS = new int[MAX_LENGTH + 1];

    static {
        for (int length = 0; length <= MAX_LENGTH; length++) {
            int wanted = length;
            int[] numbers = java.util.stream.IntStream.rangeClosed(1, NAMES.length)
                    .filter(number -> NAMES[number - 1].length() == wanted)
                    .toArray();
            NUMBERS[length] = numbers;
            BYTES[length] = new byte[numbers.length][];
            for (int i = 0; i < numbers.length; i++) {
                BYTES[length][i] = Octets.ascii(NAMES[numbers[i] - 1]);
                INITIALS[length] |= initial(BYTES[length][i][0]);
            }
        }
    }

    private KnownHeader() {}

    /** The id of the header named {@code buffer[start, end)}. */
    static int of(byte[] buffer, int start, int end) {
        int length = end - start;
        // X-Forwarded-* has no fixed length.
        int initials = (length <= MAX_LENGTH ? INITIALS[length] : 0) | initial((byte) 'x');
        return length == 0 || (initials & initial(buffer[start])) == 0 ? OTHER : search(buffer, start, end);
    }

    /** The same for both cases of a letter. */
    private static int initial(byte first) {
        return 1 << (first & 0x1f);
    }

    private static int search(byte[] buffer, int start, int end) {
        int length = end - start;
        if (length <= MAX_LENGTH) {
            byte[][] candidates = BYTES[length];
            for (int i = 0; i < candidates.length; i++) {
                if (Octets.equalsIgnoreCase(buffer, start, end, candidates[i])) {
                    return NUMBERS[length][i];
                }
            }
        }
        boolean forwarded = length > X_FORWARDED.length
                && Octets.equalsIgnoreCase(buffer, start, start + X_FORWARDED.length, X_FORWARDED);
        return forwarded ? X_FORWARDED_MORE : isLookalike(buffer, start, end) ? LOOKALIKE : OTHER;
    }

    private static boolean isLookalike(byte[] buffer, int start, int end) {
        if (end - start > X_FORWARDED.length && isLike(buffer, start, X_FORWARDED)) {
            return true;
        }
        for (byte[] name : GATEWAYS) {
            if (end - start == name.length && isLike(buffer, start, name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLike(byte[] buffer, int start, byte[] lower) {
        for (int i = 0; i < lower.length; i++) {
            byte b = buffer[start + i];
            if (lower[i] != (b == '_' ? '-' : Octets.lower(b))) {
                return false;
            }
        }
        return true;
    }

    /** Hop-by-hop (RFC 9110 §7.6.1) and framing headers, which are never forwarded unchanged. */
    public static boolean isHopByHop(int number) {
        return number >= TRANSFER_ENCODING && number <= UPGRADE;
    }
}
