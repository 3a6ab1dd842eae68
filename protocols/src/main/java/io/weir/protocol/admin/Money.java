package io.weir.protocol.admin;

import java.math.BigDecimal;
import java.util.Optional;

/** Amounts of money, which Weir counts in whole millionths of a currency that it does not know. */
public final class Money {
    public static final String EXPECTED =
            "an amount such as 50 or 2.50, with at most 12 digits before the point and 6 after it";

    private static final int SCALE = 6;

    private Money() {}

    public static Optional<Long> parse(String text) {
        return Optional.of(text)
                .filter(number -> number.matches("\\d{1,12}(\\.\\d{1,6})?"))
                .map(number -> new BigDecimal(number).movePointRight(SCALE).longValueExact());
    }

    /** With at least two decimals. */
    public static String text(long millionths) {
        BigDecimal plain = BigDecimal.valueOf(millionths, SCALE).stripTrailingZeros();
        return plain.setScale(Math.max(2, plain.scale())).toPlainString();
    }
}
