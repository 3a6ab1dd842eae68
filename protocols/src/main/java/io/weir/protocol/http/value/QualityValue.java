package io.weir.protocol.http.value;

/** Weights in {@code Accept} and its relatives (RFC 9110 §12.4.2), in thousandths: {@code 0.5} is 500. */
public final class QualityValue {
    /** Also the default weight. */
    public static final int MAX = 1000;

    public static final int MALFORMED = -1;

    private static final int MAX_LENGTH = "0.000".length();

    private QualityValue() {}

    /** @param text the value after {@code q=} */
    public static int parse(String text) {
        int length = text.length();
        if (length == 0 || length > MAX_LENGTH || length > 1 && text.charAt(1) != '.') {
            return MALFORMED;
        }
        int value = 0;
        for (int i = 0; i < MAX_LENGTH; i++) {
            int digit = i < length ? text.charAt(i) - '0' : 0;
            if (i != 1 && (digit < 0 || digit > 9)) {
                return MALFORMED;
            }
            value = i == 1 ? value : value * 10 + digit;
        }
        return value > MAX ? MALFORMED : value;
    }
}
