package io.weir.node.configuration;

import io.weir.config.parse.BundleReferences;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.Manifest;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.node.admin.AdminException;
import io.weir.protocol.bundle.Bundle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Undoes what one revision changed, field by field, and keeps later changes.
 *
 * @param before the revision that it replaced
 */
record Revert(String id, Parts before, Parts after) {
    private static final JsonNode ABSENT = MissingNode.getInstance();

    /** @throws AdminException 409 if a later revision has changed the same value */
    Parts applyTo(Parts live) {
        Parts next = live;
        for (String part : after.changedSince(before)) {
            if (!live.text(part).equals(after.text(part))) {
                next = next.with(part, objects(part, live.text(part)));
            } else {
                next = before.texts().containsKey(part) ? next.withPartOf(before, part) : next.without(part);
            }
            next = next.withFiles(part, files(part, next.text(part), live.files(part)));
        }
        return next;
    }

    /** @param text of the part after the revert */
    private Manifest files(String part, String text, Manifest live) {
        Map<String, Manifest.Content> old = before.files(part).files();
        Map<String, Manifest.Content> changed = after.files(part).files();
        SortedMap<String, Manifest.Content> files = new TreeMap<>(live.files());
        Set<String> paths = new TreeSet<>(old.keySet());
        paths.addAll(changed.keySet());
        paths.removeIf(path -> Objects.equals(old.get(path), changed.get(path)));
        List<String> named = BundleReferences.namedIn(text).stream()
                .map(BundleReferences.Named::path)
                .toList();
        for (String path : paths) {
            if (!Objects.equals(files.get(path), changed.get(path))
                    && !Objects.equals(files.get(path), old.get(path))) {
                throw conflict(Bundle.SCHEME + path);
            }
            // A later revision may have begun to name a file that this one has added.
            if (old.containsKey(path) || !named.contains(path)) {
                files.compute(path, (_, _) -> old.get(path));
            }
        }
        return Manifest.of(named, files);
    }

    private String objects(String part, String text) {
        if (text.isEmpty()) {
            throw conflict("the part " + part);
        }
        if (!defaults(before.text(part)).equals(defaults(after.text(part)))) {
            throw conflict("the part " + part + ", whose defaults cannot be reverted alone");
        }
        PartText old = of(before.text(part));
        PartText changed = of(after.text(part));
        PartText live = PartText.of(text);
        for (String section : PartText.SECTIONS) {
            Map<String, String> from = byName(changed, section);
            Map<String, String> to = byName(old, section);
            Set<String> names = new LinkedHashSet<>(to.keySet());
            names.addAll(from.keySet());
            names.removeIf(name -> from.getOrDefault(name, "").equals(to.get(name)));
            for (String name : names) {
                String place = section + "/" + name;
                JsonNode now =
                        tree(live.find(section, name).map(PartText.Item::json).orElse(""));
                JsonNode wanted = merge(tree(from.getOrDefault(name, "")), tree(to.getOrDefault(name, "")), now, place);
                if (!wanted.equals(now)) {
                    live = live.with(
                                    section,
                                    name,
                                    Optional.of(wanted)
                                            .filter(value -> !value.isMissingNode())
                                            .map(value -> SyntaxNodes.fromJson(value.toString())))
                            .orElseThrow(() -> conflict(
                                    "the part " + part + ", in which " + place + " cannot be edited in place"));
                }
            }
        }
        return live.text();
    }

    private static PartText of(String text) {
        return PartText.of(text.isEmpty() ? "weir: 1" : text);
    }

    private static JsonNode defaults(String text) {
        return tree(text.contains("defaults") ? ConfigFormat.JSON.copy(text, ConfigText.Secrets.SHOWN) : "")
                .path("defaults");
    }

    private static Map<String, String> byName(PartText part, String section) {
        Map<String, String> all = new LinkedHashMap<>();
        part.items(section).forEach(item -> all.put(item.name(), item.json()));
        return all;
    }

    private static JsonNode tree(String json) {
        return json.isEmpty() ? ABSENT : tree(SyntaxNodes.fromJson(json));
    }

    /** Scalars keep their spelling, because {@code 1.10} in a field for text is not {@code 1.1}. */
    private static JsonNode tree(SyntaxNode value) {
        return switch (value) {
            case SyntaxNode.Mapping _ -> {
                ObjectNode object = JsonNodeFactory.instance.objectNode();
                SyntaxNodes.fields(value).forEach((name, field) -> object.set(name, tree(field)));
                yield object;
            }
            case SyntaxNode.Sequence list -> {
                ArrayNode array = JsonNodeFactory.instance.arrayNode();
                list.items().forEach(item -> array.add(tree(item)));
                yield array;
            }
            case SyntaxNode.Scalar _ -> JsonNodeFactory.instance.rawValueNode(new RawValue(ConfigText.json(value)));
        };
    }

    /** Makes the change from {@code from} to {@code to} in {@code now}. */
    private JsonNode merge(JsonNode from, JsonNode to, JsonNode now, String place) {
        if (from.equals(to) || now.equals(to)) {
            return now;
        }
        if (now.equals(from)) {
            return to;
        }
        if (from.isObject() && to.isObject() && now instanceof ObjectNode object) {
            ObjectNode merged = object.deepCopy();
            Set<String> fields = new LinkedHashSet<>();
            List.of(from, to).forEach(one -> one.propertyNames().forEach(fields::add));
            for (String field : fields) {
                merged.set(field, merge(from.path(field), to.path(field), now.path(field), place + "." + field));
            }
            return merged.removeIf(ABSENT::equals);
        }
        if (from.isArray() && to.isArray() && now instanceof ArrayNode list) {
            return mergeItems(items(from), items(to), list, place);
        }
        throw conflict(place);
    }

    /**
     * Such as endpoints, keys and steps. The items that the revision added must still be as they were, and it must not have moved or
     * repeated others. An item that it removed returns behind its predecessor, because the order may matter.
     */
    private JsonNode mergeItems(List<JsonNode> from, List<JsonNode> to, ArrayNode now, String place) {
        List<JsonNode> added = from.stream().filter(item -> !to.contains(item)).toList();
        List<JsonNode> kept = from.stream().filter(to::contains).toList();
        List<JsonNode> present = items(now);
        if (!kept.equals(to.stream().filter(from::contains).toList())
                || added.stream()
                        .anyMatch(item -> Collections.frequency(present, item) != Collections.frequency(added, item))) {
            throw conflict(place);
        }
        List<JsonNode> merged = new ArrayList<>(present);
        merged.removeAll(added);
        int next = 0;
        for (JsonNode item : to) {
            if (!from.contains(item) && !present.contains(item)) {
                merged.add(next++, item);
            } else {
                next += merged.subList(next, merged.size()).indexOf(item) + 1;
            }
        }
        return now.arrayNode().addAll(merged);
    }

    private static List<JsonNode> items(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false).toList();
    }

    private AdminException conflict(String place) {
        return AdminException.of(
                409,
                "cannot-be-reverted",
                "The revision cannot be undone by itself",
                "A revision after " + id + " has also changed " + place
                        + ". Revert that one first, or edit the configuration. Nothing was changed.");
    }
}
