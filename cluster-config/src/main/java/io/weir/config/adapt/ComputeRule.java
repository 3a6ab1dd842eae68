package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.CompiledRule.ParameterPlace;
import io.weir.config.adapt.WildcardPointer.JsonSlot;
import io.weir.config.model.AdaptationRule.ValuePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** The {@code compute} rule: builds a string from other values. Immutable. */
final class ComputeRule implements CompiledRule {
    private static final int MAX_LENGTH = 65_536;

    /** A template part: a literal or a reference to a value. */
    record Part(@Nullable String text, @Nullable ValuePlace place) {}

    /** A compiled part; at most one of {@code pointer} and {@code spot} is set. */
    private record CompiledPart(
            @Nullable String text,
            @Nullable WildcardPointer pointer,
            @Nullable ParameterPlace spot) {
        /** The slot that the pointer is relative to. */
        JsonSlot from(AdaptedMessage message, JsonSlot base) {
            return pointer == null || pointer.isSingle() ? new JsonSlot.Root(message) : base;
        }
    }

    private final ValuePlace at;
    private final WildcardPointer pointer;
    private final List<CompiledPart> parts;

    ComputeRule(ValuePlace at, String template) {
        this.at = at;
        this.pointer = WildcardPointer.of(at.inBody() ? at.name() : "");
        this.parts =
                parts(template).orElseThrow().stream().map(ComputeRule::ready).toList();
    }

    private static CompiledPart ready(Part part) {
        ValuePlace place = part.place;
        if (place == null) {
            return new CompiledPart(part.text, null, null);
        }
        return place.inBody()
                ? new CompiledPart(null, WildcardPointer.of(place.name()), null)
                : new CompiledPart(null, null, new ParameterPlace(place));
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
    public void apply(AdaptedMessage message) throws AdaptationException {
        if (!at.inBody()) {
            ParameterPlace spot = new ParameterPlace(at);
            Optional<JsonNode> text =
                    spot.takes(message) ? text(message, new JsonSlot.Root(message)) : Optional.empty();
            if (text.isPresent()) {
                spot.put(message, text.get());
                use(message, new JsonSlot.Root(message));
            }
        } else if (message.body() != null) {
            pointer.visit(message, base -> {
                Optional<JsonNode> text = text(message, base);
                if (text.isPresent() && message.isPartial()) {
                    pointer.checkPartial(base);
                }
                if (text.isPresent() && pointer.put(base, text.get())) {
                    use(message, base);
                    message.markModified();
                }
            });
        }
    }

    private void use(AdaptedMessage message, JsonSlot base) {
        for (CompiledPart part : parts) {
            JsonSlot slot = part.pointer == null ? null : part.pointer.find(part.from(message, base));
            if (slot != null) {
                message.markUsed(slot);
            }
        }
    }

    /** Empty if an input is missing. */
    private Optional<JsonNode> text(AdaptedMessage message, JsonSlot base) throws AdaptationException {
        StringBuilder text = new StringBuilder();
        boolean whole = true;
        for (CompiledPart part : parts) {
            if (part.text != null) {
                text.append(part.text);
                continue;
            }
            JsonNode value = value(part, message, base);
            if (value == null || !ScalarValues.isScalar(value)) {
                whole = false;
                continue;
            }
            text.append(ScalarValues.text(value));
            if (text.length() > MAX_LENGTH) {
                throw new AdaptationException("the value computed for " + at + " is too long");
            }
        }
        if (!whole && message.isPartial()) {
            checkNone(message, base);
        }
        return whole ? Optional.of(StringNode.valueOf(text.toString())) : Optional.empty();
    }

    /** Rejects a partial update that would change one input and leave the computed string stale. */
    private void checkNone(AdaptedMessage message, JsonSlot base) throws AdaptationException {
        boolean any = false;
        boolean all = true;
        for (CompiledPart part : parts) {
            WildcardPointer from = part.pointer;
            if (from != null) {
                JsonSlot slot = part.from(message, base);
                JsonNode value = from.value(slot);
                any |= value != null || from.isCleared(slot, null);
                // Array elements are sent whole, so a missing member is absent, not unchanged.
                all &= !from.isSingle() || value != null && ScalarValues.isScalar(value);
            } else if (part.spot != null) {
                all &= part.spot.get(message) != null;
            }
        }
        if (any && !all) {
            throw new AdaptationException(at + " cannot be computed: some of its inputs are missing");
        }
    }

    private @Nullable JsonNode value(CompiledPart part, AdaptedMessage message, JsonSlot base)
            throws AdaptationException {
        if (part.spot != null) {
            return part.spot.get(message);
        }
        WildcardPointer from = part.pointer;
        return from == null ? null : from.value(part.from(message, base));
    }
}
