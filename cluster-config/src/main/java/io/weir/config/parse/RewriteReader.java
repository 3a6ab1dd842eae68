package io.weir.config.parse;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.HeaderSecret;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.RewritePolicy.AnswerEdits;
import io.weir.config.model.RewritePolicy.RequestEdits;
import io.weir.config.model.RewritePolicy.Statuses;
import io.weir.config.model.RewritePolicy.TemplateEdits;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import io.weir.config.parse.HeaderEditTarget.EditKind;
import io.weir.config.parse.PolicyKind.Rule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads {@code rewrite} and {@code add-headers} of a policy. */
public final class RewriteReader {
    private static final String PATH = "a path such as /users/{path.id}";
    public static final String WHEN = "a mapping such as { status: 404 }";
    private static final String STATUS = "a response status from 200 to 599, except 206 and 304";
    private static final String STATUSES = "a status such as 404, or 4xx";
    private static final String METHOD = ValueParsers.METHOD + ", except HEAD, CONNECT and TRACE";
    private static final Set<String> NO_METHODS = Set.of("HEAD", "CONNECT", "TRACE");
    private static final Pattern CLASS = Pattern.compile("[2-5]xx");

    public static final PolicyKind<RewritePolicy> REWRITE = PolicyKind.of(
                    "rewrite",
                    RewritePolicy.class,
                    "a mapping with request and response",
                    RewriteReader::read,
                    Rule.ONCE_PER_ROUTE,
                    Rule.NEEDS_UPSTREAM,
                    Rule.VARIES_RESPONSES)
            .about("Changes the method, path, query, headers and status, with templates.");

    public static final PolicyKind<AddHeadersPolicy> ADD_HEADERS = PolicyKind.of(
                    "add-headers",
                    AddHeadersPolicy.class,
                    "a mapping with response",
                    RewriteReader::addHeaders,
                    Rule.ONCE_PER_ROUTE)
            .about("Adds response headers that contain variables, such as the cache status.");

    private RewriteReader() {}

    static RewritePolicy read(String name, MappingReader fields) {
        Map<String, Template.Table> maps = TableReader.read(fields);
        RequestEdits request = fields.about("Changes requests before they are forwarded.")
                .child("request", "a mapping with method, path, query and headers")
                .map(child -> request(child, maps))
                .orElse(RequestEdits.NONE);
        RewritePolicy policy = new RewritePolicy(name, request, responses(fields, maps), maps);
        if (!fields.has("request") && !fields.has("response")) {
            fields.mistakes().add(fields.place(), "rewrites nothing", "request or response");
        }
        fields.end();
        return policy;
    }

    static AddHeadersPolicy addHeaders(String name, MappingReader fields) {
        Map<String, Template.Table> maps = TableReader.read(fields);
        String expected = "a mapping such as { X-Cache: \"{cache.status}\" }";
        Map<String, Template> headers = new TemplateEditsReader(
                        fields.about("The headers by their names, with"
                                + " [templates](reference/policies/rewrite.md#templates) as values. They"
                                + " are added beside headers of the same name. A header is left out if one"
                                + " of its values is missing."),
                        HeaderEditTarget.RESPONSE,
                        Map.of(),
                        maps)
                .templates("response", EditKind.ADD);
        if (!fields.has("response")) {
            fields.missing("response", expected);
        }
        headers.values().stream()
                .flatMap(Template::variables)
                .filter(variable -> variable.kind().requiresIdentity())
                .findFirst()
                .ifPresent(variable -> fields.mistake(
                        "response",
                        "uses {" + variable + "} before the caller is known",
                        "a rewrite policy for this header"));
        fields.end();
        return new AddHeadersPolicy(name, headers);
    }

    private static RequestEdits request(MappingReader fields, Map<String, Template.Table> maps) {
        Optional<String> method = fields.about(
                        "The method that the backend gets. It cannot be `HEAD`,"
                                + " `CONNECT` or `TRACE`, and `HEAD` requests keep their method.",
                        "that of the client")
                .value("method", ValueTypes.METHOD.parsedBy(RewriteReader::method, METHOD));
        Optional<Template> path = path(fields, maps);
        TemplateEdits query = TemplateEditsReader.query(fields, maps);
        Map<String, HeaderSecret> secrets = new LinkedHashMap<>();
        TemplateEdits headers = TemplateEditsReader.read(
                fields.about("Changes the request's headers. Some headers [cannot be"
                        + " edited](reference/policies/headers.md). Under `set`, a value"
                        + " may be a [secret](reference/policies/headers.md#secrets)."),
                "headers",
                HeaderEditTarget.REQUEST,
                secrets,
                maps);
        Map<String, String> placeholders = new LinkedHashMap<>();
        secrets.forEach((name, secret) -> placeholders.put(name, secret.placeholder()));
        RequestEdits edits = new RequestEdits(
                method, path, query, headers, new FieldEdits(placeholders, Map.of(), List.of(), secrets));
        fields.reserved("when").elsewhere("body", "a policy with transform").end();
        if (fields.isEmpty()) {
            fields.mistakes().add(fields.place(), "rewrites nothing", "method, path, query or headers");
        }
        return edits;
    }

    private static Optional<String> method(String text) {
        return ValueParsers.method(text).filter(method -> !NO_METHODS.contains(method));
    }

    private static Optional<Template> path(MappingReader fields, Map<String, Template.Table> maps) {
        Mistakes mistakes = fields.mistakes();
        return fields.about(
                        "The path that the backend gets, as a"
                                + " [template](reference/policies/rewrite.md#templates).",
                        "that of the client, after the route's `path-rewrite`")
                .value("path", ValueType.text("template", ValueParsers::any, PATH))
                .flatMap(text -> TemplateReader.read(mistakes, fields.place("path"), text, false, maps))
                .filter(template -> {
                    String reason = reason(template);
                    if (!reason.isEmpty()) {
                        fields.mistake("path", reason, PATH);
                    }
                    return reason.isEmpty();
                });
    }

    /** The reason why the path is invalid; empty if it is valid. */
    private static String reason(Template path) {
        String text = TemplateEditsReader.filled(path, _ -> "");
        if (text.chars().anyMatch(c -> c == '{' || c == '}' || c == '*')) {
            return "has '{', '}' or '*', which must be percent-encoded";
        }
        boolean goesOnWell = path.parts().stream().allMatch(RewriteReader::isSafeInPath);
        return goesOnWell ? PathPattern.reason(text) : "has a default for {path.**} or a group that is not a path";
    }

    /** Variables that span several segments are not encoded when expanded. */
    private static boolean isSafeInPath(Template.Part part) {
        return !(part instanceof Template.Filled filled)
                || filled.variable().kind() != Variable.Kind.PATH_REST
                        && filled.variable().kind() != Variable.Kind.MATCH
                || filled.otherwise()
                        .map(text -> PathPattern.literal("/" + text).isPresent())
                        .orElse(true);
    }

    /** One mapping, or a list of them. */
    private static List<AnswerEdits> responses(MappingReader fields, Map<String, Template.Table> maps) {
        if (fields.about("Changes the responses of the backend. Of a list, all"
                                + " entries that match are applied in order.")
                        .tree("response")
                instanceof SyntaxNode.Sequence) {
            if (fields.isEmptyList("response")) {
                fields.mistake("response", "is empty", "at least one rule");
            }
            return fields.items("response", "mappings with when, status and headers", (item, at) -> {
                return response(
                        MappingReader.of(fields.reading(), item, at, "a mapping with when, status and headers"), maps);
            });
        }
        return fields.child("response", "a mapping, or a list of them, with when, status and headers")
                .map(one -> List.of(response(one, maps)))
                .orElse(List.of());
    }

    private static AnswerEdits response(MappingReader fields, Map<String, Template.Table> maps) {
        List<Statuses> when = fields.about("The entry applies only to some responses.", "every response")
                .child("when", WHEN)
                .map(RewriteReader::when)
                .orElse(List.of());
        Optional<Integer> status = fields.about(
                        "The status that the client gets. It cannot be 206 or 304.", "that of the backend")
                .value("status", ValueType.of(RewriteReader::status, STATUS, new Syntax.WholeNumber(200, 599)));
        TemplateEdits headers = TemplateEditsReader.responseFields(fields, maps);
        fields.elsewhere("body", "a policy with transform").end();
        if (!fields.has("status") && !fields.has("headers")) {
            fields.mistakes().add(fields.place(), "rewrites nothing", "status or headers");
        }
        return new AnswerEdits(when, status, headers);
    }

    public static List<Statuses> when(MappingReader fields) {
        List<Statuses> statuses = fields.about("The backend's statuses to which this applies, such as `404` or `4xx`.")
                .oneOrMore(
                        "status",
                        ValueType.of(
                                RewriteReader::statuses,
                                STATUSES,
                                new Syntax.WholeNumber(200, 599),
                                new Syntax.Words(List.of("2xx", "3xx", "4xx", "5xx"))));
        if (!fields.has("status") || fields.isEmptyList("status")) {
            fields.mistakes().add(fields.place(), "is not a condition", WHEN);
        }
        fields.end();
        return statuses;
    }

    static Optional<Statuses> statuses(String text) {
        if (CLASS.matcher(text).matches()) {
            int from = (text.charAt(0) - '0') * 100;
            return Optional.of(new Statuses(from, from + 99));
        }
        return ValueParsers.integer(text, 200, 599).map(status -> new Statuses(status, status));
    }

    /** Excludes 206 and 304, which only the backend can produce. */
    static Optional<Integer> status(String text) {
        return ValueParsers.integer(text, 200, 599).filter(status -> status != 206 && status != 304);
    }

    /** Reads {@code { remove: [NAME], rename: {OLD: NEW}, set: {NAME: TEMPLATE}, add: {NAME: TEMPLATE} }}. */
    private static final class TemplateEditsReader {
        private static final String EDITS = "a mapping with remove, rename, set and add";
        private static final String PARAMETER = "a query parameter's name";

        private final MappingReader fields;

        /** Null when editing a query. */
        private final @Nullable HeaderEditTarget head;

        private final Map<String, HeaderSecret> secrets;
        private final Map<String, Template.Table> maps;

        private TemplateEditsReader(
                MappingReader fields,
                @Nullable HeaderEditTarget head,
                Map<String, HeaderSecret> secrets,
                Map<String, Template.Table> maps) {
            this.maps = maps;
            this.secrets = secrets;
            this.fields = fields;
            this.head = head;
        }

        static TemplateEdits responseFields(MappingReader parent, Map<String, Template.Table> maps) {
            return read(
                    parent.about("Changes the response's headers."),
                    "headers",
                    HeaderEditTarget.UPSTREAM_RESPONSE,
                    Map.of(),
                    maps);
        }

        static TemplateEdits query(MappingReader parent, Map<String, Template.Table> maps) {
            return read(parent.about("Changes the query parameters."), "query", null, Map.of(), maps);
        }

        /** @param secrets gets the request headers that are set from secrets */
        static TemplateEdits read(
                MappingReader parent,
                String field,
                @Nullable HeaderEditTarget head,
                Map<String, HeaderSecret> secrets,
                Map<String, Template.Table> maps) {
            return parent.child(field, EDITS)
                    .map(child -> new TemplateEditsReader(child, head, secrets, maps).edits())
                    .orElse(TemplateEdits.NONE);
        }

        private TemplateEdits edits() {
            List<String> remove = head == null
                    ? fields.about("The parameters that are removed first.")
                            .words("remove", ValueTypes.QUERY_NAME.expecting(PARAMETER))
                    : head.removed(fields);
            Map<String, String> renamed = renamed();
            fields.about("Values that are set after `rename`, in place of those with the same name."
                    + " They are [templates](reference/policies/rewrite.md#templates).");
            Map<String, Template> set = templates("set", EditKind.SET);
            fields.about("Values that are added last, beside those with the same name. They are templates too.");
            TemplateEdits edits = new TemplateEdits(remove, renamed, set, templates("add", EditKind.ADD));
            fields.end();
            return edits;
        }

        private String names() {
            return head == null ? PARAMETER : HeaderEditTarget.NAME;
        }

        private Optional<String> name(String text) {
            return head == null ? ValueParsers.queryName(text) : ValueParsers.headerName(text);
        }

        private boolean mayEdit(EditKind how, String name, ConfigLocation place) {
            return head == null || head.allows(how, name, mistakes(), place);
        }

        /** Header names are case-insensitive; parameter names are not. */
        private String plain(String name) {
            return head == null ? name : name.toLowerCase(Locale.ROOT);
        }

        private Map<String, String> renamed() {
            Map<String, String> renamed = new LinkedHashMap<>();
            Map<String, String> seen = new TreeMap<>();
            List<String> targets = new ArrayList<>();
            fields.about("The new names by the old ones. Names are changed after `remove`.")
                    .pairs("rename", "a mapping of old names to new ones", (name, value, place) -> {
                        if (isGood(EditKind.RENAME, name, place) && isNew(name, seen, place)) {
                            if (name(value).isEmpty()) {
                                mistakes().add(place, "is renamed to an invalid name", names());
                            } else if (head == HeaderEditTarget.REQUEST
                                    && plain(name).equals("cookie")) {
                                mistakes().add(place, "contains the gateway's own cookies; it cannot be renamed", "");
                            } else if (plain(name).equals(plain(value)) || targets.contains(plain(value))) {
                                mistakes()
                                        .add(
                                                place,
                                                "is renamed to a name that is taken",
                                                "unique new names that differ from the old ones");
                            } else if (mayEdit(EditKind.RENAME, value, place)) {
                                targets.add(plain(value));
                                renamed.put(name, value);
                            }
                        }
                    });
            return renamed;
        }

        private Map<String, Template> templates(String field, EditKind how) {
            Map<String, Template> templates = new LinkedHashMap<>();
            Map<String, String> seen = new TreeMap<>();
            secrets.keySet().forEach(name -> seen.put(plain(name), name)); // a secret would replace what is added
            fields.pairs(
                    field,
                    "a mapping of names to values",
                    (name, value, place) -> {
                        if (isGood(how, name, place) && isNew(name, seen, place)) {
                            (head == HeaderEditTarget.RESPONSE
                                            ? TemplateReader.withCacheStatus(mistakes(), place, value, maps)
                                            : TemplateReader.read(
                                                    mistakes(),
                                                    place,
                                                    value,
                                                    head == HeaderEditTarget.UPSTREAM_RESPONSE,
                                                    maps))
                                    .filter(template -> checkLiterals(template, place))
                                    .ifPresent(template -> templates.put(name, template));
                        }
                    },
                    head == null
                            ? null
                            : (name, value, place) -> {
                                if (isGood(how, name, place) && isNew(name, seen, place)) {
                                    HeaderEditsReader.secret(value, Objects.requireNonNull(head), how, place)
                                            .ifPresent(secret -> secrets.put(name, secret));
                                }
                            });
            return templates;
        }

        private boolean isGood(EditKind how, String name, ConfigLocation place) {
            if (name(name).isEmpty()) {
                mistakes().add(place, "is not a name that can be edited", names());
                return false;
            }
            return mayEdit(how, name, place);
        }

        private boolean isNew(String name, Map<String, String> seen, ConfigLocation place) {
            if (seen.putIfAbsent(plain(name), name) != null) {
                mistakes().add(place, "appears twice (header names ignore case)", "each header once");
                return false;
            }
            return true;
        }

        /** The literal parts must be valid in a header value. */
        private boolean checkLiterals(Template template, ConfigLocation place) {
            boolean good = head == null
                    || ValueParsers.headerValue(filled(template, UnaryOperator.identity()))
                            .isPresent();
            if (!good) {
                mistakes().add(place, "has an invalid header value", ValueParsers.VALUE);
            }
            return good;
        }

        /** With a letter for each variable, and once more with its default. */
        static String filled(Template template, UnaryOperator<String> otherwise) {
            StringBuilder text = new StringBuilder();
            for (Template.Part part : template.parts()) {
                switch (part) {
                    case Template.Text plain -> text.append(plain.text());
                    case Template.Filled filled -> {
                        text.append('x');
                        filled.otherwise().map(otherwise).ifPresent(text::append);
                    }
                }
            }
            return text.toString();
        }

        private Mistakes mistakes() {
            return fields.mistakes();
        }
    }
}
