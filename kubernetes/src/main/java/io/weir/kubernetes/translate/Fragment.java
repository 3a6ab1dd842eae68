package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.config.controller.Controller;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.Parts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Items of the part, with the secrets and endpoints that they refer to. Equal fragments have equal content. */
final class Fragment {
    /** @param json its line of the part */
    record Entry(Item item, String json, ObjectKey origin) {}

    private final Map<Item, Entry> entries = new LinkedHashMap<>(4);

    /** In ISO 8859-1, which keeps all bytes. */
    private final Map<String, String> secrets = new HashMap<>(2);

    private final Set<ServicePort> servicePorts = new HashSet<>(2);

    /** Returns the name. Of two items with one name, the first stays. */
    String add(String section, String name, ObjectKey origin, ObjectNode fields) {
        entries.computeIfAbsent(
                new Item(section, name),
                item -> new Entry(item, mapping("name", name).setAll(fields).toString(), origin));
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
        inputs.firstRejected(List.copyOf(entries.keySet())).ifPresent(reason -> {
            throw Problem.unsupported(reason);
        });
        // The databases of countries are in the part main, so only the cluster can miss them.
        List<ParseResult.Mistake> mistakes =
                ConfigReader.read(
                                Parts.of("weir: 1")
                                        .with(Controller.PART, text())
                                        .stored(),
                                Parts.MAIN)
                        .mistakes()
                        .stream()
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

    String text() {
        Part part = new Part();
        part.update(List.of(piece()));
        return part.text();
    }

    Part.Piece piece() {
        return new Part.Piece(select(true), select(false), Map.copyOf(secrets), Set.copyOf(servicePorts));
    }

    /** For a piece that is kept: what it has in common with others is in memory once. */
    Part.Piece piece(Inputs inputs) {
        Part.Piece own = piece();
        return new Part.Piece(
                own.routes(), inputs.shared(own.shared()), own.secrets(), inputs.shared(own.servicePorts()));
    }

    private List<Entry> select(boolean routes) {
        return List.of(entries.values().stream()
                .filter(entry -> entry.item.section().equals(Item.ROUTES) == routes)
                .toArray(Entry[]::new));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || (other instanceof Fragment that
                        && List.copyOf(entries.values()).equals(List.copyOf(that.entries.values()))
                        && secrets.equals(that.secrets));
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }
}
