package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Items of the part, with the secrets and endpoints that they refer to. Equal fragments have equal content. */
final class Fragment {
    private static final List<String> SECTIONS =
            List.of(Item.LISTENERS, Item.CERTIFICATES, Item.UPSTREAMS, Item.POLICIES, Item.ROUTES);

    private record Entry(String json, ObjectKey origin) {}

    private final Map<Item, Entry> entries = new LinkedHashMap<>(4);

    /** In ISO 8859-1, which keeps all bytes. */
    private final Map<String, String> secrets = new HashMap<>(2);

    private final Set<ServicePort> servicePorts = new HashSet<>(2);

    /** Returns the name. Of two items with one name, the first stays. */
    String add(String section, String name, ObjectKey origin, ObjectNode fields) {
        entries.putIfAbsent(
                new Item(section, name),
                new Entry(mapping("name", name).setAll(fields).toString(), origin));
        return name;
    }

    /** Returns the reference for the configuration. */
    String addSecret(String id, String content) {
        secrets.put(id, content);
        return "secret:" + id;
    }

    /** Returns the endpoint for the configuration. */
    String addEndpoints(ServicePort port) {
        servicePorts.add(port);
        return port.address();
    }

    void addAll(Fragment other) {
        other.entries.forEach(entries::putIfAbsent);
        secrets.putAll(other.secrets);
        servicePorts.addAll(other.servicePorts);
    }

    /** For a {@link #check}: the parser accepts rules about client certificates only if a listener requests them. */
    void requestClientCertificates(ObjectKey origin) {
        add(Item.CERTIFICATES, "trial", origin, mapping("uploaded", true));
        ObjectNode tls = mapping(
                "certificates", List.of("trial"), "client", mapping("trust", "secret:trial", "mode", "required"));
        add(Item.LISTENERS, "trial", origin, mapping("address", "127.0.0.1:0", "tls", tls));
    }

    /** @throws Problem.Failure if the parser finds a mistake, or a node has rejected one of the items */
    void check(Inputs inputs) {
        Map<Item, String> rejected = inputs.rejected();
        for (Item item : entries.keySet()) {
            if (rejected.containsKey(item)) {
                throw Problem.unsupported(rejected.get(item));
            }
        }
        // The databases of countries are in the part main, so only the cluster can miss them.
        List<ParseResult.Mistake> mistakes = ConfigReader.read(text(), "part.json").mistakes().stream()
                .filter(mistake -> !mistake.expected().contains("defaults.geo"))
                .toList();
        if (!mistakes.isEmpty()) {
            throw Problem.unsupported(mistakes.stream()
                    .limit(3)
                    .map(Fragment::describe)
                    .distinct()
                    .collect(Collectors.joining("; ")));
        }
    }

    /** Without the position, which is in a text that users do not see. */
    private static String describe(ParseResult.Mistake mistake) {
        String field = mistake.path().replaceFirst("^\\w+\\[\\d+]\\.?", "");
        return (field.isEmpty() ? "" : field + ": ")
                + mistake.message()
                + (mistake.expected().isEmpty() ? "" : " (expected " + mistake.expected() + ")");
    }

    /** Routes keep their order, which decides ties. Other items are sorted, so that their first user does not matter. */
    String text() {
        Map<String, List<String>> lines = new HashMap<>();
        entries.forEach((item, entry) ->
                lines.computeIfAbsent(item.section(), any -> new ArrayList<>()).add(entry.json));
        List<String> pieces = new ArrayList<>(List.of("{\"weir\":1"));
        for (String section : SECTIONS) {
            List<String> items = lines.get(section);
            if (items != null) {
                if (!section.equals(Item.ROUTES)) {
                    items.sort(null);
                }
                pieces.addAll(List.of(",\n\"" + section + "\":[\n", String.join(",\n", items), "\n]"));
            }
        }
        pieces.add("}\n");
        return String.join("", pieces);
    }

    Translation translation(Set<ObjectKey> needed, Map<ObjectKey, JsonNode> statuses, List<Event> events) {
        Map<String, byte[]> bytes = new HashMap<>();
        secrets.forEach((id, content) -> bytes.put(id, content.getBytes(StandardCharsets.ISO_8859_1)));
        Map<Item, ObjectKey> origins = new HashMap<>(entries.size() * 2);
        entries.forEach((item, entry) -> origins.put(item, entry.origin));
        return new Translation(text(), bytes, servicePorts, needed, statuses, events, origins);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || (other instanceof Fragment that && entries.equals(that.entries) && secrets.equals(that.secrets));
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }
}
