package io.weir.policy.validate;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.config.json.JsonTokens;
import io.weir.config.json.JsonTokens.MalformedException;
import io.weir.config.json.MemberNames;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.StringNode;

/**
 * Accepts the usual valid body from its tokens, without a tree. It never rejects: in any doubt, {@link BoundedJsonParser} and the library
 * read the body again, so all errors are theirs. Single use.
 */
final class TokenCheck {
    /** The library would need a deep stack for more. */
    private static final int MAX_DEPTH = 64;

    /** Longer numbers are rare, and are left to the tree. */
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
        if (rule.types == 0) {
            return false;
        }
        TokenCheck check = new TokenCheck(limits, maxSteps - maxSteps / PARTS);
        return new ValidationBudget(maxSteps / PARTS, 1).run(() -> check.read(body, rule)) && check.passed;
    }

    private void read(byte[] body, TokenRule rule) {
        JsonTokens tokens = new JsonTokens(body);
        try {
            passed = value(tokens, tokens.nextValue(), rule, new MemberNames(), Math.min(MAX_DEPTH, limits.depth()))
                    && tokens.isAtEnd();
        } catch (MalformedException malformed) {
            passed = false;
        }
    }

    /** @param levels how many objects and arrays may still be opened */
    private boolean value(JsonTokens tokens, JsonToken token, TokenRule rule, MemberNames outer, int levels)
            throws MalformedException {
        stepsLeft -= rule.steps + rule.referenceSteps;
        if (stepsLeft < 0) {
            return false;
        }
        return switch (token) {
            case START_OBJECT ->
                admits(rule, TokenRule.OBJECT) && levels > 0 && object(tokens, rule, outer.openInner(), levels - 1);
            case START_ARRAY -> admits(rule, TokenRule.ARRAY) && levels > 0 && array(tokens, rule, outer, levels - 1);
            case VALUE_STRING -> admits(rule, TokenRule.STRING) && string(tokens, rule);
            case VALUE_NUMBER_INT -> admits(rule, TokenRule.INTEGER) && number(tokens, rule);
            case VALUE_NUMBER_FLOAT -> admits(rule, TokenRule.FRACTION) && number(tokens, rule);
            case VALUE_TRUE, VALUE_FALSE ->
                admits(rule, TokenRule.BOOLEAN) && test(rule, BooleanNode.valueOf(token == JsonToken.VALUE_TRUE));
            case VALUE_NULL -> admits(rule, TokenRule.NULL) && test(rule, NullNode.instance);
            default -> false;
        };
    }

    private static boolean admits(TokenRule rule, int type) {
        return (rule.types & type) != 0;
    }

    private boolean object(JsonTokens tokens, TokenRule rule, MemberNames names, int levels) throws MalformedException {
        TokenRule others = rule.otherMembers == null ? TokenRule.ANY : rule.otherMembers;
        int count = 0;
        int required = 0;
        for (String name = tokens.nextName(); name != null; name = tokens.nextName()) {
            if (++count > limits.members() || name.length() > limits.name() || !names.add(name)) {
                return false;
            }
            TokenRule.Member member = rule.members.get(name);
            TokenRule own = member == null ? null : member.rule();
            required += member != null && member.required() ? 1 : 0;
            if (!value(tokens, tokens.nextValue(), own == null ? others : own, names, levels)) {
                return false;
            }
        }
        return required == rule.required && count >= rule.minMembers && count <= rule.maxMembers;
    }

    private boolean array(JsonTokens tokens, TokenRule rule, MemberNames outer, int levels) throws MalformedException {
        TokenRule items = rule.items == null ? TokenRule.ANY : rule.items;
        int count = 0;
        for (JsonToken token = tokens.nextItem(); token != null; token = tokens.nextItem()) {
            if (++count > limits.items() || !value(tokens, token, items, outer, levels)) {
                return false;
            }
        }
        return count >= rule.minItems && count <= rule.maxItems;
    }

    private boolean string(JsonTokens tokens, TokenRule rule) {
        int chars = tokens.length();
        if (chars > limits.string()) {
            return false;
        }
        // A code point has one or two chars.
        if (chars > rule.maxLength || chars / 2 < rule.minLength) {
            int length = tokens.isPlain() ? chars : tokens.text().codePointCount(0, chars);
            if (length < rule.minLength || length > rule.maxLength) {
                return false;
            }
        }
        return rule.tests.isEmpty() || test(rule, StringNode.valueOf(tokens.text()));
    }

    private static boolean number(JsonTokens tokens, TokenRule rule) {
        if (tokens.length() > MAX_COMPARED_LENGTH || tokens.hasExponent()) {
            return rule.tests.isEmpty() && tokens.number() != null;
        }
        return rule.tests.isEmpty() || test(rule, tokens.number());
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
