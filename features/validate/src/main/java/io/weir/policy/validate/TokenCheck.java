package io.weir.policy.validate;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.BoundedJsonParser.JsonNumber;
import io.weir.config.json.JsonLimits;
import io.weir.config.json.MemberNames;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the usual valid body from its tokens, without a tree. It never rejects: in any doubt, {@link BoundedJsonParser} and the library
 * read the body again, so all errors are theirs. Single use.
 */
final class TokenCheck {
    /** The library would need a deep stack for more. */
    private static final int MAX_DEPTH = 64;

    /** The library compares some bounds in 64 bits. */
    private static final int MAX_COMPARED_LENGTH = 18;

    /** Patterns and comparisons get one part in so many of the budget, because the library may have to repeat them. */
    private static final int PARTS = 8;

    private final JsonLimits limits;
    private long stepsLeft;
    private boolean passed;

    private TokenCheck(JsonLimits limits, long steps) {
        this.limits = limits;
        stepsLeft = steps;
    }

    /** True only if the library would accept the body within {@code maxSteps}. */
    static boolean passes(byte[] body, TokenRule rule, JsonLimits limits, long maxSteps) {
        if (rule.types == 0 || !BoundedJsonParser.isPlainUtf8(body)) {
            return false;
        }
        TokenCheck check = new TokenCheck(limits, maxSteps - maxSteps / PARTS);
        return new ValidationBudget(maxSteps / PARTS, 1).run(() -> check.read(body, rule)) && check.passed;
    }

    private void read(byte[] body, TokenRule rule) {
        try (JsonParser parser = BoundedJsonParser.FACTORY.createParser(body)) {
            passed = value(parser, parser.nextToken(), rule, new MemberNames(), Math.min(MAX_DEPTH, limits.depth()))
                    && parser.nextToken() == null;
        } catch (IOException malformed) {
            passed = false;
        }
    }

    /** @param levels how many objects and arrays may still be opened */
    private boolean value(JsonParser parser, @Nullable JsonToken token, TokenRule rule, MemberNames outer, int levels)
            throws IOException {
        stepsLeft -= rule.steps + rule.referenceSteps;
        if (token == null || stepsLeft < 0) {
            return false;
        }
        return switch (token) {
            case START_OBJECT ->
                admits(rule, TokenRule.OBJECT) && levels > 0 && object(parser, rule, outer.openInner(), levels - 1);
            case START_ARRAY -> admits(rule, TokenRule.ARRAY) && levels > 0 && array(parser, rule, outer, levels - 1);
            case VALUE_STRING -> admits(rule, TokenRule.STRING) && string(parser, rule);
            case VALUE_NUMBER_INT -> admits(rule, TokenRule.INTEGER) && number(parser, rule);
            case VALUE_NUMBER_FLOAT -> admits(rule, TokenRule.FRACTION) && number(parser, rule);
            case VALUE_TRUE, VALUE_FALSE ->
                admits(rule, TokenRule.BOOLEAN) && test(rule, BooleanNode.valueOf(token == JsonToken.VALUE_TRUE));
            case VALUE_NULL -> admits(rule, TokenRule.NULL) && test(rule, NullNode.instance);
            default -> false;
        };
    }

    private static boolean admits(TokenRule rule, int type) {
        return (rule.types & type) != 0;
    }

    private boolean object(JsonParser parser, TokenRule rule, MemberNames names, int levels) throws IOException {
        TokenRule others = rule.otherMembers == null ? TokenRule.ANY : rule.otherMembers;
        int count = 0;
        int required = 0;
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            if (++count > limits.members() || name.length() > limits.name() || !names.add(name)) {
                return false;
            }
            TokenRule.Member member = rule.members.get(name);
            TokenRule own = member == null ? null : member.rule();
            required += member != null && member.required() ? 1 : 0;
            if (!value(parser, parser.nextToken(), own == null ? others : own, names, levels)) {
                return false;
            }
        }
        return required == rule.required && count >= rule.minMembers && count <= rule.maxMembers;
    }

    private boolean array(JsonParser parser, TokenRule rule, MemberNames outer, int levels) throws IOException {
        TokenRule items = rule.items == null ? TokenRule.ANY : rule.items;
        int count = 0;
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            if (++count > limits.items() || !value(parser, token, items, outer, levels)) {
                return false;
            }
        }
        return count >= rule.minItems && count <= rule.maxItems;
    }

    private boolean string(JsonParser parser, TokenRule rule) throws IOException {
        int chars = parser.getTextLength();
        if (chars > limits.string()) {
            return false;
        }
        // A code point has one or two chars.
        if (chars > rule.maxLength || chars / 2 < rule.minLength) {
            int length = Character.codePointCount(parser.getTextCharacters(), parser.getTextOffset(), chars);
            if (length < rule.minLength || length > rule.maxLength) {
                return false;
            }
        }
        return rule.tests.isEmpty() || test(rule, TextNode.valueOf(parser.getText()));
    }

    private static boolean number(JsonParser parser, TokenRule rule) throws IOException {
        int length = parser.getTextLength();
        if (length > MAX_COMPARED_LENGTH || hasExponent(parser.getTextCharacters(), parser.getTextOffset(), length)) {
            return rule.tests.isEmpty() && JsonNumber.of(parser.getText()) != null;
        }
        return rule.tests.isEmpty() || test(rule, JsonNumber.of(parser.getText()));
    }

    private static boolean hasExponent(char[] text, int start, int length) {
        for (int i = start; i < start + length; i++) {
            if (text[i] > '9') {
                return true;
            }
        }
        return false;
    }

    private static boolean test(TokenRule rule, @Nullable JsonNode scalar) {
        for (int i = 0; i < rule.tests.size(); i++) {
            if (scalar == null || !rule.tests.get(i).test(scalar)) {
                return false;
            }
        }
        return true;
    }
}
