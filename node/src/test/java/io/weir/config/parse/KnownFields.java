package io.weir.config.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Walks the tree of {@link Field}. */
public final class KnownFields {
    /** Exploring them takes seconds, so the tests of a JVM share the result. */
    private static final List<Field> PLACES = explore();

    private KnownFields() {}

    /** Every field with a fixed path, by its present name, such as {@code upstreams[].timeouts.connect}. */
    public static Set<String> all() {
        return places().stream()
                .map(Field::path)
                .filter(path -> !path.endsWith("[]") && !path.contains("*"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The same with the items of lists, and with the values under free keys. */
    static List<Field> places() {
        return PLACES;
    }

    private static List<Field> explore() {
        List<Field> places = new ArrayList<>();
        Field.root().fields().forEach(field -> visit(field, places));
        return List.copyOf(places);
    }

    private static void visit(Field field, List<Field> places) {
        if (field.renamedTo().isEmpty()) {
            places.add(field);
            if (field.repeats().isEmpty()) {
                field.fields().forEach(inner -> visit(inner, places));
            }
            field.item().ifPresent(inner -> visit(inner, places));
            field.entry().ifPresent(inner -> visit(inner, places));
        }
    }
}
