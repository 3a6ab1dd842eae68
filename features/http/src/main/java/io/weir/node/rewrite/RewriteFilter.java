package io.weir.node.rewrite;

import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.RewritePolicy.RequestEdits;
import io.weir.config.model.RewritePolicy.TemplateEdits;
import io.weir.config.model.Route;
import io.weir.node.state.CoreContext;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.support.CompiledTemplate;
import io.weir.policy.api.support.CompiledTemplate.EncodingContext;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import io.weir.policy.api.support.TemplateEscapes;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.QueryEdits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rewrites the upstream request's method, path, query and headers, and the response's status and headers. Request
 * values are resolved and validated before forwarding. HEAD keeps its method, and WebSocket responses are not changed.
 */
public final class RewriteFilter implements Filter {
    private static final HeaderName CONTENT_LENGTH = HeaderName.of("content-length");
    private static final Set<String> WITH_BODY = Set.of("POST", "PUT", "PATCH");
    private static final byte[] NO_BODY = {
        'C', 'o', 'n', 't', 'e', 'n', 't', '-', 'L', 'e', 'n', 'g', 't', 'h', ':', ' ', '0', '\r', '\n'
    };

    private final String method;
    private final Optional<CompiledTemplate> path;
    private final boolean editsTarget;
    private final QueryEdits query;
    private final Set<String> setParameters;
    private final CompiledEdits parameters;
    private final HeaderRewrites fields;
    private final ResponseRewrites responses;

    public RewriteFilter(RewritePolicy policy) {
        RequestEdits request = policy.request();
        method = request.method().orElse("");
        path = request.path().map(template -> CompiledTemplate.of(template, EncodingContext.SEGMENT));
        editsTarget = !method.isEmpty() || path.isPresent() || !request.query().isEmpty();
        query = new QueryEdits(
                Set.copyOf(request.query().remove()),
                request.query().rename(),
                request.query().set().keySet());
        setParameters = request.query().set().keySet();
        parameters = CompiledEdits.of(request.query(), _ -> EncodingContext.QUERY);
        fields = new HeaderRewrites(request.headers());
        responses = new ResponseRewrites(policy.response());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        try {
            ResponseRewrites.Bound bound =
                    responses.isEmpty() || exchange.isWebSocket() ? null : responses.bind(exchange);
            HeaderRewrites.Prepared prepared = fields.prepare(exchange);
            if (editsTarget) {
                editTarget(exchange);
            }
            prepared.apply(exchange);
            if (bound != null) {
                exchange.response().translate(bound::begin);
            }
            return Outcome.CONTINUE;
        } catch (TemplateValueException e) {
            return exchange.deny(e.problem());
        }
    }

    /** The filter that maps URLs back through the path of the route's policy, unless that sets {@code Location} itself. */
    public static Optional<Filter> locations(RouteRules rules) {
        for (Policy policy : rules.policies()) {
            if (policy instanceof RewritePolicy rewrite && !setsLocation(rewrite)) {
                return rules.route()
                        .filter(route ->
                                route.rewrite().map(Route.Rewrite::mapsLocation).orElse(true))
                        .flatMap(route ->
                                rewrite.request().path().flatMap(path -> LocationRewriter.of(route.match(), path)))
                        .map(rewriter -> exchange -> {
                            CoreContext.of(exchange).mapLocations(rewriter);
                            return Outcome.CONTINUE;
                        });
            }
        }
        return Optional.empty();
    }

    private static boolean setsLocation(RewritePolicy policy) {
        return policy.response().stream()
                .flatMap(edits -> edits.headers().set().keySet().stream())
                .anyMatch("location"::equalsIgnoreCase);
    }

    private void editTarget(FilterContext exchange) throws TemplateValueException {
        String as = exchange.request().method();
        if (!method.isEmpty() && exchange.head().method() != Method.HEAD) {
            as = method;
            if (WITH_BODY.contains(method)
                    && exchange.body().length() == 0
                    && exchange.request().header(CONTENT_LENGTH) == null) {
                exchange.request().addLines(NO_BODY);
            }
        }
        StringBuilder edited = query.edit(exchange.request().query());
        parameters.fill(exchange, (name, value) -> QueryEdits.append(edited, name, value));
        exchange.request().reserveParameters(setParameters);
        exchange.request().setTarget(as, path(exchange), edited.toString());
    }

    private String path(FilterContext exchange) throws TemplateValueException {
        if (path.isEmpty()) {
            return exchange.request().path();
        }
        String filled = path.get().path(exchange);
        // Empty segments come only from the client's own path.
        String merged = exchange.head().hasDoubledSlashes() ? filled.replaceAll("(?<=[^/]/)/+", "") : filled;
        if (!TemplateEscapes.isSafePath(merged)) {
            throw TemplateValueException.ofPath();
        }
        return filled;
    }

    /** Request header edits: remove, rename, set, add. Immutable. */
    static final class HeaderRewrites {
        private static final Set<String> URLS = Set.of("location", "content-location", "refresh", "link");

        private final HeaderName[] dropped;
        private final HeaderName[] set;
        private final HeaderName[] old;

        /** Many backends read X_User as X-User. */
        private final List<HeaderName> lookalikes;

        private final HeaderName[] renamed;
        private final String[] newNames;
        private final CompiledEdits filled;

        HeaderRewrites(TemplateEdits edits) {
            dropped = edits.remove().stream().map(HeaderName::of).toArray(HeaderName[]::new);
            set = edits.set().keySet().stream().map(HeaderName::of).toArray(HeaderName[]::new);
            lookalikes = Stream.concat(edits.remove().stream(), edits.set().keySet().stream())
                    .map(HeaderName::loose)
                    .toList();
            old = edits.rename().keySet().stream().map(HeaderName::of).toArray(HeaderName[]::new);
            newNames = edits.rename().values().toArray(String[]::new);
            renamed = edits.rename().values().stream().map(HeaderName::of).toArray(HeaderName[]::new);
            filled = CompiledEdits.of(edits, HeaderRewrites::encodingFor);
        }

        /** The encoding of values in this header. */
        static EncodingContext encodingFor(String name) {
            return URLS.contains(name.toLowerCase(Locale.ROOT)) ? EncodingContext.URL : EncodingContext.FIELD;
        }

        /** Resolves all values before anything is changed. */
        Prepared prepare(FilterContext exchange) throws TemplateValueException {
            StringBuilder lines = new StringBuilder();
            List<HeaderName> gone = new ArrayList<>(dropped.length + set.length + 2 * old.length);
            gone.addAll(List.of(dropped));
            for (int i = 0; i < old.length; i++) {
                String value = gone.contains(old[i]) ? null : exchange.request().header(old[i]);
                if (value != null) {
                    gone.add(old[i]);
                    gone.add(renamed[i]);
                    if (!List.of(set).contains(renamed[i])) {
                        append(lines, newNames[i], value);
                    }
                }
            }
            gone.addAll(List.of(set));
            filled.fill(exchange, (name, value) -> append(lines, name, value));
            return new Prepared(gone, lookalikes, set, lines.toString().getBytes(StandardCharsets.ISO_8859_1));
        }

        private static void append(StringBuilder lines, String name, String value) {
            lines.append(name).append(": ").append(value).append("\r\n");
        }

        /** The resolved edits for one request. */
        record Prepared(List<HeaderName> gone, List<HeaderName> lookalikes, HeaderName[] set, byte[] lines) {
            void apply(FilterContext exchange) {
                exchange.request().reserveHeaders(set);
                gone.forEach(exchange.request()::removeHeader);
                lookalikes.forEach(exchange.request()::removeClientHeader);
                if (lines.length > 0) {
                    exchange.request().addLines(lines);
                }
            }
        }
    }
}
