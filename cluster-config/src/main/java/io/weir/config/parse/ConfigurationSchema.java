package io.weir.config.parse;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ParseResult.Mistake;
import io.weir.config.size.HeapGuard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes the configuration as a JSON Schema (draft 7, which editors support best): field names, lists, mappings and
 * expected values. {@code weir check} also validates values, references and combinations.
 *
 * <p>The schema is derived by probing the readers. Each field is given a mapping, a list and a scalar, to see what the
 * readers look up and what they reject. Conditional fields are found by supplying each field that a reader tests for.
 */
public final class ConfigurationSchema {
    private static final String FILE = "schema.json";
    private static final String ITEM = "[]";
    private static final String MAPPING = "{}";
    private static final String LIST = "[\"?\"]";
    private static final String WORD = "\"?\"";
    private static final List<String> VALUES = List.of(MAPPING, LIST, WORD);

    private static @Nullable String cached;

    /** Cached by location and value. */
    private final Map<String, ProbeResult> replies = new HashMap<>();

    private ConfigurationSchema() {}

    /** As JSON. The first call takes some seconds. */
    public static synchronized String text() {
        String text = cached;
        if (text == null) {
            text = new ConfigurationSchema().root().toPrettyString() + "\n";
            cached = text;
        }
        return text;
    }

    /** The result of probing the readers with a value. */
    private record ProbeResult(
            Map<String, Set<String>> known,
            Map<String, Set<String>> asked,
            Map<String, String> earlier,
            List<Mistake> mistakes) {
        Set<String> fieldsOf(List<String> place) {
            return known.getOrDefault(name(place), Set.of());
        }

        Set<String> askedOf(List<String> place) {
            return asked.getOrDefault(name(place), Set.of());
        }

        /** The error, if such a value is not allowed at this location. */
        Optional<Mistake> rejection(List<String> place) {
            String name = name(place);
            return mistakes.stream()
                    .filter(mistake -> mistake.path().equals(name)
                            && mistake.message().startsWith("is ")
                            && !mistake.expected().isEmpty())
                    .findFirst();
        }

        boolean rejects(List<String> place, String kind) {
            return rejection(place)
                    .filter(mistake -> mistake.message().equals("is " + kind))
                    .isPresent();
        }
    }

    private ObjectNode root() {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        schema.put("$schema", "http://json-schema.org/draft-07/schema#");
        schema.put("title", "Configuration of Weir");
        schema.put("type", "object");
        schema.putArray("required").add("weir");
        properties(schema, List.of(), fields(List.of()));
        return schema;
    }

    /** @param place names of fields from the root, and {@link #ITEM} for an item of a list */
    private ObjectNode value(List<String> place) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        Set<String> fields = read(place, MAPPING).fieldsOf(place);
        Optional<String> same = fields.isEmpty() ? Optional.empty() : enclosing(place, fields);
        if (same.isPresent()) {
            return schema.put("$ref", same.get());
        }
        describe(schema, place);
        if (!fields.isEmpty()) {
            properties(schema, place, fields(place));
        }
        if (!read(place, LIST).rejects(place, "a list")
                && !place.get(place.size() - 1).equals(ITEM)) {
            ObjectNode items = value(with(place, ITEM));
            if (!items.isEmpty()) {
                schema.set("items", items);
            }
        }
        return schema;
    }

    private void describe(ObjectNode schema, List<String> place) {
        ProbeResult word = read(place, WORD);
        ProbeResult mapping = read(place, MAPPING);
        ProbeResult list = read(place, LIST);
        String expected = word.rejection(place)
                .or(() -> mapping.rejection(place))
                .map(Mistake::expected)
                .orElse("");
        if (!expected.isEmpty()) {
            schema.put("description", expected);
        }
        boolean noMapping = mapping.rejects(place, "a mapping");
        boolean noList = list.rejects(place, "a list");
        boolean noWord = word.rejection(place).isPresent()
                && (expected.startsWith("a mapping") || expected.startsWith("a list of "));
        if (!noMapping && !noList) {
            return;
        }
        ArrayNode types = schema.putArray("type");
        if (!noMapping) {
            types.add("object");
        }
        if (!noList) {
            types.add("array");
        }
        if (!noWord) {
            types.add("string").add("number").add("boolean");
        }
    }

    private void properties(ObjectNode schema, List<String> place, Set<String> fields) {
        ObjectNode properties = schema.putObject("properties");
        Map<String, String> earlier = read(place, MAPPING).earlier();
        for (String field : fields) {
            List<String> at = with(place, field);
            String now = earlier.get(name(at));
            properties.set(field, now == null ? value(at) : value(at).put("description", "Renamed to " + now));
        }
        schema.put("additionalProperties", false);
    }

    /** All fields of a mapping, including those that depend on other fields. */
    private Set<String> fields(List<String> place) {
        ProbeResult empty = read(place, MAPPING);
        Set<String> known = new LinkedHashSet<>(empty.fieldsOf(place));
        Set<String> tried = new LinkedHashSet<>(known);
        tried.addAll(empty.askedOf(place));
        Deque<String> next = new ArrayDeque<>(tried);
        while (!next.isEmpty()) {
            String field = next.remove();
            for (String value : VALUES) {
                ProbeResult reply = read(place, "{\"" + field + "\":" + value + "}");
                known.addAll(reply.fieldsOf(place));
                Set<String> more = new LinkedHashSet<>(reply.fieldsOf(place));
                more.addAll(reply.askedOf(place));
                more.stream().filter(tried::add).forEach(next::add);
            }
        }
        return known;
    }

    /** Detects recursive structures, such as {@code authorize} rules, which are written as a reference. */
    private Optional<String> enclosing(List<String> place, Set<String> fields) {
        for (int end = 1; end < place.size(); end++) {
            List<String> outer = place.subList(0, end);
            boolean sameName = outer.get(end - 1).equals(place.get(place.size() - 1));
            if (sameName && read(outer, MAPPING).fieldsOf(outer).equals(fields)) {
                StringBuilder pointer = new StringBuilder("#");
                outer.forEach(step -> pointer.append(step.equals(ITEM) ? "/items" : "/properties/" + step));
                return Optional.of(pointer.toString());
            }
        }
        return Optional.empty();
    }

    private ProbeResult read(List<String> place, String value) {
        return replies.computeIfAbsent(name(place) + value, any -> probe(place, value));
    }

    private static ProbeResult probe(List<String> place, String value) {
        StringBuilder text = new StringBuilder();
        for (String step : place) {
            text.append(step.equals(ITEM) ? "[" : "{\"" + step + "\":");
        }
        text.append(value);
        for (int i = place.size() - 1; i >= 0; i--) {
            text.append(place.get(i).equals(ITEM) ? ']' : '}');
        }
        Map<String, Set<String>> known = new HashMap<>();
        Map<String, Set<String>> asked = new HashMap<>();
        Map<String, String> earlier = new HashMap<>();
        ReadContext reading = ReadContext.of(new Mistakes(FILE), new ReadContext.Observer() {
            @Override
            public void asked(ConfigPath mapping, String field) {
                asked.computeIfAbsent(mapping.toString(), any -> new LinkedHashSet<>())
                        .add(field);
            }

            @Override
            public void renamed(ConfigPath mapping, String old, String now) {
                asked(mapping, old);
                earlier.put(mapping.field(old).toString(), now);
            }

            @Override
            public void read(ConfigPath mapping, Set<String> fields) {
                known.put(mapping.toString(), fields);
            }
        });
        ParseResult result =
                ConfigReader.read(text.toString(), FILE, reading, new ConfigLists(reading, HeapGuard.start()));
        return new ProbeResult(known, asked, earlier, result.mistakes());
    }

    /** Formatted as in error messages: {@code upstreams[0].timeouts}. */
    private static String name(List<String> place) {
        StringBuilder name = new StringBuilder();
        for (String step : place) {
            name.append(step.equals(ITEM) ? "[0]" : (name.isEmpty() ? "" : ".") + step);
        }
        return name.toString();
    }

    private static List<String> with(List<String> place, String last) {
        List<String> all = new ArrayList<>(place);
        all.add(last);
        return all;
    }
}
