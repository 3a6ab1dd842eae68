package io.weir.policy.validate;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.policy.validate.BodyCheckRunner.BodyCheck;
import io.weir.policy.validate.ContentReader.BodyContent;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates requests against an OpenAPI description: path and method, then parameters, then the body. */
final class OpenApiFilter implements Filter {
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");

    private final ContractPaths paths;
    private final BodyCheckRunner checks;

    OpenApiFilter(ContractPaths paths, BodyCheckRunner checks) {
        this.paths = paths;
        this.checks = checks;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        ContractPaths.Match match = paths.find(head.text(head.pathStart(), head.pathEnd()));
        if (match == null) {
            return exchange.deny(ValidationProblems.NO_PATH);
        }
        ContractReader.Operation operation = match.operation(head.methodText());
        if (operation == null) {
            exchange.response().addHeader("Allow", match.allow());
            return exchange.deny(ValidationProblems.NO_METHOD);
        }
        RequestValues values = new RequestValues(exchange.current(), operation.template(), match.segments());
        return checks.parameters(
                exchange, operation.parameters(), values::of, () -> body(exchange, operation.content()));
    }

    private Outcome body(FilterContext exchange, BodyContent content) {
        RequestHead head = exchange.head();
        boolean required = content.required();
        if (exchange.body().length() == 0) {
            return BodyCheckRunner.withoutBody(exchange, required);
        }
        if (content.kinds().isEmpty()) {
            return exchange.ifBody(() -> exchange.deny(ValidationProblems.NO_BODY_TAKEN), () -> Outcome.CONTINUE);
        }
        if (ContentEncoding.isCoded(exchange)) {
            return BodyCheckRunner.unreadable(
                    exchange, required, ValidationProblems.ENCODED, "Accept-Encoding", "identity");
        }
        MediaType type = MediaType.of(head);
        BodyContent.Kind kind =
                type == null ? null : content.kind(type, () -> Objects.requireNonNull(head.header(CONTENT_TYPE)));
        if (type == null || kind == null || kind.check() != null && !type.isJson() && !type.isForm()) {
            return BodyCheckRunner.unreadable(
                    exchange, required, ValidationProblems.WRONG_TYPE, "Accept", content.accepted());
        }
        BodyCheck check = kind.check();
        return check == null ? Outcome.CONTINUE : checks.check(exchange, check.inCharsetOf(type), required);
    }

    /** The parameter values of one request, as strings. Single use. */
    private static final class RequestValues {
        private static final Pattern COMMA = Pattern.compile(",");
        private static final Pattern ANY_COMMA = Pattern.compile(",|%2[Cc]");

        private final RequestHead head;
        private final ContractPaths.OpenApiPath template;
        private final String[] segments;
        private @Nullable Map<String, List<String>> query;

        RequestValues(RequestHead head, ContractPaths.OpenApiPath template, String[] segments) {
            this.head = head;
            this.template = template;
            this.segments = segments;
        }

        /** Empty if absent; null for invalid percent-encoding or UTF-8. */
        @Nullable
        List<String> of(OpenApiParameter parameter) {
            return switch (parameter.in()) {
                case PATH -> decoded(raw(template.value(segments, parameter.name())), parameter, false);
                case QUERY -> decoded(query(parameter.name()), parameter, true);
                case COOKIE -> decoded(cookies(parameter.name()), parameter, false);
                case HEADER -> fields(parameter);
            };
        }

        private static List<String> raw(@Nullable String text) {
            return text == null ? List.of() : List.of(text);
        }

        /** Returns two values for a repeated cookie, since a backend might use any of them. */
        private List<String> cookies(String name) {
            String first = Cookies.value(head, name);
            return first != null && Cookies.isRepeated(head, name) ? List.of(first, first) : raw(first);
        }

        /** An encoded comma is part of an item (RFC 6570 §3.2.1), unless no item can have one: many clients encode separators. */
        private static @Nullable List<String> decoded(List<String> raw, OpenApiParameter parameter, boolean plus) {
            List<String> decoded = new ArrayList<>(raw.size());
            boolean apart = parameter.array() && !parameter.exploded();
            if (apart && raw.size() > 1) {
                return null;
            }
            for (String text : raw) {
                for (String item : apart
                        ? (parameter.itemsLackCommas() ? ANY_COMMA : COMMA).split(text, -1)
                        : new String[] {text}) {
                    String value = PercentEncoding.decode(item, plus);
                    if (value == null) {
                        return null;
                    }
                    decoded.add(value);
                }
            }
            return decoded;
        }

        private List<String> fields(OpenApiParameter parameter) {
            HeaderName name = HeaderName.of(parameter.name());
            List<String> values = new ArrayList<>();
            for (int i = head.indexOf(name, 0); i >= 0; i = head.indexOf(name, i + 1)) {
                String value = head.text(head.valueStart(i), head.valueEnd(i));
                if (parameter.array()) {
                    Arrays.stream(value.split(",", -1)).map(String::strip).forEach(values::add);
                } else {
                    values.add(value);
                }
            }
            return values;
        }

        private List<String> query(String name) {
            Map<String, List<String>> known = query;
            if (known == null) {
                known = split(head.text(head.queryStart(), head.queryEnd()));
                query = known;
            }
            return known.getOrDefault(name, List.of());
        }

        private static Map<String, List<String>> split(String text) {
            Map<String, List<String>> values = new HashMap<>();
            for (QueryParameter pair : QueryParameter.in(text)) {
                String name = PercentEncoding.decode(pair.name(), true);
                if (name != null && !pair.isEmpty()) {
                    values.computeIfAbsent(name, _ -> new ArrayList<>()).add(pair.value());
                }
            }
            return values;
        }
    }
}
