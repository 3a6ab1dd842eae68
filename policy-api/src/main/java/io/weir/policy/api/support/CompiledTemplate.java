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
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryBytes;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A compiled template. Immutable. */
public final class CompiledTemplate {
    private static final VariableResolver OF_RESPONSE = exchange -> null;

    private final EncodingContext encoding;
    private final Template.Part[] parts;
    /** Encoded literals; empty at placeholders. */
    private final String[] literals;

    private final VariableResolver[] sources;
    private final HeaderName[] fields;
    private final boolean ofResponse;

    private CompiledTemplate(List<Template.Part> list, EncodingContext landing) {
        this.encoding = landing;
        parts = list.toArray(Template.Part[]::new);
        literals = new String[parts.length];
        sources = new VariableResolver[parts.length];
        fields = new HeaderName[parts.length];
        boolean responses = false;
        for (int i = 0; i < parts.length; i++) {
            literals[i] = parts[i] instanceof Template.Text text ? landing.literal(text.text()) : "";
            Variable variable = parts[i] instanceof Template.Filled filled ? filled.variable() : null;
            boolean later = variable != null && variable.kind().requiresResponse();
            responses |= later;
            sources[i] =
                    parts[i] instanceof Template.Filled filled && !later ? VariableResolver.of(filled) : OF_RESPONSE;
            fields[i] = HeaderName.of(variable == null ? "" : variable.name());
        }
        ofResponse = responses;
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
        for (int i = 0; i < parts.length; i++) {
            if (parts[i] instanceof Template.Filled filled) {
                String value = encoded(filled, sources[i].of(exchange));
                if (value == null) {
                    return null;
                }
                text.append(encoding == EncodingContext.URL ? joined(text, filled, value) : value);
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
        boolean afterEmptyGroup = false;
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            if (parts[i] instanceof Template.Filled filled) {
                String value = encoded(filled, sources[i].of(exchange));
                boolean ends = filled.variable().kind() == Variable.Kind.PATH_REST && i == parts.length - 1;
                if (value != null && !value.isEmpty()) {
                    text.append(joined(text, filled, value));
                } else if (filled.variable().kind() == Variable.Kind.MATCH) {
                    afterEmptyGroup = true;
                } else if (!ends) {
                    throw TemplateValueException.missing(filled);
                }
            } else {
                text.append(afterEmptyGroup ? withOneSlash(text, literals[i]) : literals[i]);
                afterEmptyGroup = false;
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
    private @Nullable String encoded(Template.Filled filled, @Nullable String found) throws TemplateValueException {
        String value = found == null ? filled.otherwise().map(encoding::literal).orElse(null) : found;
        if (value == null) {
            return null;
        }
        String spelled = encoding.encode(filled.variable().kind(), value);
        if (spelled == null) {
            throw TemplateValueException.of(filled);
        }
        return spelled;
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
                    ? filled.variable().kind().requiresResponse() ? null : encoded(filled, sources[i].of(exchange))
                    : literals[i];
        }
        return new Bound(this, known);
    }

    /** A response template with one exchange's request variables resolved. */
    public record Bound(CompiledTemplate of, @Nullable String[] known) {
        /** Null when something is missing. */
        public @Nullable String fill(ParsedResponse response) {
            if (!of.ofResponse) {
                return known[0];
            }
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < known.length; i++) {
                String value = known[i] == null && of.sources[i] == OF_RESPONSE ? of.ofResponse(i, response) : known[i];
                if (value == null) {
                    return null;
                }
                text.append(value);
            }
            return text.toString();
        }
    }

    private @Nullable String ofResponse(int part, ParsedResponse response) {
        Template.Filled filled = (Template.Filled) parts[part];
        String value = filled.variable().kind() == Variable.Kind.RESPONSE_STATUS
                ? String.valueOf(response.status())
                : field(response, fields[part]);
        String taken = value == null ? filled.otherwise().map(encoding::literal).orElse(null) : value;
        return taken == null ? null : encoding.encode(filled.variable().kind(), taken);
    }

    /** Repeated headers are comma-joined. */
    private static @Nullable String field(ParsedResponse response, HeaderName name) {
        HeaderTable fields = response.headers();
        String found = null;
        for (int field = 0; field < fields.count(); field++) {
            if (name.matches(response.buffer(), fields.nameStart(field), fields.nameEnd(field))) {
                int start = fields.valueStart(field);
                String value = new String(
                        response.buffer(), start, fields.valueEnd(field) - start, StandardCharsets.ISO_8859_1);
                found = found == null ? value : found + ", " + value;
            }
        }
        return found;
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
            return exchange -> {
                StringBuilder bytes = new StringBuilder();
                sources.forEach(source -> bytes.append(source.of(exchange)));
                String key = new String(bytes.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
                String value = table.exact().get(key);
                for (int i = 0; value == null && i < table.regexes().size(); i++) {
                    Map.Entry<Pattern, String> entry = table.regexes().get(i);
                    value = entry.getKey().matcher(key).find() ? entry.getValue() : null;
                }
                return nonEmpty(
                        TemplateEscapes.bytes(value == null ? table.otherwise().orElse("") : value));
            };
        }

        private static VariableResolver keyPart(Template.Part part) {
            if (part instanceof Template.Filled filled) {
                VariableResolver source = of(filled);
                String otherwise = TemplateEscapes.bytes(filled.otherwise().orElse(""));
                return exchange -> Objects.requireNonNullElse(source.of(exchange), otherwise);
            }
            String text = TemplateEscapes.bytes(((Template.Text) part).text());
            return exchange -> text;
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
