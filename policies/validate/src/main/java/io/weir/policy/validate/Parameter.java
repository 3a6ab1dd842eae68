package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.weir.config.model.EnumWords;
import io.weir.protocol.http.Problem.Fault;
import java.util.List;
import java.util.Set;

/**
 * An operation's parameter. Its text is interpreted according to the types that the schema allows.
 *
 * @param exploded array items are separate parameters instead of comma-separated
 * @param types the allowed types; for an array, of its {@code items}
 * @param array whether the schema allows an array
 */
record Parameter(
        In in,
        String name,
        boolean required,
        boolean exploded,
        boolean mayBeEmpty,
        Set<String> types,
        boolean array,
        BodySchema schema) {
    /** About a millisecond, since parameters are checked on the loop. */
    private static final long STEPS = 4_000;

    enum In {
        PATH,
        QUERY,
        HEADER,
        COOKIE
    }

    /** @param texts decoded, and already split if the array is not exploded */
    List<Fault> check(List<String> texts) {
        if (texts.isEmpty()) {
            return required ? List.of(fault("", "is required")) : List.of();
        }
        if (mayBeEmpty && texts.size() == 1 && texts.get(0).isEmpty()) {
            return List.of();
        }
        if (array) {
            ArrayNode items = JsonNodeFactory.instance.arrayNode(texts.size());
            texts.forEach(text -> items.add(TextValue.candidates(text, types).get(0)));
            return faults(items);
        }
        if (texts.size() > 1) {
            return List.of(fault("", "appears more than once"));
        }
        List<Fault> found = List.of();
        for (JsonNode candidate : TextValue.candidates(texts.get(0), types)) {
            found = faults(candidate);
            if (found.isEmpty()) {
                return found;
            }
        }
        return found;
    }

    private List<Fault> faults(JsonNode value) {
        List<Fault> found = schema.check(value, STEPS);
        if (found == null) {
            return List.of(fault("", "is too costly to validate"));
        }
        return found.stream().map(inner -> fault(inner.place(), inner.detail())).toList();
    }

    Fault fault(String pointer, String detail) {
        return new Fault(Fault.In.PARAMETER, EnumWords.of(in) + ":" + name + pointer, detail);
    }
}
