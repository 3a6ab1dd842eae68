package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.WildcardPointer.JsonSlot;
import io.weir.config.model.AdaptationRule.Form;
import io.weir.config.model.AdaptationRule.ValuePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.StringNode;

/** One rule, compiled. Immutable. */
interface CompiledRule {
    void apply(AdaptedMessage message) throws AdaptationException;

    /** Moves or copies a value within the body, or within each visited element. */
    record BodyMove(WildcardPointer from, WildcardPointer to, boolean stays, Form as) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            if (from.hasSamePrefix(to)) {
                from.visit(message, base -> move(message, base));
            } else {
                spread(message);
            }
        }

        private void move(AdaptedMessage message, JsonSlot base) throws AdaptationException {
            JsonSlot slot = from.find(base);
            JsonNode value = slot == null ? null : slot.get();
            if (slot == null || value == null) {
                if (message.isPartial() && from.isCleared(base, to)) {
                    throw new AdaptationException(from + " is inside a value that is replaced as a whole");
                }
                return;
            }
            JsonNode moved = ScalarValues.converted(stays ? message.copy(value) : value, as, from);
            message.markUsed(slot);
            if (!stays && from.endsAtPrefix()) {
                base.set(JsonNodeFactory.instance.objectNode());
            } else if (!stays) {
                slot.take();
            }
            put(message, base, moved);
        }

        /** Copies one value to many locations. A partial update with only one side would make them inconsistent. */
        private void spread(AdaptedMessage message) throws AdaptationException {
            JsonSlot root = new JsonSlot.Root(message);
            JsonSlot slot = from.find(root);
            JsonNode value = slot == null ? null : slot.get();
            JsonNode converted = value == null ? null : ScalarValues.converted(value, as, from);
            int[] places = new int[1];
            to.visit(message, base -> {
                places[0]++;
                if (converted != null) {
                    put(message, base, message.copy(converted));
                }
            });
            boolean named = value != null || from.isCleared(root, null) || to.isArrayNamed(message);
            if (message.isPartial() && named && (value == null || places[0] == 0)) {
                throw new AdaptationException("only one of " + from + " and " + to + " is present");
            }
            if (slot != null && places[0] > 0) {
                message.markUsed(slot);
            }
        }

        private void put(AdaptedMessage message, JsonSlot base, JsonNode value) throws AdaptationException {
            if (message.isPartial()) {
                to.checkPartial(base);
            }
            if (!to.put(base, value)) {
                throw new AdaptationException("a parent of " + to + " is not an object");
            }
            message.markModified();
        }
    }

    /** Moves a body value to a parameter. */
    record BodyToParameter(WildcardPointer from, ParameterPlace to, boolean stays, Form as) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            JsonSlot root = new JsonSlot.Root(message);
            JsonSlot slot = to.takes(message) ? from.find(root) : null;
            JsonNode value = slot == null ? null : slot.get();
            if (message.isPartial() && (value == null ? from.isCleared(root, null) : value.isNull())) {
                throw new AdaptationException(from + " is null, but " + to.place() + " must not be null");
            }
            if (slot == null || value == null) {
                return;
            }
            message.markUsed(slot);
            to.put(message, ScalarValues.converted(value, as, from));
            if (!stays) {
                slot.take();
                message.markModified();
            }
        }
    }

    /** Moves a parameter into the body. */
    record ParameterToBody(ParameterPlace from, WildcardPointer to, boolean stays, Form as) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            JsonNode value = message.acceptsBodyValue() ? from.get(message) : null;
            if (value == null) {
                return;
            }
            message.checkReadable();
            JsonNode converted = ScalarValues.converted(value, as, from.place());
            if (!stays) {
                from.remove(message);
            }
            to.visit(message, base -> {
                if (message.isPartial()) {
                    to.checkPartial(base);
                }
                if (!to.put(base, message.copy(converted))) {
                    throw new AdaptationException("a parent of " + to + " is not an object");
                }
                message.markModified();
            });
        }
    }

    /** Moves one parameter to another. */
    record ParameterMove(ParameterPlace from, ParameterPlace to, boolean stays, Form as) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            JsonNode value = to.takes(message) ? from.get(message) : null;
            if (value == null) {
                return;
            }
            if (!stays) {
                from.remove(message);
            }
            to.put(message, ScalarValues.converted(value, as, from.place()));
        }
    }

    /** @param onlyWhereNone keeps an existing value */
    record Put(WildcardPointer at, JsonNode value, boolean onlyWhereNone) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            if (message.body() == null) {
                return;
            }
            at.visit(message, base -> {
                boolean there = onlyWhereNone && at.value(base) != null;
                if (!there && message.isPartial()) {
                    at.checkPartial(base);
                }
                if (!there && at.put(base, message.copy(value))) {
                    message.markModified();
                }
            });
        }
    }

    /** Sets a parameter. */
    record PutParameter(ParameterPlace at, JsonNode value, boolean onlyWhereNone) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            if (at.takes(message) && (!onlyWhereNone || at.get(message) == null)) {
                at.put(message, value);
            }
        }
    }

    /** @param used inputs of earlier rules, which are dropped only where those rules used them */
    record Drop(WildcardPointer at, List<WildcardPointer> used) implements CompiledRule {
        public Drop {
            used = List.copyOf(used);
        }

        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            for (WildcardPointer one : used) {
                one.visit(message, base -> {
                    JsonSlot slot = one.find(base);
                    JsonNode value = slot == null ? null : slot.get();
                    if (slot != null && value != null && !value.isNull() && !message.isUsed(slot)) {
                        throw new AdaptationException(
                                one + " would be lost: the value computed from it lacks other inputs");
                    }
                });
            }
            at.visit(message, base -> {
                JsonSlot slot = at.find(base);
                if (slot != null && slot.take() != null) {
                    message.markModified();
                }
            });
        }
    }

    record DropParameter(ParameterPlace at) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) {
            at.remove(message);
        }
    }

    /** Changes a value in place. */
    interface Change {
        JsonNode of(JsonNode value) throws AdaptationException;
    }

    record Replace(WildcardPointer at, Change change) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            at.visit(message, base -> {
                JsonSlot slot = at.find(base);
                JsonNode value = slot == null ? null : slot.get();
                boolean removes = message.isPartial() && at.isSingle() && value != null && value.isNull();
                if (slot == null || value == null || removes) {
                    return;
                }
                JsonNode changed = change.of(value);
                if (!changed.equals(value)) {
                    slot.set(message.copy(changed));
                    message.markModified();
                }
            });
        }
    }

    record ReplaceParameter(ParameterPlace at, Change change) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) throws AdaptationException {
            JsonNode value = at.get(message);
            if (value == null) {
                return;
            }
            JsonNode changed = value;
            if (value.isArray()) {
                ArrayNode all = JsonNodeFactory.instance.arrayNode(value.size());
                for (JsonNode one : value) {
                    all.add(change.of(one));
                }
                changed = all;
            } else {
                changed = change.of(value);
            }
            if (!changed.equals(value)) {
                at.put(message, changed);
            }
        }
    }

    /** @param otherwise null leaves unmapped values unchanged */
    record Table(Map<String, JsonNode> values, @Nullable JsonNode otherwise) implements Change {
        @Override
        public JsonNode of(JsonNode value) {
            JsonNode mapped = ScalarValues.isScalar(value) ? values.get(ScalarValues.text(value)) : null;
            return mapped != null ? mapped : otherwise != null ? otherwise : value;
        }
    }

    record Conversion(Form to, ValuePlace at) implements Change {
        @Override
        public JsonNode of(JsonNode value) throws AdaptationException {
            return ScalarValues.converted(value, to, at);
        }
    }

    record Statuses(Map<Integer, Integer> statuses) implements CompiledRule {
        @Override
        public void apply(AdaptedMessage message) {
            message.status(statuses.getOrDefault(message.status(), message.status()));
        }
    }

    /** A parameter or header that rules read and write. Immutable. */
    record ParameterPlace(ValuePlace place) {
        private static final int MAX_FIELD_LENGTH = 4_000;

        /** A string, an array of strings if repeated, or null if absent. */
        @Nullable
        JsonNode get(AdaptedMessage message) throws AdaptationException {
            return switch (place.kind()) {
                case QUERY -> node(message.queryText().values(place.name()));
                case HEADER -> {
                    String value = message.field(place.name());
                    yield value == null ? null : StringNode.valueOf(value);
                }
                case PATH ->
                    message.pathText()
                            .value(place.name())
                            .map(StringNode::valueOf)
                            .orElse(null);
                case BODY -> throw new IllegalStateException("not a body location: " + place);
            };
        }

        private static @Nullable JsonNode node(List<String> values) {
            if (values.size() < 2) {
                return values.isEmpty() ? null : StringNode.valueOf(values.getFirst());
            }
            ArrayNode array = JsonNodeFactory.instance.arrayNode(values.size());
            values.forEach(array::add);
            return array;
        }

        /** Whether a value can be written here. A path parameter needs a placeholder in the target path. */
        boolean takes(AdaptedMessage message) {
            return place.kind() != ValuePlace.Kind.PATH || message.pathText().takes(place.name());
        }

        void remove(AdaptedMessage message) {
            switch (place.kind()) {
                case QUERY -> message.queryText().remove(place.name());
                case HEADER -> message.field(place.name(), Optional.empty());
                case PATH -> message.pathText().remove(place.name());
                case BODY -> throw new IllegalStateException("not a body location: " + place);
            }
        }

        void put(AdaptedMessage message, JsonNode value) throws AdaptationException {
            if (value.isNull()) {
                remove(message);
                return;
            }
            List<String> values = texts(value);
            switch (place.kind()) {
                case QUERY -> message.queryText().set(place.name(), values);
                case HEADER -> message.field(place.name(), Optional.of(fieldValue(String.join(", ", values))));
                default -> {
                    if (values.size() != 1) {
                        throw new AdaptationException("the value for " + place + " is not a single value");
                    }
                    message.pathText().set(place.name(), values.getFirst());
                }
            }
        }

        private List<String> texts(JsonNode value) throws AdaptationException {
            List<String> texts = new ArrayList<>();
            for (JsonNode one : value.isArray() ? value : List.of(value)) {
                if (!ScalarValues.isScalar(one)) {
                    throw new AdaptationException("the value for " + place + " is not a single value");
                }
                texts.add(ScalarValues.text(one));
            }
            return texts;
        }

        /** Allows only visible characters and inner spaces (RFC 9110 §5.5). */
        private String fieldValue(String text) throws AdaptationException {
            boolean good = text.length() <= MAX_FIELD_LENGTH && text.chars().allMatch(c -> c >= ' ' && c < 0x7f);
            if (!good) {
                throw new AdaptationException("the value for " + place + " is not a valid header value");
            }
            return text.strip();
        }
    }
}
