package io.weir.config.parse;

import io.weir.config.model.JsonSource;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ReadContext.NameRegistry;
import io.weir.config.parse.SyntaxNode.Entry;
import io.weir.config.parse.SyntaxNode.Mapping;
import io.weir.config.parse.SyntaxNode.Scalar;
import io.weir.config.parse.SyntaxNode.Sequence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one mapping. Every getter marks its field as known; {@link #end} reports the rest. After an error
 * a placeholder is returned, so that reading continues and finds further errors.
 */
public final class MappingReader {
    private static final Set<String> SECRETS =
            Set.of("password", "sha256", "secret", "client-secret", "webhook", "public-key");
    /** These may hold a secret by accident only where a reference is expected. */
    private static final Set<String> SECRET_REFERENCES = Set.of(
            "key",
            "from",
            "value",
            "bearer",
            "private-key",
            "access-key-id",
            "secret-access-key",
            "session-token",
            "passphrase");

    private final ReadContext reading;
    private final Mapping mapping;
    private final ConfigPath path;
    /** In lookup order. */
    private final Set<String> known = new LinkedHashSet<>();

    private final List<String> reserved = new ArrayList<>();
    private final Map<String, String> elsewhere = new HashMap<>();
    private Map<String, String> earlierNames = Map.of();

    private MappingReader(ReadContext reading, Mapping mapping, ConfigPath path) {
        this.reading = reading;
        this.mapping = mapping;
        this.path = path;
    }

    /** Anything but a mapping is reported and then treated as an empty mapping. */
    static MappingReader of(ReadContext reading, SyntaxNode tree, ConfigPath path, String expected) {
        if (tree instanceof Mapping mapping) {
            return new MappingReader(reading, mapping, path);
        }
        boolean secret =
                expected.contains("{ sha256:") || expected.contains("{ password:") || expected.contains("{ webhook:");
        reading.mistakes()
                .add(new ConfigLocation(tree.at(), path), "is " + (secret ? tree.hidden() : tree.kind()), expected);
        MappingReader none = new MappingReader(reading, new Mapping(tree.at(), Map.of()), path);
        none.broken = true;
        return none;
    }

    private boolean broken;

    ReadContext reading() {
        return reading;
    }

    /** The field {@code now} may also be written with its earlier name. */
    public MappingReader renamed(String earlier, String now) {
        reading.observer().renamed(path, earlier, now);
        Entry entry = mapping.entries().get(earlier);
        if (entry != null) {
            earlierNames = new HashMap<>(earlierNames);
            earlierNames.put(now, earlier);
            known.add(earlier);
            if (mapping.entries().containsKey(now)) {
                ConfigLocation place = new ConfigLocation(entry.keyAt(), path.field(earlier));
                reading.mistakes().add(place, "is also set as " + now + ", its new name", "one of the two names");
            }
        }
        return this;
    }

    private @Nullable Entry entry(String field) {
        return mapping.entries().get(earlierNames.getOrDefault(field, field));
    }

    /** The field's path, using the name as written. */
    private ConfigPath at(String field) {
        return path.field(earlierNames.getOrDefault(field, field));
    }

    public ConfigLocation place() {
        return new ConfigLocation(mapping.at(), path);
    }

    /** The location of the field's value, or of the mapping if the field is absent. */
    public ConfigLocation place(String field) {
        Entry entry = entry(field);
        return new ConfigLocation(entry == null ? mapping.at() : entry.value().at(), at(field));
    }

    public boolean has(String field) {
        reading.observer().asked(path, field);
        return entry(field) != null;
    }

    /** True for an empty mapping, false for a value that is not a mapping. */
    public boolean isEmpty() {
        return !broken && mapping.entries().isEmpty();
    }

    public void mistake(String field, String message, String expected) {
        reading.mistakes().add(place(field), message, expected);
    }

    /** The field's value, or null if it is absent or empty. An empty value is reported. */
    @Nullable
    public SyntaxNode tree(String field) {
        known.add(field);
        Entry entry = entry(field);
        if (entry == null) {
            return null;
        }
        if (entry.value() instanceof Scalar scalar && scalar.absent()) {
            reading.mistakes()
                    .add(new ConfigLocation(entry.keyAt(), at(field)), "has no value", "a value, or omit the field");
            return null;
        }
        return entry.value();
    }

    /** The field's value, including an explicit {@code null} node; null if the field is absent. */
    @Nullable
    public SyntaxNode json(String field) {
        known.add(field);
        Entry entry = entry(field);
        return entry == null ? null : entry.value();
    }

    /** A scalar converted by {@code parse}, which returns empty for invalid input. */
    public <T> Optional<T> value(String field, Function<String, Optional<T>> parse, String expected) {
        SyntaxNode tree = tree(field);
        if (tree == null) {
            return Optional.empty();
        }
        if (tree instanceof Scalar scalar) {
            Optional<T> value = parse.apply(scalar.text());
            if (value.isPresent()) {
                return value;
            }
        }
        mistake(field, "is " + (mayBeSecret(field, expected) ? tree.hidden() : tree.kind()), expected);
        return Optional.empty();
    }

    public boolean flag(String field, boolean normal) {
        return value(field, ValueParsers::bool, ValueParsers.TRUTH).orElse(normal);
    }

    public int integer(String field, int normal, int from, int to) {
        String expected = "a whole number from " + from + " to " + to;
        return value(field, text -> ValueParsers.integer(text, from, to), expected)
                .orElse(normal);
    }

    public long size(String field, long normal, long from, long to) {
        String expected = "a size with its unit, e.g. 32KiB, from " + Units.size(from) + " to " + Units.size(to);
        return this.<Long>value(
                        field,
                        text -> {
                            OptionalLong size = Units.size(text);
                            boolean good = size.isPresent() && size.getAsLong() >= from && size.getAsLong() <= to;
                            return good ? Optional.of(size.getAsLong()) : Optional.empty();
                        },
                        expected)
                .orElse(normal);
    }

    public Duration duration(String field, Duration normal, Duration min) {
        String bound = min.isZero() ? "0 for none" : "at least " + Units.duration(min);
        String expected = "a duration with its unit, e.g. 300ms, 5s or 1m; " + bound;
        return value(field, text -> Units.duration(text).filter(value -> value.compareTo(min) >= 0), expected)
                .orElse(normal);
    }

    public double share(String field, double normal) {
        return value(field, Units::share, "a share from 0% to 100%, e.g. 10% or 0.5%")
                .orElse(normal);
    }

    public int percent(String field, int normal) {
        return this.<Integer>value(
                        field,
                        text -> {
                            OptionalInt percent = Units.percent(text);
                            return percent.isPresent() ? Optional.of(percent.getAsInt()) : Optional.empty();
                        },
                        "a percentage from 0% to 100%, e.g. 20%")
                .orElse(normal);
    }

    /** A secret may be written by accident in place of its hash or reference. Errors are logged, so they must not echo it. */
    private static boolean mayBeSecret(String field, String expected) {
        return SECRETS.contains(field) || SECRET_REFERENCES.contains(field) && expected.equals(ValueParsers.SECRET);
    }

    /** Like {@link #value}, but reports a missing field. */
    public <T> T required(String field, Function<String, Optional<T>> parse, String expected, T standIn) {
        if (!has(field)) {
            missing(field, expected);
        }
        return value(field, parse, expected).orElse(standIn);
    }

    public void missing(String field, String expected) {
        known.add(field);
        if (!broken) {
            reading.mistakes().add(new ConfigLocation(mapping.at(), at(field)), "is missing", expected);
        }
    }

    /** The mapping under {@code field}. */
    public Optional<MappingReader> child(String field, String expected) {
        return Optional.ofNullable(tree(field)).map(tree -> of(reading, tree, at(field), expected));
    }

    /** The items under {@code field}, which must be a list; none if it is not there. */
    public <T> List<T> items(String field, String expected, BiFunction<SyntaxNode, ConfigPath, T> read) {
        SyntaxNode tree = tree(field);
        if (tree == null) {
            return List.of();
        }
        if (!(tree instanceof Sequence sequence)) {
            mistake(field, "is " + tree.kind(), "a list of " + expected);
            return List.of();
        }
        List<T> items = new ArrayList<>(sequence.items().size());
        for (SyntaxNode item : sequence.items()) {
            items.add(read.apply(item, at(field).item(items.size())));
        }
        return items;
    }

    /** Whether {@code field} is an empty list. */
    public boolean isEmptyList(String field) {
        return tree(field) instanceof Sequence list && list.items().isEmpty();
    }

    /** A list of scalars converted by {@code parse}; invalid ones are omitted. */
    public <T> List<T> words(String field, String expected, Function<String, Optional<T>> parse) {
        List<T> words = new ArrayList<>();
        items(field, expected, (item, at) -> {
            Optional<T> word =
                    item instanceof Scalar scalar && !scalar.absent() ? parse.apply(scalar.text()) : Optional.empty();
            word.ifPresent(words::add);
            if (word.isEmpty()) {
                reading.mistakes().add(new ConfigLocation(item.at(), at), "is " + item.kind(), expected);
            }
            return word;
        });
        return words;
    }

    /** A scalar or a list of scalars. */
    public <T> List<T> oneOrMore(String field, String expected, Function<String, Optional<T>> parse) {
        return tree(field) instanceof Sequence
                ? words(field, expected, parse)
                : value(field, parse, expected).map(List::of).orElse(List.of());
    }

    /** Visits the scalar entries of the mapping under {@code field}, in order. */
    public void pairs(String field, String expected, PairReader read) {
        pairs(field, expected, read, null);
    }

    /** @param nested takes the entries that are mappings; null if those are mistakes */
    public void pairs(String field, String expected, PairReader read, @Nullable NestedReader nested) {
        SyntaxNode tree = tree(field);
        if (tree == null) {
            return;
        }
        if (!(tree instanceof Mapping pairs)) {
            mistake(field, "is " + tree.kind(), expected);
            return;
        }
        pairs.entries().forEach((key, entry) -> {
            ConfigLocation place = new ConfigLocation(entry.keyAt(), at(field).field(key));
            if (entry.value() instanceof Scalar scalar && !scalar.absent()) {
                read.pair(key, scalar.text(), place);
            } else if (nested != null && entry.value() instanceof Mapping value) {
                nested.read(key, new MappingReader(reading, value, place.path()), place);
            } else {
                reading.mistakes().add(place, "is " + entry.value().kind(), "one value");
            }
        });
    }

    /** Marks fields as reserved for a future version; they are rejected with that reason. */
    public MappingReader reserved(String... names) {
        reserved.addAll(List.of(names));
        return this;
    }

    /** Marks a field whose feature exists under another key; it is rejected with {@code instead}. */
    public MappingReader elsewhere(String name, String instead) {
        elsewhere.put(name, instead);
        return this;
    }

    /** Reports all unknown fields. */
    public void end() {
        reading.observer().read(path, known);
        mapping.entries().forEach((name, entry) -> {
            if (known.contains(name)) {
                return;
            }
            ConfigLocation place = new ConfigLocation(entry.keyAt(), path.field(name));
            if (elsewhere.containsKey(name)) {
                reading.mistakes().add(place, "is configured in another place", elsewhere.get(name));
            } else if (reserved.contains(name)) {
                reading.mistakes().add(place, "is not supported yet", "");
            } else {
                String message = "is not a known field" + Suggestion.didYouMean(name, known);
                reading.mistakes().add(place, message, "one of " + String.join(", ", known));
            }
        });
    }

    public interface NestedReader {
        void read(String key, MappingReader value, ConfigLocation keyPlace);
    }

    /** Takes a key and its value. */
    public interface PairReader {
        void pair(String key, String value, ConfigLocation keyPlace);
    }

    /** Reads a mapping that is written here, or {@code file:PATH}. */
    public JsonSource jsonSource(String field, SyntaxNode tree) {
        if (tree instanceof Mapping) {
            return new JsonSource.Inline(JsonValues.text(tree, place(field).path(), mistakes()));
        }
        return value(field, ValueParsers::fileReference, "file:PATH, or a mapping")
                .<JsonSource>map(JsonSource.InFile::new)
                .orElse(new JsonSource.Inline("{}"));
    }

    public Mistakes mistakes() {
        return reading.mistakes();
    }

    /** The mapping at an item of a list. */
    public MappingReader item(SyntaxNode tree, ConfigPath at, String expected) {
        return of(reading, tree, at, expected);
    }

    /** The name of an upstream, which must exist. */
    public String upstream(String field) {
        String upstream = required(field, ValueParsers::name, "an upstream's name", "");
        if (!upstream.isEmpty()) {
            reading.names().use(NameRegistry.Kind.UPSTREAM, upstream, place(field));
        }
        return upstream;
    }
}
