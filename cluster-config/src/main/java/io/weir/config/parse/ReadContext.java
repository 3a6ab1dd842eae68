package io.weir.config.parse;

import io.weir.config.model.EnumNames;
import io.weir.config.parse.ConfigLocation.Position;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * State shared by the readers of one configuration.
 *
 * @param declarations takes what the readers state about their fields; null unless they are being described
 */
record ReadContext(
        Mistakes mistakes,
        NameRegistry names,
        CrossChecks checks,
        BundleReferences bundle,
        @Nullable Declarations declarations) {
    static ReadContext of(String fileName) {
        return of(new Mistakes(fileName), null);
    }

    static ReadContext tolerant(String fileName) {
        ReadContext reading = of(fileName);
        reading.checks.tolerateAll();
        return reading;
    }

    static ReadContext of(Mistakes mistakes, @Nullable Declarations declarations) {
        return new ReadContext(
                mistakes, new NameRegistry(mistakes), new CrossChecks(mistakes), new BundleReferences(), declarations);
    }

    /** Tracks the names that a configuration declares and references. */
    static final class NameRegistry {
        enum Kind {
            LISTENER,
            SITE,
            UPSTREAM,
            POLICY,
            API,
            ROUTE,
            CONSUMER,
            CERTIFICATE,
            ALERT,
            PLAN,
            WEBHOOK,
            BACKUP;

            String word() {
                return EnumNames.of(this);
            }
        }

        private record Use(Kind kind, String name, ConfigLocation place) {}

        private final Mistakes mistakes;
        private final Map<Kind, Map<String, ConfigLocation>> declared = new EnumMap<>(Kind.class);
        private final List<Use> uses = new ArrayList<>();
        private final Set<String> usedNames = new HashSet<>();
        private final Map<Object, Object> once = new HashMap<>();

        NameRegistry(Mistakes mistakes) {
            this.mistakes = mistakes;
        }

        /** Reads and declares the {@code name} field; returns an empty string if it is missing. The caller says what it means. */
        String declare(Kind kind, MappingReader fields) {
            String name = fields.required("name", ValueTypes.NAME, "");
            if (name.isEmpty()) {
                return name;
            }
            declare(kind, name, fields.place("name"));
            return name;
        }

        void declare(Kind kind, String name, ConfigLocation place) {
            ConfigLocation first =
                    declared.computeIfAbsent(kind, _ -> new HashMap<>()).putIfAbsent(name, place);
            if (first != null) {
                String where = "there is another " + kind.word() + " \"" + name + "\" in line "
                        + first.at().lineAndPart();
                mistakes.add(place, where, "names that are unique within their list");
            }
        }

        /** Declares the name of a reused item if an item that was read has it or refers to it. */
        void declareReused(Kind kind, String name) {
            if (usedNames.contains(name)
                    || declared.getOrDefault(kind, Map.of()).containsKey(name)) {
                declare(kind, name, ConfigLocation.NOWHERE);
            }
        }

        /** Where each name of that kind is declared. */
        Map<String, Position> places(Kind kind) {
            Map<String, Position> places = new HashMap<>();
            declared.getOrDefault(kind, Map.of()).forEach((name, place) -> places.put(name, place.at()));
            return places;
        }

        void use(Kind kind, String name, ConfigLocation place) {
            if (!declared.getOrDefault(kind, Map.of()).containsKey(name)) {
                uses.add(new Use(kind, name, place));
                usedNames.add(name);
            }
        }

        /** Interns the value: a hundred thousand routes may refer to the same few policies and upstreams. */
        @SuppressWarnings("unchecked") // equal values have the same type
        <T> T once(T value) {
            T first = (T) once.putIfAbsent(value, value);
            return first == null ? value : first;
        }

        /** Reports all unresolved references. */
        void check() {
            for (Use use : uses) {
                Map<String, ConfigLocation> names = declared.getOrDefault(use.kind, Map.of());
                if (!names.containsKey(use.name) && !mistakes.full()) {
                    String expected = names.isEmpty() ? "a declared " + use.kind.word() : "";
                    String message = "there is no " + use.kind.word() + " \"" + use.name + "\""
                            + Suggestion.didYouMean(use.name, names.keySet());
                    mistakes.add(use.place, message, expected);
                }
            }
        }
    }
}
