package io.weir.config.parse;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.HeaderSecret;
import io.weir.config.model.Policy;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.HeaderEditTarget.EditKind;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads {@code { set: {NAME: value}, add: {NAME: value}, remove: [NAME] }}. */
public final class HeaderEditsReader {
    public static final PolicyKind<Policy.Headers> KIND = PolicyKind.of(
                    "headers", Policy.Headers.class, "a mapping with request and response", HeaderEditsReader::policy)
            .about("Sets, adds and removes headers.");

    private HeaderEditsReader() {}

    /** The policy {@code headers}. */
    static Policy.Headers policy(String name, MappingReader fields) {
        Policy.Headers headers =
                new Policy.Headers(name, ofRequests(fields, "request"), ofResponses(fields, "response"));
        fields.end();
        if (headers.request().isEmpty() && headers.response().isEmpty()) {
            fields.mistakes().add(fields.place(), "has no edits", "request or response with set, add, remove");
        }
        return headers;
    }

    static FieldEdits ofRequests(MappingReader parent, String field) {
        return read(
                parent.about("Changes the headers of requests before they are forwarded."),
                field,
                HeaderEditTarget.REQUEST);
    }

    static FieldEdits ofResponses(MappingReader parent, String field) {
        return read(parent.about("Changes the headers of responses."), field, HeaderEditTarget.RESPONSE);
    }

    static FieldEdits read(MappingReader parent, String field, HeaderEditTarget head) {
        return parent.child(field, "a mapping with set, add and remove")
                .map(fields -> edits(fields, head))
                .orElse(FieldEdits.NONE);
    }

    /** Reads {@code headers} of a health probe. */
    static FieldEdits ofProbe(MappingReader probe) {
        Map<String, HeaderSecret> secrets = new HashMap<>();
        return new FieldEdits(
                values(
                        probe.about("Headers of HTTP and gRPC probes. They can replace `User-Agent: weir-health` and"
                                + " `Accept: */*`. A value may be a [secret](reference/policies/headers.md#secrets)."),
                        "headers",
                        HeaderEditTarget.PROBE,
                        EditKind.SET,
                        secrets),
                Map.of(),
                List.of(),
                secrets);
    }

    private static FieldEdits edits(MappingReader fields, HeaderEditTarget head) {
        List<String> remove = head.removed(fields);
        Map<String, HeaderSecret> secrets = new HashMap<>();
        FieldEdits edits = new FieldEdits(
                values(
                        fields.about("Headers that are set after `remove`, in place of those with the same name. In"
                                + " requests, a value may be a [secret](reference/policies/headers.md#secrets)."),
                        "set",
                        head,
                        EditKind.SET,
                        secrets),
                values(
                        fields.about("Headers that are added last, beside those with the same name."),
                        "add",
                        head,
                        EditKind.ADD,
                        secrets),
                remove,
                secrets);
        fields.end();
        return edits;
    }

    /** @param secrets gets the headers whose value is a placeholder */
    private static Map<String, String> values(
            MappingReader fields,
            String field,
            HeaderEditTarget head,
            EditKind how,
            Map<String, HeaderSecret> secrets) {
        Mistakes mistakes = fields.mistakes();
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> spelled = new LinkedHashMap<>();
        MappingReader.PairReader literal = (name, value, place) -> {
            if (ValueParsers.headerName(name).isEmpty()) {
                mistakes.add(place, "is not a header name", ValueParsers.FIELD);
            } else if (!secrets.containsKey(name)
                    && ValueParsers.headerValue(value).isEmpty()) {
                mistakes.add(place, "has an invalid header value", ValueParsers.VALUE);
            } else if (spelled.putIfAbsent(name.toLowerCase(Locale.ROOT), name) != null) {
                mistakes.add(place, "appears twice (header names ignore case)", "each header once");
            } else if (head.allows(how, name, mistakes, place)) {
                values.put(name, value);
            }
        };
        fields.pairs(
                field,
                "a mapping of header names to values",
                literal,
                (name, value, place) -> secret(value, head, how, place).ifPresent(secret -> {
                    secrets.put(name, secret);
                    literal.pair(name, secret.placeholder(), place);
                }));
        return values;
    }

    /** Reads {@code { from: "env:KEY", prefix: "Bearer " }}. */
    static Optional<HeaderSecret> secret(
            MappingReader fields, HeaderEditTarget head, EditKind how, ConfigLocation place) {
        if (head != HeaderEditTarget.REQUEST && head != HeaderEditTarget.PROBE) {
            fields.mistakes().add(place, "is a mapping", "one value; secrets are not sent to clients");
            return Optional.empty();
        }
        if (how != EditKind.SET) {
            fields.mistakes()
                    .add(
                            place,
                            "is a mapping",
                            "one value; a secret belongs under set, which replaces the client's header");
            return Optional.empty();
        }
        if (!fields.has("from")) {
            fields.missing("from", ValueParsers.SECRET);
        }
        Optional<SecretRef> from = fields.about("The secret. It is one line of up to 16 KiB of printable"
                        + " ASCII, and white space around it is removed.")
                .value("from", ValueTypes.SECRET);
        String prefix = fields.about("Text that precedes the secret, such as `\"Bearer \"`.")
                .valueOr(
                        "prefix",
                        ValueType.text(
                                "text",
                                text -> ValueParsers.headerValue(text + "x").map(_ -> text),
                                "the start of a header value, e.g. \"Bearer \""),
                        "");
        fields.end();
        return from.map(ref -> new HeaderSecret(ref, prefix));
    }
}
