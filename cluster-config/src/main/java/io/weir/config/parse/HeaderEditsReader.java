package io.weir.config.parse;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.Policy;
import io.weir.config.parse.HeaderEditTarget.EditKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads {@code { set: {NAME: value}, add: {NAME: value}, remove: [NAME] }}. */
final class HeaderEditsReader {
    private HeaderEditsReader() {}

    /** The policy {@code headers}. */
    static Policy.Headers policy(String name, MappingReader fields) {
        Policy.Headers headers = new Policy.Headers(
                name,
                read(fields, "request", HeaderEditTarget.REQUEST),
                read(fields, "response", HeaderEditTarget.RESPONSE));
        fields.end();
        if (headers.request().isEmpty() && headers.response().isEmpty()) {
            fields.mistakes().add(fields.place(), "has no edits", "request or response with set, add, remove");
        }
        return headers;
    }

    static FieldEdits read(MappingReader parent, String field, HeaderEditTarget head) {
        return parent.child(field, "a mapping with set, add and remove")
                .map(fields -> edits(fields, head))
                .orElse(FieldEdits.NONE);
    }

    /** Reads {@code headers} of a health probe. */
    static FieldEdits ofProbe(MappingReader probe) {
        return new FieldEdits(values(probe, "headers", HeaderEditTarget.PROBE, EditKind.SET), Map.of(), List.of());
    }

    private static FieldEdits edits(MappingReader fields, HeaderEditTarget head) {
        List<String> remove = head.removed(fields);
        FieldEdits edits = new FieldEdits(
                values(fields, "set", head, EditKind.SET), values(fields, "add", head, EditKind.ADD), remove);
        fields.end();
        return edits;
    }

    private static Map<String, String> values(MappingReader fields, String field, HeaderEditTarget head, EditKind how) {
        Mistakes mistakes = fields.mistakes();
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> spelled = new LinkedHashMap<>();
        fields.pairs(field, "a mapping of header names to values", (name, value, place) -> {
            if (ValueParsers.headerName(name).isEmpty()) {
                mistakes.add(place, "is not a header name", ValueParsers.FIELD);
            } else if (ValueParsers.headerValue(value).isEmpty()) {
                mistakes.add(place, "has an invalid header value", ValueParsers.VALUE);
            } else if (spelled.putIfAbsent(name.toLowerCase(Locale.ROOT), name) != null) {
                mistakes.add(place, "appears twice (header names ignore case)", "each header once");
            } else if (head.allows(how, name, mistakes, place)) {
                values.put(name, value);
            }
        });
        return values;
    }
}
