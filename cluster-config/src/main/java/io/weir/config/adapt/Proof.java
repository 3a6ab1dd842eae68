package io.weir.config.adapt;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.config.json.JsonPointer;
import io.weir.config.model.Adaptation;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Verifies an adaptation against its examples and by round trip. Pure. */
public final class Proof {
    private static final int OK = 200;
    private static final Operation POST = Operation.of("POST", "");

    private final Adaptation adaptation;
    private final AdaptationChain chain;

    /** @param adaptation must be valid */
    public Proof(Adaptation adaptation) {
        this.adaptation = adaptation;
        this.chain = AdaptationChain.of(List.of(adaptation));
    }

    /** Describes the failure; empty if the example passes. */
    public Optional<String> of(Adaptation.Example example) {
        JsonNode body = JsonBody.constant(example.body());
        try {
            Operation operation = Operation.of(example.method(), example.path().equals("/") ? "" : example.path());
            Message message =
                    example.isRequest() ? request(operation, body) : answer(operation, example.status(), body);
            return Difference.of(JsonBody.constant(example.becomes()), message.body())
                    .map(difference -> "does not match the result: " + difference);
        } catch (NotAdaptable e) {
            return Optional.of("cannot be adapted: " + e.reason());
        }
    }

    /**
     * If the response rules invert the request rules, a body must survive a round trip. Checks the example bodies and
     * one generated from the rules. Returns the failure, or empty.
     */
    public Optional<String> ofReturn() {
        if (!Inverses.undo(adaptation.request(), adaptation.response())) {
            return Optional.empty();
        }
        for (Adaptation.Example example : adaptation.examples()) {
            Optional<String> wrong =
                    example.isRequest() ? returned(JsonBody.constant(example.body())) : Optional.empty();
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return returned(Inverses.sample(adaptation.request()));
    }

    private Optional<String> returned(JsonNode body) {
        JsonNode there = body.deepCopy();
        try {
            Message request = request(POST, there);
            JsonNode sent = request.body();
            Message answer = answer(POST, OK, sent == null ? there : sent);
            return Difference.of(body, answer.body());
        } catch (NotAdaptable e) {
            return Optional.of(e.reason());
        }
    }

    private Message request(Operation operation, JsonNode body) throws NotAdaptable {
        Message message = Message.request(operation, "", name -> null, body, true);
        chain.request(message);
        return message;
    }

    private Message answer(Operation operation, int status, JsonNode body) throws NotAdaptable {
        Message message = Message.answer(List.of(operation), status, name -> null, body);
        chain.answer(message);
        return message;
    }

    /** Finds the first difference between two JSON trees. Numbers compare by value; member order is ignored. */
    private static final class Difference {
        private static final int MAX_LENGTH = 80;

        private Difference() {}

        /** A clause such as {@code at /x expected 1, got 2}; empty if the trees are equal. */
        static Optional<String> of(JsonNode expected, @Nullable JsonNode got) {
            return of("", expected, got);
        }

        private static Optional<String> of(String at, @Nullable JsonNode expected, @Nullable JsonNode got) {
            if (expected == null || got == null || expected.getNodeType() != got.getNodeType()) {
                return told(at, expected, got);
            }
            if (expected.isObject()) {
                return ofMembers(at, expected, got);
            }
            if (expected.isArray()) {
                for (int i = 0; i < Math.max(expected.size(), got.size()); i++) {
                    Optional<String> inner = of(at + "/" + i, expected.get(i), got.get(i));
                    if (inner.isPresent()) {
                        return inner;
                    }
                }
                return Optional.empty();
            }
            boolean same = expected.isNumber()
                    ? expected.decimalValue().compareTo(got.decimalValue()) == 0
                    : expected.equals(got);
            return same ? Optional.empty() : told(at, expected, got);
        }

        private static Optional<String> ofMembers(String at, JsonNode expected, JsonNode got) {
            TreeSet<String> names = new TreeSet<>();
            expected.fieldNames().forEachRemaining(names::add);
            got.fieldNames().forEachRemaining(names::add);
            for (String name : names) {
                String place = at + "/" + JsonPointer.escaped(name);
                Optional<String> inner = of(place, expected.get(name), got.get(name));
                if (inner.isPresent()) {
                    return inner;
                }
            }
            return Optional.empty();
        }

        private static Optional<String> told(String at, @Nullable JsonNode expected, @Nullable JsonNode got) {
            String place = at.isEmpty() ? "the whole body" : at;
            return Optional.of("at " + place + " expected " + shown(expected) + ", got " + shown(got));
        }

        private static String shown(@Nullable JsonNode value) {
            if (value == null || value.isMissingNode()) {
                return "nothing";
            }
            String text = value.toString();
            return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH - 3) + "...";
        }
    }
}
