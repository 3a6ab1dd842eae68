package io.weir.config.adapt;

import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.ValuePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The locations that a rule reads and writes. */
public final class RulePlaces {
    private RulePlaces() {}

    public static List<ValuePlace> of(AdaptationRule conditional) {
        AdaptationRule rule = conditional.action();
        return switch (rule) {
            case AdaptationRule.Move move -> List.of(move.from(), move.to());
            case AdaptationRule.Default by -> List.of(by.at());
            case AdaptationRule.SetValue set -> List.of(set.at());
            case AdaptationRule.Compute compute -> {
                List<ValuePlace> places = new ArrayList<>(read(compute.template()));
                places.add(compute.at());
                yield places;
            }
            case AdaptationRule.Drop drop -> drop.places();
            case AdaptationRule.Convert convert -> List.of(convert.at());
            case AdaptationRule.MapValues map -> List.of(map.at());
            case AdaptationRule.Conditional _, AdaptationRule.Status _, AdaptationRule.Path _ -> List.of();
        };
    }

    /** The location that a rule fills with a value from elsewhere. A default leaves the client's value alone. */
    public static Optional<ValuePlace> filled(AdaptationRule conditional) {
        AdaptationRule rule = conditional.action();
        if (rule instanceof AdaptationRule.Move move) {
            return Optional.of(move.to());
        } else if (rule instanceof AdaptationRule.SetValue set) {
            return Optional.of(set.at());
        }
        return rule instanceof AdaptationRule.Compute compute
                        && !read(compute.template()).contains(compute.at())
                ? Optional.of(compute.at())
                : Optional.empty();
    }

    /** Body locations that a rule reads to produce other values, without removing them. */
    static List<ValuePlace> used(AdaptationRule conditional) {
        AdaptationRule rule = conditional.action();
        List<ValuePlace> places = List.of();
        if (rule instanceof AdaptationRule.Compute compute) {
            places = read(compute.template());
        } else if (rule instanceof AdaptationRule.Move move && move.word() == AdaptationRule.Word.COPY) {
            places = List.of(move.from());
        }
        return places.stream().filter(ValuePlace::inBody).toList();
    }

    /** The locations that a template references; empty if it is malformed. */
    public static List<ValuePlace> read(String template) {
        return ComputeRule.parts(template).orElse(List.of()).stream()
                .flatMap(part -> Optional.ofNullable(part.place()).stream())
                .toList();
    }

    /** Whether the text is a valid {@code compute} template. */
    public static boolean isTemplate(String text) {
        return ComputeRule.parts(text).isPresent();
    }

    /** Whether both locations iterate over the same elements, so that a move between them is well defined. */
    public static boolean areParallel(ValuePlace from, ValuePlace to) {
        return WildcardPointer.of(from.name()).hasSamePrefix(WildcardPointer.of(to.name()));
    }

    /** Whether the pointer selects at most one location. */
    public static boolean isSingle(ValuePlace place) {
        return WildcardPointer.of(place.name()).isSingle();
    }
}
