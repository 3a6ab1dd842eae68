package io.weir.config.parse;

import io.weir.config.parse.ConfigLocation.ConfigPath;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the readers have stated about the places of one configuration while they read it. Only {@link Field} asks for that. */
final class Declarations {
    private final Map<String, Place> places = new HashMap<>();

    static final class Place {
        String meaning = "";

        /** In Markdown; empty if there is none. */
        String defaultText = "";

        /** The present name, if this field has an earlier one. */
        String renamedTo = "";

        final Set<Syntax> scalars = new LinkedHashSet<>();
        boolean takesList;
        boolean takesMapping;

        /** Of a mapping whose other fields are rejected. */
        Optional<Set<String>> fields = Optional.empty();

        /** The fields for which a reader has looked. It may accept them only beside others. */
        final Set<String> asked = new LinkedHashSet<>();

        /** A default that the reader has put into words wins over the value that it passes later. */
        void suggestDefault(String value) {
            defaultText = defaultText.isEmpty() ? "`" + value + "`" : defaultText;
        }

        /** Earlier texts win. {@link #fields} and {@link #asked} belong to one reading, and are not added. */
        private void add(Place later) {
            meaning = meaning.isEmpty() ? later.meaning : meaning;
            defaultText = defaultText.isEmpty() ? later.defaultText : defaultText;
            renamedTo = renamedTo.isEmpty() ? later.renamedTo : renamedTo;
            scalars.addAll(later.scalars);
            takesList |= later.takesList;
            takesMapping |= later.takesMapping;
        }
    }

    Place at(ConfigPath path) {
        return at(path.toString());
    }

    Place at(String path) {
        return places.computeIfAbsent(path, _ -> new Place());
    }

    /** Adds what another reading has stated about a place and those below it. */
    void addAll(Declarations other, String base) {
        other.places.forEach((path, place) -> {
            if (isWithin(path, base)) {
                at(path).add(place);
            }
        });
    }

    /** Only a place and those below it. */
    Declarations within(String base) {
        Declarations part = new Declarations();
        places.forEach((path, place) -> {
            if (isWithin(path, base)) {
                part.places.put(path, place);
            }
        });
        return part;
    }

    static boolean isWithin(String path, String base) {
        return base.isEmpty()
                || path.startsWith(base)
                        && (path.length() == base.length() || ".[".indexOf(path.charAt(base.length())) >= 0);
    }

    Optional<Place> find(String path) {
        return Optional.ofNullable(places.get(path));
    }
}
