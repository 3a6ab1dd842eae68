package io.weir.config.parse;

import io.weir.config.parse.Declarations.Place;
import io.weir.config.parse.ParseResult.Mistake;
import io.weir.config.size.HeapGuard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A place in the configuration, with what its reader states about it: a field of a mapping, the item of a list, or the value of a mapping
 * with free keys. The schema, the reference and {@code weir help} are made from this tree.
 *
 * <p>A reader is code, so it states something only when it runs. It is therefore given small configurations that have a mapping, a list
 * or a word at the place, and each field for which it looks. A form that a reader takes from the syntax tree without stating it counts
 * as valid if it causes no error. Places are explored when they are first used. Not thread-safe.
 */
public final class Field {
    private static final String ITEM = "[]";
    private static final String ENTRY = "*";

    /** A valid name, so that it also serves as a key. */
    private static final String KEY = "a";

    private static final String WORD = '"' + KEY + '"';
    private static final String MAPPING = "{}";
    private static final String LIST = "[" + WORD + "]";
    private static final List<String> VALUES = List.of(MAPPING, LIST, WORD);

    /** By the value at this place. Each has only what concerns this place and those below it, or the tree would fill a small heap. */
    private final Map<String, Probe> probes = new HashMap<>(4);

    private final @Nullable Field parent;
    private final String name;

    /** As in errors: {@code upstreams[0].timeouts}. */
    private final String location;

    /** What all readings have stated about this place and those below it. */
    private final Declarations stated = new Declarations();

    private final boolean required;
    private final Map<String, Field> inner = new HashMap<>(0);
    private @Nullable List<Field> fields;

    /** @param valid whether the readers have found no mistake at the place */
    private record Probe(Declarations declarations, boolean valid) {}

    private record Reading(Declarations declarations, List<Mistake> mistakes) {
        boolean misses(String location) {
            return mistakes.stream()
                    .anyMatch(
                            one -> one.path().equals(location) && one.message().equals("is missing"));
        }
    }

    private Field() {
        parent = null;
        name = "";
        location = "";
        required = true;
        stated.addAll(probe(MAPPING).declarations, location);
    }

    /** @param readings those that the parent has already made with each of {@link #VALUES} at this place; may be empty */
    private Field(Field parent, String name, Declarations ofParent, List<Reading> readings, boolean required) {
        this.parent = parent;
        this.name = name;
        this.required = required;
        location = parent.locationOf(name);
        for (int i = 0; i < readings.size(); i++) {
            probes.put(VALUES.get(i), probeOf(readings.get(i)));
        }
        stated.addAll(ofParent, location);
        VALUES.forEach(value -> stated.addAll(probe(value).declarations, location));
    }

    /** The whole configuration, with the policies that are registered now. */
    public static Field root() {
        return new Field();
    }

    /** Such as {@code upstreams[].health.active.headers.*}; empty for the root. */
    public String path() {
        String before = parent == null ? "" : parent.path();
        return before + (before.isEmpty() || name.equals(ITEM) ? "" : ".") + name;
    }

    public String name() {
        return name;
    }

    /** In Markdown, whose links are relative to the folder {@code docs}. */
    public String meaning() {
        return place().meaning;
    }

    /** In Markdown; empty if there is none. */
    public String defaultText() {
        return place().defaultText;
    }

    /** The present name, if this is an earlier one. */
    public Optional<String> renamedTo() {
        return Optional.of(place().renamedTo).filter(now -> !now.isEmpty());
    }

    /** Whether its mapping needs it, whichever other fields that has. */
    public boolean isRequired() {
        return required;
    }

    /** Whether it takes any JSON value. */
    public boolean isAny() {
        Place place = place();
        return !place.takesList
                && !place.takesMapping
                && place.scalars.isEmpty()
                && VALUES.stream().allMatch(this::accepts);
    }

    /** The ways to write it as a scalar. */
    public List<Syntax> scalars() {
        return place().scalars.isEmpty() && accepts(WORD) ? ValueTypes.TEXT.syntax() : List.copyOf(place().scalars);
    }

    /** Present if it may be a list. */
    public Optional<Field> item() {
        boolean read = place().takesList
                || probe(LIST).declarations.find(locationOf(ITEM)).isPresent();
        return !isAny() && (read || accepts(LIST)) ? Optional.of(inner(ITEM)) : Optional.empty();
    }

    /** Whether it may be a mapping that has nothing but {@link #fields}. */
    public boolean hasFields() {
        return known(probe(MAPPING).declarations).isPresent();
    }

    /** Present if it may be a mapping with free keys. */
    public Optional<Field> entry() {
        boolean free = !hasFields() && !isAny() && (place().takesMapping || accepts(mappingOf(KEY, WORD)));
        return free ? Optional.of(inner(ENTRY)) : Optional.empty();
    }

    private Field inner(String step) {
        return inner.computeIfAbsent(step, _ -> new Field(this, step, stated, List.of(), false));
    }

    /** In the order in which they are read, with their earlier names. */
    public List<Field> fields() {
        List<Field> found = fields;
        if (found == null) {
            found = hasFields() ? explore() : List.of();
            fields = found;
        }
        return found;
    }

    /** The places with {@link #fields} that this field can be or hold: itself, its items, and the values of its free keys. */
    public List<Field> mappings() {
        return Stream.concat(
                        Stream.of(this).filter(Field::hasFields),
                        Stream.concat(item().stream(), entry().stream()).flatMap(inner -> inner.mappings().stream()))
                .toList();
    }

    /** The fields of all its {@link #mappings} as the reference lists them: each name once, and the required ones first. */
    public List<Field> children() {
        Set<String> seen = new HashSet<>();
        return mappings().stream()
                .flatMap(mapping -> mapping.fields().stream())
                .filter(field -> field.renamedTo().isEmpty() && seen.add(field.name))
                .sorted(Comparator.comparing((Field field) -> !field.name.equals("name"))
                        .thenComparing(field -> !field.required)
                        .thenComparing(Field::name))
                .toList();
    }

    /** The mapping around this one that has the same fields, as in the rules of {@code authorize}. A walk of the tree ends here. */
    public Optional<Field> repeats() {
        Set<String> own = names();
        for (Field step = this; step.parent != null && !own.isEmpty(); step = step.parent) {
            if (step.isNamed() && step.parent.names().equals(own)) {
                return Optional.of(step.parent);
            }
        }
        return Optional.empty();
    }

    private boolean isNamed() {
        return !name.equals(ITEM) && !name.equals(ENTRY);
    }

    private Set<String> names() {
        return Set.copyOf(fields().stream().map(Field::name).toList());
    }

    /** A reader may accept a field only beside another one, so each that it knows or looks for is tried. */
    private List<Field> explore() {
        Reading empty = read(MAPPING);
        Map<String, List<Reading>> byField = new LinkedHashMap<>();
        byField.put("", List.of(empty));
        Declarations all = new Declarations();
        Set<String> known = new LinkedHashSet<>();
        for (Deque<Reading> next = new ArrayDeque<>(List.of(empty)); !next.isEmpty(); ) {
            Declarations declarations = next.remove().declarations;
            all.addAll(declarations, location);
            Set<String> named = new LinkedHashSet<>(known(declarations).orElse(Set.of()));
            known.addAll(named);
            declarations.find(location).ifPresent(place -> named.addAll(place.asked));
            named.removeAll(byField.keySet());
            for (String field : named) {
                List<Reading> withField = VALUES.stream()
                        .map(value -> read(mappingOf(field, value)))
                        .toList();
                byField.put(field, withField);
                next.addAll(withField);
            }
        }
        List<Field> found = new ArrayList<>();
        for (String field : known) {
            boolean needed = byField.entrySet().stream()
                    .filter(other -> !other.getKey().equals(field))
                    .flatMap(other -> other.getValue().stream())
                    .allMatch(reading -> reading.misses(locationOf(field)));
            found.add(new Field(this, field, all, byField.getOrDefault(field, List.of()), needed));
        }
        return List.copyOf(found);
    }

    private Optional<Set<String>> known(Declarations declarations) {
        return declarations.find(location).flatMap(place -> place.fields);
    }

    private Place place() {
        return stated.at(location);
    }

    /** Whether the readers find no mistake in this JSON value here, when it is alone. */
    boolean isValid(String value) {
        return isValid(read(value));
    }

    private boolean accepts(String value) {
        return probe(value).valid;
    }

    private boolean isValid(Reading reading) {
        String field = namedLocation();
        return reading.mistakes.stream().noneMatch(mistake -> Declarations.isWithin(mistake.path(), field));
    }

    /** A mistake in an item or in an entry may be reported for its list or mapping. */
    private String namedLocation() {
        return parent == null || isNamed() ? location : parent.namedLocation();
    }

    private String locationOf(String child) {
        return child.equals(ITEM)
                ? location + "[0]"
                : location + (location.isEmpty() ? "" : ".") + (child.equals(ENTRY) ? KEY : child);
    }

    private static String mappingOf(String key, String value) {
        return "{\"" + key + "\":" + value + "}";
    }

    /** A configuration in JSON that has nothing but this value at this place. */
    private String document(String value) {
        return parent == null
                ? value
                : parent.document(
                        name.equals(ITEM) ? "[" + value + "]" : mappingOf(name.equals(ENTRY) ? KEY : name, value));
    }

    private Probe probe(String value) {
        return probes.computeIfAbsent(value, _ -> probeOf(read(value)));
    }

    private Probe probeOf(Reading reading) {
        return new Probe(reading.declarations.within(location), isValid(reading));
    }

    private Reading read(String value) {
        Declarations declarations = new Declarations();
        ReadContext context = ReadContext.of(new Mistakes("probe.json"), declarations);
        ParseResult result =
                ConfigReader.read(document(value), "probe.json", context, new ConfigLists(context, HeapGuard.start()));
        return new Reading(declarations, result.mistakes());
    }
}
