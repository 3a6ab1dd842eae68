package io.weir.config.parse;

import io.weir.config.model.EnumWords;
import io.weir.config.model.PathHandling;
import io.weir.config.model.PathHandling.Aspect;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Reads {@code paths} of {@code defaults} and upstreams. */
final class PathHandlingReader {
    private PathHandlingReader() {}

    /** The two allowed values of a field. */
    private record Words(String same, String distinct) {
        static Words of(Aspect aspect) {
            return switch (aspect) {
                case CASE -> new Words("insensitive", "sensitive");
                case TRAILING_SLASH, PARAMETERS -> new Words("ignored", "significant");
                case ENCODED_SLASH -> new Words("decoded", "kept");
            };
        }

        Optional<Boolean> parse(String text) {
            return text.equals(distinct) || text.equals(same) ? Optional.of(text.equals(distinct)) : Optional.empty();
        }
    }

    static PathHandling read(Fields owner) {
        return owner.child("paths", "a mapping such as { case: sensitive }")
                .map(fields -> {
                    Map<Aspect, Boolean> distinct = new EnumMap<>(Aspect.class);
                    for (Aspect aspect : Aspect.values()) {
                        Words words = Words.of(aspect);
                        fields.value(EnumWords.of(aspect), words::parse, words.same() + " or " + words.distinct())
                                .ifPresent(value -> distinct.put(aspect, value));
                    }
                    fields.end();
                    return new PathHandling(distinct);
                })
                .orElse(PathHandling.NONE);
    }
}
