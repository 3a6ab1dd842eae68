package io.weir.config.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The message whose headers are edited, with the restrictions on headers that the gateway manages. Some of those may be
 * replaced; none may be duplicated.
 */
public enum HeaderEditTarget {
    /** The upstream request. */
    REQUEST,
    /** The client response. */
    RESPONSE,
    /** The upstream response, before the gateway adds its own headers. */
    UPSTREAM_RESPONSE,
    /** The request of a health probe. */
    PROBE;

    static final String NAME = ValueParsers.FIELD + " that may be edited";
    private static final Set<String> OF_THE_CLIENT = Set.of("x-forwarded-for", "x-forwarded-proto", "x-forwarded-host");

    /** Accepts header names that policies may add to upstream requests. */
    public static Optional<String> addableHeader(String text) {
        return ValueParsers.headerName(text)
                .filter(name -> REQUEST.refusal(EditKind.ADD, name.toLowerCase(Locale.ROOT))
                        .isEmpty());
    }

    /** The kind of header edit. */
    enum EditKind {
        SET,
        ADD,
        REMOVE,
        /** Covers both the old and the new name. */
        RENAME
    }

    private record Refusal(String message, String expected) {}

    /** Whether the edit is allowed; reports an error if not. */
    boolean allows(EditKind how, String name, Mistakes mistakes, ConfigLocation place) {
        Optional<Refusal> refusal = refusal(how, name.toLowerCase(Locale.ROOT));
        refusal.ifPresent(why -> mistakes.add(place, why.message, why.expected));
        return refusal.isEmpty();
    }

    private Optional<Refusal> refusal(EditKind how, String name) {
        if (this == PROBE && name.equals("host")) {
            return refused("cannot be set here", "the field host of the probe");
        } else if (this == PROBE && ValueParsers.mayEdit(name)) {
            return Optional.empty();
        } else if (!ValueParsers.mayEdit(name)) {
            String message = "is a hop-by-hop or framing header; it cannot be edited";
            return refused(
                    message, this == REQUEST && name.equals("host") ? "X-Forwarded-Host, or another header" : "");
        } else if (name.equals("x-request-id")) {
            return refused("identifies the request in the gateway's log; it cannot be edited", "another header");
        }
        return this == REQUEST ? ofRequest(how, name) : ofResponse(name);
    }

    private static Optional<Refusal> ofRequest(EditKind how, String name) {
        if (name.equals("via")) {
            return refused("is written by every gateway (RFC 9110 §7.6.3); it cannot be edited", "another header");
        } else if (name.equals("grpc-timeout")) {
            return refused("carries the client's deadline; it cannot be edited", "timeouts of the upstream");
        } else if (OF_THE_CLIENT.contains(name) && (how == EditKind.ADD || how == EditKind.RENAME)) {
            return refused("is written by the gateway and would be duplicated", "set, which replaces it, or remove");
        }
        return Optional.empty();
    }

    private Optional<Refusal> ofResponse(String name) {
        if (name.equals("date")) {
            return refused("is the time of the response; it cannot be edited", "another header");
        } else if (name.equals("via") && this == UPSTREAM_RESPONSE) {
            return refused(
                    "is written by the gateway afterwards", "response-headers of the route, or a headers policy");
        }
        return Optional.empty();
    }

    private static Optional<Refusal> refused(String message, String expected) {
        return Optional.of(new Refusal(message, expected));
    }

    /** The names under {@code remove}. */
    List<String> removed(MappingReader fields) {
        Mistakes mistakes = fields.mistakes();
        List<String> names = new ArrayList<>();
        ValueType<String> type = ValueTypes.HEADER.expecting(NAME);
        fields.about("The headers that are removed first.").items("remove", NAME, (item, at) -> {
            fields.scalar(item, at, type)
                    .filter(name -> allows(EditKind.REMOVE, name, mistakes, new ConfigLocation(item.at(), at)))
                    .ifPresent(names::add);
            return at;
        });
        return names;
    }
}
