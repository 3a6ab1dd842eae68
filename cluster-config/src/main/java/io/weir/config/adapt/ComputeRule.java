package io.weir.config.adapt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.weir.config.adapt.AdaptationChain.NotAdaptable;
import io.weir.config.adapt.Rule.ParameterPlace;
import io.weir.config.adapt.WildcardPointer.Slot;
import io.weir.config.model.AdaptationRule.ValuePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@code compute} rule: builds a string from other values. Immutable. */
final class ComputeRule implements Rule {
    private static final int MAX_LENGTH = 65_536;

    /** A template part: a literal or a reference to a value. */
    record Part(@Nullable String text, @Nullable ValuePlace place) {}

    /** A compiled part; at most one of {@code pointer} and {@code spot} is set. */
    private record Ready(@Nullable String text, @Nullable WildcardPointer pointer, @Nullable ParameterPlace spot) {
        /** The slot that the pointer is relative to. */
        Slot from(Message message, Slot base) {
            return pointer == null || pointer.isSingle() ? new Slot.Root(message) : base;
        }
    }

    private final ValuePlace at;
    private final WildcardPointer pointer;
    private final List<Ready> parts;

    ComputeRule(ValuePlace at, String template) {
        this.at = at;
        this.pointer = WildcardPointer.of(at.inBody() ? at.name() : "");
        this.parts =
                parts(template).orElseThrow().stream().map(ComputeRule::ready).toList();
    }

    private static Ready ready(Part part) {
        ValuePlace place = part.place;
        if (place == null) {
            return new Ready(part.text, null, null);
        }
        return place.inBody()
                ? new Ready(null, WildcardPointer.of(place.name()), null)
                : new Ready(null, null, new ParameterPlace(place));
    }

    /** Empty if the template is malformed. */
    static Optional<List<Part>> parts(String template) {
        List<Part> parts = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < template.length(); i++) {
            char c = template.charAt(i);
            boolean doubled = i + 1 < template.length() && template.charAt(i + 1) == c;
            if (c == '{' && !doubled) {
                int end = template.indexOf('}', i);
                Optional<ValuePlace> place = end < 0 ? Optional.empty() : ValuePlace.of(template.substring(i + 1, end));
                if (place.isEmpty()) {
                    return Optional.empty();
                }
                parts.add(new Part(text.toString(), null));
                parts.add(new Part(null, place.get()));
                text.setLength(0);
                i = end;
            } else if (c == '}' && !doubled) {
                return Optional.empty();
            } else {
                text.append(c);
                i += c == '{' || c == '}' ? 1 : 0;
            }
        }
        parts.add(new Part(text.toString(), null));
        return Optional.of(parts);
    }

    @Override
    public void apply(Message message) throws NotAdaptable {
        if (!at.inBody()) {
            ParameterPlace spot = new ParameterPlace(at);
            Optional<JsonNode> text = spot.takes(message) ? text(message, new Slot.Root(message)) : Optional.empty();
            if (text.isPresent()) {
                spot.put(message, text.get());
                use(message, new Slot.Root(message));
            }
        } else if (message.body() != null) {
            pointer.visit(message, base -> {
                Optional<JsonNode> text = text(message, base);
                if (text.isPresent() && message.isPartial()) {
                    pointer.checkPartial(base);
                }
                if (text.isPresent() && pointer.put(base, text.get())) {
                    use(message, base);
                    message.touch();
                }
            });
        }
    }

    private void use(Message message, Slot base) {
        for (Ready part : parts) {
            Slot slot = part.pointer == null ? null : part.pointer.find(part.from(message, base));
            if (slot != null) {
                message.use(slot);
            }
        }
    }

    /** Empty if an input is missing. */
    private Optional<JsonNode> text(Message message, Slot base) throws NotAdaptable {
        StringBuilder text = new StringBuilder();
        boolean whole = true;
        for (Ready part : parts) {
            if (part.text != null) {
                text.append(part.text);
                continue;
            }
            JsonNode value = value(part, message, base);
            if (value == null || !Values.isSingle(value)) {
                whole = false;
                continue;
            }
            text.append(Values.text(value));
            if (text.length() > MAX_LENGTH) {
                throw new NotAdaptable("the value computed for " + at + " is too long");
            }
        }
        if (!whole && message.isPartial()) {
            checkNone(message, base);
        }
        return whole ? Optional.of(TextNode.valueOf(text.toString())) : Optional.empty();
    }

    /** Rejects a partial update that would change one input and leave the computed string stale. */
    private void checkNone(Message message, Slot base) throws NotAdaptable {
        boolean any = false;
        boolean all = true;
        for (Ready part : parts) {
            WildcardPointer from = part.pointer;
            if (from != null) {
                Slot slot = part.from(message, base);
                JsonNode value = from.value(slot);
                any |= value != null || from.isCleared(slot, null);
                // Array elements are sent whole, so a missing member is absent, not unchanged.
                all &= !from.isSingle() || value != null && Values.isSingle(value);
            } else if (part.spot != null) {
                all &= part.spot.get(message) != null;
            }
        }
        if (any && !all) {
            throw new NotAdaptable(at + " cannot be computed: some of its inputs are missing");
        }
    }

    private @Nullable JsonNode value(Ready part, Message message, Slot base) throws NotAdaptable {
        if (part.spot != null) {
            return part.spot.get(message);
        }
        WildcardPointer from = part.pointer;
        return from == null ? null : from.value(part.from(message, base));
    }
}
