package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.model.AdaptationRule.Form;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.StringNode;

/** Converts scalar values between types. */
final class ScalarValues {
    /** Bounded, because converting {@code 1e999999999} would take minutes. */
    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0|[1-9][0-9]{0,59})(?:\\.[0-9]{1,40})?(?:[eE][+-]?[0-9]{1,3})?");

    private static final int MAX_ZEROS = 40;

    private ScalarValues() {}

    static boolean isScalar(JsonNode value) {
        return value.isString() || value.isNumber() || value.isBoolean();
    }

    /** The text of a string, number or boolean. */
    static String text(JsonNode value) {
        if (!value.isNumber() || value.isIntegralNumber()) {
            return value.asString("");
        }
        BigDecimal number = value.decimalValue();
        return Math.abs(number.scale()) <= MAX_ZEROS ? number.toPlainString() : number.toString();
    }

    /** @param where the location, for error messages */
    static JsonNode converted(JsonNode value, Form form, Object where) throws AdaptationException {
        if (form == Form.AS_IS || value.isNull()) {
            return value;
        }
        if (!isScalar(value)) {
            throw new AdaptationException(where + " is not a single value");
        }
        String text = text(value);
        switch (form) {
            case TEXT -> {
                return StringNode.valueOf(text);
            }
            case NUMBER -> {
                if (value.isNumber()) {
                    return value;
                }
                if (value.isString() && NUMBER.matcher(text).matches()) {
                    return DecimalNode.valueOf(new BigDecimal(text));
                }
            }
            default -> {
                if (text.equals("true") || text.equals("false")) {
                    return BooleanNode.valueOf(text.equals("true"));
                }
            }
        }
        throw new AdaptationException(
                where + (form == Form.NUMBER ? " is not a number" : " is neither true nor false"));
    }
}
