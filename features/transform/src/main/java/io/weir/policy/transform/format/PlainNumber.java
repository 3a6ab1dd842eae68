package io.weir.policy.transform.format;

import java.math.BigDecimal;
import java.math.BigInteger;
import tools.jackson.databind.JsonNode;

/** Finds the smallest exact binary form of a number. {@code 0.1} counts as an exact double, because it prints as 0.1. */
final class PlainNumber {
    private static final int MAX_LENGTH = 40;

    private PlainNumber() {}

    /** A {@link Long}, {@link Double}, {@link BigInteger} or, as a last resort, {@link BigDecimal}. */
    static Number of(JsonNode number) {
        if (number.isInt() || number.isLong()) {
            return number.longValue();
        }
        BigDecimal decimal = number.decimalValue();
        boolean near = Math.abs(decimal.scale()) < MAX_LENGTH && decimal.precision() < MAX_LENGTH;
        if (near && (decimal.signum() == 0 || decimal.stripTrailingZeros().scale() <= 0)) {
            BigInteger integer = decimal.toBigInteger();
            return integer.bitLength() < 64 ? (Number) integer.longValue() : integer;
        }
        double real = decimal.doubleValue();
        boolean exact = Double.isFinite(real) && new BigDecimal(Double.toString(real)).compareTo(decimal) == 0;
        return exact ? (Number) real : decimal;
    }

    /** As text, without exponent where that is not much longer. */
    static String text(JsonNode number) {
        BigDecimal decimal = number.decimalValue();
        boolean near = Math.abs(decimal.scale()) < MAX_LENGTH && decimal.precision() < MAX_LENGTH;
        return near ? decimal.toPlainString() : decimal.toString();
    }
}
