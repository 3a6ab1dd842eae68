package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import io.weir.config.json.JsonPointer;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.Form;
import io.weir.config.model.AdaptationRule.MapValues;
import io.weir.config.model.AdaptationRule.Move;
import io.weir.config.model.AdaptationRule.Word;
import io.weir.config.model.Api.Adaptation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Verifies an adaptation against its examples and by round trip. Pure. */
public final class AdaptationVerifier {
    private static final int ELEMENTS = 2;
    private static final int OK = 200;
    private static final VersionOperation POST = VersionOperation.of("POST", "");
    private static final int MAX_SHOWN_LENGTH = 80;

    private final Adaptation adaptation;
    private final AdaptationChain chain;

    /** @param adaptation must be valid */
    public AdaptationVerifier(Adaptation adaptation) {
        this.adaptation = adaptation;
        this.chain = AdaptationChain.of(List.of(adaptation));
    }

    /** Describes the failure; empty if the example passes. */
    public Optional<String> checkExample(Adaptation.Example example) {
        JsonNode body = JsonBody.constant(example.body());
        try {
            VersionOperation operation =
                    VersionOperation.of(example.method(), example.path().equals("/") ? "" : example.path());
            AdaptedMessage message =
                    example.isRequest() ? request(operation, body) : response(operation, example.status(), body);
            return difference(JsonBody.constant(example.becomes()), message.body())
                    .map(difference -> "does not match the result: " + difference);
        } catch (AdaptationException e) {
            return Optional.of("cannot be adapted: " + e.reason());
        }
    }

    /**
     * If the response rules invert the request rules, a body must survive a round trip. Checks the example bodies and
     * one generated from the rules. Returns the failure, or empty.
     */
    public Optional<String> checkRoundTrip() {
        if (!undo(adaptation.request(), adaptation.response())) {
            return Optional.empty();
        }
        for (Adaptation.Example example : adaptation.examples()) {
            Optional<String> wrong =
                    example.isRequest() ? roundTrip(JsonBody.constant(example.body())) : Optional.empty();
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return roundTrip(sample(adaptation.request()));
    }

    private Optional<String> roundTrip(JsonNode body) {
        JsonNode there = body.deepCopy();
        try {
            AdaptedMessage request = request(POST, there);
            JsonNode sent = request.body();
            AdaptedMessage response = response(POST, OK, sent == null ? there : sent);
            return difference(body, response.body());
        } catch (AdaptationException e) {
            return Optional.of(e.reason());
        }
    }

    private AdaptedMessage request(VersionOperation operation, JsonNode body) throws AdaptationException {
        AdaptedMessage message = AdaptedMessage.request(operation, "", _ -> null, body, true);
        chain.request(message);
        return message;
    }

    private AdaptedMessage response(VersionOperation operation, int status, JsonNode body) throws AdaptationException {
        AdaptedMessage message = AdaptedMessage.response(List.of(operation), status, _ -> null, body);
        chain.response(message);
        return message;
    }

    /**
     * Finds the first difference between two JSON trees. Numbers compare by value; member order is ignored. A clause
     * such as {@code at /x expected 1, got 2}; empty if the trees are equal.
     */
    private static Optional<String> difference(JsonNode expected, @Nullable JsonNode got) {
        return difference("", expected, got);
    }

    private static Optional<String> difference(String at, @Nullable JsonNode expected, @Nullable JsonNode got) {
        if (expected == null || got == null || expected.getNodeType() != got.getNodeType()) {
            return mismatch(at, expected, got);
        }
        if (expected.isObject()) {
            return memberDifference(at, expected, got);
        }
        if (expected.isArray()) {
            for (int i = 0; i < Math.max(expected.size(), got.size()); i++) {
                Optional<String> inner = difference(at + "/" + i, expected.get(i), got.get(i));
                if (inner.isPresent()) {
                    return inner;
                }
            }
            return Optional.empty();
        }
        boolean same =
                expected.isNumber() ? expected.decimalValue().compareTo(got.decimalValue()) == 0 : expected.equals(got);
        return same ? Optional.empty() : mismatch(at, expected, got);
    }

    private static Optional<String> memberDifference(String at, JsonNode expected, JsonNode got) {
        TreeSet<String> names = new TreeSet<>();
        expected.propertyNames().forEach(names::add);
        got.propertyNames().forEach(names::add);
        for (String name : names) {
            String place = at + "/" + JsonPointer.escaped(name);
            Optional<String> inner = difference(place, expected.get(name), got.get(name));
            if (inner.isPresent()) {
                return inner;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> mismatch(String at, @Nullable JsonNode expected, @Nullable JsonNode got) {
        String place = at.isEmpty() ? "the whole body" : at;
        return Optional.of("at " + place + " expected " + shown(expected) + ", got " + shown(got));
    }

    private static String shown(@Nullable JsonNode value) {
        if (value == null || value.isMissingNode()) {
            return "nothing";
        }
        String text = value.toString();
        return text.length() <= MAX_SHOWN_LENGTH ? text : text.substring(0, MAX_SHOWN_LENGTH - 3) + "...";
    }

    /** Whether each of {@code rules} has an inverse in {@code others}, in any order. */
    static boolean undo(List<AdaptationRule> rules, List<AdaptationRule> others) {
        return !rules.isEmpty()
                && rules.stream().allMatch(rule -> others.stream().anyMatch(other -> undoes(rule, other)));
    }

    private static boolean undoes(AdaptationRule rule, AdaptationRule other) {
        if (rule instanceof Move move && other instanceof Move back) {
            return moves(move)
                    && moves(back)
                    && move.from().equals(back.to())
                    && move.to().equals(back.from());
        }
        if (rule instanceof MapValues map && other instanceof MapValues back) {
            return map.at().inBody() && map.at().equals(back.at()) && undoes(map, back);
        }
        return rule instanceof AdaptationRule.Convert convert
                && other instanceof AdaptationRule.Convert back
                && convert.at().inBody()
                && convert.at().equals(back.at())
                && convert.to() != back.to()
                && (convert.to() == Form.TEXT || back.to() == Form.TEXT);
    }

    private static boolean moves(Move move) {
        return move.word() != Word.COPY
                && move.as() == Form.AS_IS
                && move.from().inBody()
                && move.to().inBody();
    }

    private static boolean undoes(MapValues map, MapValues back) {
        return map.otherwise().isEmpty()
                && back.otherwise().isEmpty()
                && map.values().entrySet().stream().allMatch(entry -> isUndone(entry, back));
    }

    private static boolean isUndone(Map.Entry<String, String> entry, MapValues back) {
        JsonNode to = JsonBody.constant(entry.getValue());
        String again = ScalarValues.isScalar(to) ? back.values().get(ScalarValues.text(to)) : null;
        JsonNode node = again == null ? null : JsonBody.constant(again);
        return node != null && node.isString() && node.asString("").equals(entry.getKey());
    }

    /** A body with a distinct value at the source of every move. */
    static JsonNode sample(List<AdaptationRule> rules) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        int number = 0;
        for (AdaptationRule rule : rules) {
            if (rule instanceof Move move && !isMade(move, rules)) {
                number++;
                String from = move.from().name();
                if (!from.isEmpty()) {
                    fill(root, JsonPointer.tokens(from), 0, "value-" + number);
                }
            }
        }
        return root;
    }

    /** Whether an earlier move creates the source, which is then not part of the input. */
    private static boolean isMade(Move move, List<AdaptationRule> rules) {
        for (AdaptationRule earlier : rules.subList(0, rules.indexOf(move))) {
            if (earlier instanceof Move before
                    && (move.from().name() + "/").startsWith(before.to().name() + "/")) {
                return true;
            }
        }
        return false;
    }

    private static void fill(JsonNode node, String[] tokens, int depth, String value) {
        if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size() && tokens[depth].equals("*"); i++) {
                if (depth == tokens.length - 1) {
                    array.set(i, value + "-" + i);
                } else {
                    fill(array.get(i), tokens, depth + 1, value + "-" + i);
                }
            }
        } else if (node instanceof ObjectNode object && !tokens[depth].equals("*")) {
            String name = tokens[depth];
            if (depth == tokens.length - 1) {
                if (!object.has(name)) {
                    object.put(name, value);
                }
                return;
            }
            if (!object.has(name)) {
                object.set(name, tokens[depth + 1].equals("*") ? elements() : JsonNodeFactory.instance.objectNode());
            }
            fill(object.get(name), tokens, depth + 1, value);
        }
    }

    private static ArrayNode elements() {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        for (int i = 0; i < ELEMENTS; i++) {
            array.addObject();
        }
        return array;
    }
}
