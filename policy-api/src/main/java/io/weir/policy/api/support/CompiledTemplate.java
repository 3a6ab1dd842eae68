package io.weir.policy.api.support;

import com.google.re2j.Pattern;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.ClientLocation;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryBytes;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** A compiled template. Immutable. */
public final class CompiledTemplate {
    private static final VariableResolver OF_RESPONSE = _ -> null;
    private static final HeaderName SET_COOKIE = HeaderName.of("set-cookie");
    private static final java.util.regex.Pattern ESCAPE = java.util.regex.Pattern.compile("%\\p{XDigit}{2}");

    /** The variables that contain the client's path, or a part of it, in its encoded form. */
    private static final Set<Variable.Kind> ENCODED_PATHS =
            Set.of(Variable.Kind.PATH_REST, Variable.Kind.REQUEST_PATH, Variable.Kind.REQUEST_URI, Variable.Kind.MATCH);

    private final EncodingContext encoding;
    private final Template.Part[] parts;
    /** Encoded literals; empty at placeholders. */
    private final String[] literals;

    private final VariableResolver[] sources;
    private final HeaderName[] fields;
    private final boolean ofResponse;
    private final boolean readsSetCookie;

    /** Whether a part of a URL stands in its query. */
    private final boolean[] inQuery;

    private CompiledTemplate(List<Template.Part> list, EncodingContext landing) {
        this.encoding = landing;
        parts = list.toArray(Template.Part[]::new);
        literals = new String[parts.length];
        sources = new VariableResolver[parts.length];
        fields = new HeaderName[parts.length];
        inQuery = new boolean[parts.length];
        boolean responses = false;
        boolean cookies = false;
        boolean query = false;
        for (int i = 0; i < parts.length; i++) {
            literals[i] = parts[i] instanceof Template.Text text ? landing.literal(text.text()) : "";
            Variable variable = parts[i] instanceof Template.Filled filled ? filled.variable() : null;
            boolean later = variable != null && variable.kind().requiresResponse();
            responses |= later;
            sources[i] =
                    parts[i] instanceof Template.Filled filled && !later ? VariableResolver.of(filled) : OF_RESPONSE;
            fields[i] = HeaderName.of(variable == null ? "" : variable.name());
            cookies |= later && fields[i].equals(SET_COOKIE);
            inQuery[i] = query;
            query = landing == EncodingContext.URL && endsInQuery(literals[i], query);
        }
        ofResponse = responses;
        readsSetCookie = cookies;
    }

    /** A query ends at the fragment, and at the end of a target in {@code Link}. */
    private static boolean endsInQuery(String literal, boolean beginsInQuery) {
        int begin = literal.lastIndexOf('?');
        int end = Math.max(literal.lastIndexOf('#'), literal.lastIndexOf('>'));
        return begin == end ? beginsInQuery : begin > end;
    }

    public static CompiledTemplate of(Template template, EncodingContext landing) {
        return new CompiledTemplate(template.parts(), landing);
    }

    /**
     * The expanded, encoded text; null if a variable without a default is missing.
     *
     * @throws TemplateValueException if a value is invalid in this context
     */
    public @Nullable String fill(FilterContext exchange) throws TemplateValueException {
        StringBuilder text = new StringBuilder();
        boolean afterQuery = false;
        for (int i = 0; i < parts.length; i++) {
            if (parts[i] instanceof Template.Filled filled) {
                String value = encoded(i, filled, exchange);
                if (value == null) {
                    return null;
                }
                text.append(encoding == EncodingContext.URL ? joined(text, filled, value) : value);
                afterQuery = encoding == EncodingContext.URL
                        && filled.variable().kind() == Variable.Kind.REQUEST_URI
                        && value.indexOf('?') >= 0;
            } else if (afterQuery && literals[i].startsWith("?")) {
                text.append('&').append(literals[i], 1, literals[i].length());
            } else {
                text.append(literals[i]);
            }
        }
        return text.toString();
    }

    /**
     * Expands a path. Only groups and the trailing wildcard may be missing or empty.
     *
     * @throws TemplateValueException if another value is missing, empty or invalid
     */
    public String path(FilterContext exchange) throws TemplateValueException {
        boolean afterGroup = false;
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            if (parts[i] instanceof Template.Filled filled) {
                Variable.Kind kind = filled.variable().kind();
                afterGroup = kind == Variable.Kind.MATCH;
                if ((kind == Variable.Kind.REQUEST_PATH || kind == Variable.Kind.REQUEST_URI)
                        && (i == 0 || !literals[i - 1].endsWith("/"))) {
                    // The path brings its own slash, and the query is forwarded anyway.
                    text.append(withOneSlash(text, exchange.head().forwardedPath()));
                    continue;
                }
                String value = encoded(i, filled, exchange);
                boolean ends = kind == Variable.Kind.PATH_REST && i == parts.length - 1;
                if (value != null && !value.isEmpty()) {
                    text.append(joined(text, filled, value));
                } else if (!afterGroup && !ends) {
                    throw TemplateValueException.missing(filled);
                }
            } else {
                text.append(afterGroup ? withOneSlash(text, literals[i]) : literals[i]);
                afterGroup = false;
            }
        }
        return text.toString();
    }

    private static String joined(StringBuilder before, Template.Filled filled, String value) {
        return filled.variable().kind() == Variable.Kind.MATCH ? withOneSlash(before, value) : value;
    }

    private static String withOneSlash(StringBuilder before, String text) {
        return text.startsWith("/") && !before.isEmpty() && before.charAt(before.length() - 1) == '/'
                ? text.substring(1)
                : text;
    }

    /** Null when it is missing. */
    private @Nullable String encoded(int part, Template.Filled filled, FilterContext exchange)
            throws TemplateValueException {
        String found = sources[part].of(exchange);
        String value = found == null ? filled.otherwise().map(encoding::literal).orElse(null) : found;
        if (value == null) {
            return null;
        }
        String spelled = encoding.encode(filled.variable().kind(), value);
        if (spelled == null) {
            throw TemplateValueException.of(filled);
        }
        return inQuery[part] ? asParameter(filled.variable().kind(), spelled) : spelled;
    }

    /** Escapes what is plain in a path but has a meaning in a query, as the redirects of routes do. */
    private static String asParameter(Variable.Kind kind, String value) {
        return switch (kind) {
            case REQUEST_PATH, REQUEST_URI -> RequestUrl.escaped(value);
            case PATH_REST, MATCH -> value.replace("&", "%26").replace("+", "%2B");
            default -> value;
        };
    }

    /**
     * Resolves the request variables; {@link Bound#fill} resolves the response variables.
     *
     * @throws TemplateValueException if a value is invalid in this context
     */
    public Bound bind(FilterContext exchange) throws TemplateValueException {
        if (!ofResponse) {
            return new Bound(this, new String[] {fill(exchange)});
        }
        @Nullable String[] known = new String[parts.length];
        for (int i = 0; i < parts.length; i++) {
            known[i] = parts[i] instanceof Template.Filled filled
                    ? filled.variable().kind().requiresResponse() ? null : encoded(i, filled, exchange)
                    : literals[i];
        }
        return new Bound(this, known);
    }

    /** A response template with one exchange's request variables resolved. */
    public record Bound(CompiledTemplate of, @Nullable String[] known) {
        /** Null when something is missing. */
        public @Nullable String fill(ParsedResponse response) {
            return fill(response, null);
        }

        /**
         * The values of a header. A template that reads {@code Set-Cookie} has one for each cookie, because cookies
         * cannot be joined (RFC 9110 §5.3).
         */
        public List<String> fillLines(ParsedResponse response) {
            List<String> lines = new ArrayList<>(1);
            HeaderTable fields = response.headers();
            for (int field = 0; of.readsSetCookie && field < fields.count(); field++) {
                if (SET_COOKIE.matches(response.buffer(), fields.nameStart(field), fields.nameEnd(field))) {
                    addIfPresent(lines, fill(response, value(response, field)));
                }
            }
            if (lines.isEmpty()) {
                addIfPresent(lines, fill(response));
            }
            return lines;
        }

        private static void addIfPresent(List<String> lines, @Nullable String line) {
            if (line != null) {
                lines.add(line);
            }
        }

        private @Nullable String fill(ParsedResponse response, @Nullable String cookie) {
            if (!of.ofResponse) {
                return known[0];
            }
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < known.length; i++) {
                String value = known[i] == null && of.sources[i] == OF_RESPONSE
                        ? of.ofResponse(i, response, cookie)
                        : known[i];
                if (value == null) {
                    return null;
                }
                text.append(value);
            }
            return text.toString();
        }
    }

    private @Nullable String ofResponse(int part, ParsedResponse response, @Nullable String cookie) {
        Template.Filled filled = (Template.Filled) parts[part];
        String value = filled.variable().kind() == Variable.Kind.RESPONSE_STATUS
                ? String.valueOf(response.status())
                : cookie != null && fields[part].equals(SET_COOKIE) ? cookie : field(response, fields[part]);
        String taken = value == null ? filled.otherwise().map(encoding::literal).orElse(null) : value;
        return taken == null ? null : encoding.encode(filled.variable().kind(), taken);
    }

    /** Repeated headers are comma-joined. */
    private static @Nullable String field(ParsedResponse response, HeaderName name) {
        HeaderTable fields = response.headers();
        String found = null;
        for (int field = 0; field < fields.count(); field++) {
            if (name.matches(response.buffer(), fields.nameStart(field), fields.nameEnd(field))) {
                String value = value(response, field);
                found = found == null ? value : found + ", " + value;
            }
        }
        return found;
    }

    private static String value(ParsedResponse response, int field) {
        HeaderTable fields = response.headers();
        return Octets.latin1(response.buffer(), fields.valueStart(field), fields.valueEnd(field));
    }

    /** The context of a template value, which determines its encoding. */
    public enum EncodingContext {
        /** One path segment; a wildcard suffix may span several. */
        SEGMENT,
        /** A value that is encoded when it is appended to a query. */
        QUERY,
        FIELD,
        /** A URL header such as {@code Location}, where a value is part of a segment or query. */
        URL,
        /** A JSON string, escaped on serialization. */
        TEXT;

        /** Null if the value is invalid in this context. */
        @Nullable
        String encode(Variable.Kind kind, String value) {
            return kind == Variable.Kind.MATCH ? group(value) : plain(kind, value);
        }

        /** A group is percent-encoded already, but may end within an escape, which the text after it would complete. */
        private @Nullable String group(String value) {
            if (value.indexOf('%', value.length() - 2) >= 0) {
                return null;
            }
            return switch (this) {
                case SEGMENT -> value;
                case URL -> value.replace("&", "%26").replace("@", "%40");
                case QUERY, FIELD, TEXT -> plain(Variable.Kind.MATCH, PercentEncoding.decodeBytes(value, false));
            };
        }

        private @Nullable String plain(Variable.Kind kind, String value) {
            return switch (this) {
                case QUERY -> value;
                case TEXT -> TemplateEscapes.text(value);
                case FIELD -> TemplateEscapes.field(value);
                case SEGMENT -> kind == Variable.Kind.PATH_REST ? value : RequestUrl.escaped(value);
                case URL -> isUrl(kind) ? TemplateEscapes.field(value) : RequestUrl.escaped(value);
            };
        }

        /** The text around the variables, as bytes. */
        String literal(String text) {
            return this == TEXT ? text : TemplateEscapes.bytes(text);
        }

        /** Whether the value is inserted into URLs unescaped, because clients do not control it. */
        private static boolean isUrl(Variable.Kind kind) {
            return kind == Variable.Kind.RESPONSE_HEADER
                    || kind == Variable.Kind.REQUEST_HOST
                    || kind == Variable.Kind.REQUEST_PATH
                    || kind == Variable.Kind.REQUEST_URI
                    || kind == Variable.Kind.REQUEST_QUERY
                    || kind == Variable.Kind.REQUEST_AUTHORITY
                    || kind == Variable.Kind.MAP
                    || kind == Variable.Kind.PATH_REST;
        }
    }

    /** Resolves a request variable to unescaped bytes, one per character. Immutable. */
    private interface VariableResolver {
        /** Null if the variable has no value. */
        @Nullable
        String of(FilterContext exchange);

        /** @param part must not have a response variable */
        static VariableResolver of(Template.Filled part) {
            Variable variable = part.variable();
            String name = variable.name();
            return switch (variable.kind()) {
                case PATH -> exchange -> parameter(exchange, name);
                case PATH_REST -> VariableResolver::rest;
                case MATCH -> exchange -> exchange.match().groups().get(name);
                case QUERY -> query(name);
                case CONSUMER_NAME -> exchange -> consumer(exchange, ConsumerPlan::name);
                case CONSUMER_GROUPS -> exchange -> consumer(exchange, consumer -> sorted(consumer.groups()));
                case CONSUMER_PLAN -> exchange -> consumer(exchange, ConsumerPlan::plan);
                case CONSUMER_EXTERNAL_ID -> exchange -> consumer(exchange, ConsumerPlan::externalId);
                case CONSUMER_METADATA -> exchange -> consumer(exchange, consumer -> text(consumer.metadata(), name));
                case JWT -> exchange -> claim(exchange, name);
                case REQUEST_HEADER -> field(name);
                case REQUEST_METHOD -> exchange -> exchange.head().methodText();
                case REQUEST_HOST -> exchange -> nonEmpty(RequestUrl.host(exchange.head()));
                case REQUEST_PATH ->
                    exchange -> {
                        RequestHead head = exchange.head();
                        return head.text(head.pathStart(), head.pathEnd());
                    };
                case REQUEST_URI -> exchange -> RequestUrl.uri(exchange.head());
                case REQUEST_QUERY -> exchange -> nonEmpty(RequestUrl.query(exchange.head()));
                case REQUEST_SCHEME -> RequestUrl::scheme;
                case REQUEST_PORT -> RequestUrl::port;
                case REQUEST_AUTHORITY -> exchange -> nonEmpty(RequestUrl.authority(exchange.head()));
                case MAP -> lookup(part.table().orElseThrow());
                case REQUEST_ID -> FilterContext::requestId;
                case CLIENT_ADDRESS ->
                    exchange -> IpAddress.text(exchange.head().clientAddress());
                case CLIENT_COUNTRY ->
                    exchange -> nonEmpty(exchange.head().clientLocation().country());
                case CLIENT_ASN ->
                    exchange -> {
                        ClientLocation location = exchange.head().clientLocation();
                        return location.asn() == 0 ? null : location.asnText();
                    };
                case API_NAME -> exchange -> exchange.route().api();
                case API_VERSION -> exchange -> exchange.route().version();
                case RESPONSE_HEADER, RESPONSE_STATUS, CACHE_STATUS ->
                    throw new IllegalArgumentException("{" + variable + "} is a response variable");
            };
        }

        /** A missing variable is empty in the key, and an empty result is missing. */
        private static VariableResolver lookup(Template.Table table) {
            List<VariableResolver> sources =
                    table.from().parts().stream().map(VariableResolver::keyPart).toList();
            Map<String, String> spellings = encodedKeys(table);
            return exchange -> {
                StringBuilder bytes = new StringBuilder();
                sources.forEach(source -> bytes.append(source.of(exchange)));
                String key = new String(bytes.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
                String value = table.exact().get(key);
                value = value == null ? spellings.get(key) : value;
                for (int i = 0; value == null && i < table.regexes().size(); i++) {
                    Map.Entry<Pattern, String> entry = table.regexes().get(i);
                    value = entry.getKey().matcher(key).find() ? entry.getValue() : null;
                }
                return nonEmpty(
                        TemplateEscapes.bytes(value == null ? table.otherwise().orElse("") : value));
            };
        }

        /** The values by the normal form of their keys, where a path is looked up and the key is spelled otherwise. */
        private static Map<String, String> encodedKeys(Template.Table table) {
            Map<String, String> values = new HashMap<>();
            if (table.from().variables().map(Variable::kind).anyMatch(ENCODED_PATHS::contains)) {
                table.exact().forEach((key, value) -> {
                    String normal = normalForm(key);
                    if (!normal.equals(key)) {
                        // Of two spellings, all nodes must choose the same.
                        values.merge(normal, value, BinaryOperator.minBy(Comparator.naturalOrder()));
                    }
                });
            }
            return values;
        }

        private static String normalForm(String path) {
            return ESCAPE.matcher(PercentEncoding.encode(path, PercentEncoding.SEGMENT + "/?%[]"))
                    .replaceAll(escape -> RequestUrl.escaped(PercentEncoding.decodeBytes(escape.group(), false)));
        }

        private static VariableResolver keyPart(Template.Part part) {
            if (part instanceof Template.Filled filled) {
                VariableResolver source = of(filled);
                String otherwise = TemplateEscapes.bytes(filled.otherwise().orElse(""));
                return exchange -> Objects.requireNonNullElse(source.of(exchange), otherwise);
            }
            String text = TemplateEscapes.bytes(((Template.Text) part).text());
            return _ -> text;
        }

        private static @Nullable String parameter(FilterContext exchange, String name) {
            int parameter = exchange.route().parameterNames().indexOf(name);
            if (parameter < 0 || parameter >= exchange.match().parameters()) {
                return null;
            }
            String raw = exchange.head()
                    .text(exchange.match().start(parameter), exchange.match().end(parameter));
            return PercentEncoding.decodeBytes(raw, false);
        }

        /** Normalized and encoded, without the leading slash. */
        private static @Nullable String rest(FilterContext exchange) {
            RequestHead head = exchange.head();
            int start = exchange.match().rest();
            return start < 0 || start + 1 >= head.pathEnd() ? null : head.forwardedPath(start + 1, head.pathEnd());
        }

        private static VariableResolver query(String name) {
            byte[] wanted = name.getBytes(StandardCharsets.UTF_8);
            return exchange -> {
                RequestHead head = exchange.current();
                long range = QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), wanted);
                return range < 0
                        ? null
                        : PercentEncoding.decodeBytes(head.text((int) (range >>> 32), (int) range), true);
            };
        }

        private static VariableResolver field(String name) {
            HeaderName field = HeaderName.of(name);
            return exchange -> exchange.request().header(field);
        }

        private static @Nullable String consumer(
                FilterContext exchange, java.util.function.Function<ConsumerPlan, String> part) {
            ConsumerPlan consumer = exchange.consumer();
            return consumer == null ? null : nonEmpty(TemplateEscapes.bytes(part.apply(consumer)));
        }

        private static String sorted(Set<String> groups) {
            return String.join(",", new TreeSet<>(groups));
        }

        private static @Nullable String claim(FilterContext exchange, String name) {
            Identity identity = exchange.identity();
            if (identity == null) {
                return null;
            }
            return nonEmpty(TemplateEscapes.bytes(text(identity.claims(), name)));
        }

        private static String text(Map<String, Object> values, String name) {
            String text = Claims.text(values, name);
            return text.isEmpty() ? String.join(",", Claims.words(values, name)) : text;
        }

        private static @Nullable String nonEmpty(String value) {
            return value.isEmpty() ? null : value;
        }
    }

    /** A template value is invalid in its context, or a required one is missing. */
    public static final class TemplateValueException extends Exception {
        private static final long serialVersionUID = 1L;
        private static final Problem UNFIT = Problem.of(400, "unfit-value", "A value is missing or not allowed");

        private final transient Problem problem;

        private TemplateValueException(Problem problem) {
            super(problem.detail(), null, false, false);
            this.problem = problem;
        }

        /** For example, a control character in a header. */
        static TemplateValueException of(Template.Filled part) {
            return new TemplateValueException(
                    UNFIT.withDetail(part.variable() + " has a value that is not allowed in this position"));
        }

        /** A value needed for the path is missing. */
        static TemplateValueException missing(Template.Filled part) {
            return new TemplateValueException(UNFIT.withDetail(part.variable() + " is missing"));
        }

        /** The expanded path would escape its intended location. */
        public static TemplateValueException ofPath() {
            return new TemplateValueException(UNFIT.withDetail("The rewritten path would point to another resource"));
        }

        /** The client-facing problem, which never contains the value. */
        public Problem problem() {
            return problem;
        }
    }
}
