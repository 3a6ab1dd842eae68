package io.weir.node.filter.rewrite;

import io.weir.config.model.RewritePolicy;
import io.weir.config.model.RewritePolicy.RequestEdits;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.Escapes;
import io.weir.policy.api.support.FilledTemplate;
import io.weir.policy.api.support.Landing;
import io.weir.policy.api.support.UnfitValue;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.QueryEdits;
import java.util.Optional;
import java.util.Set;

/**
 * Rewrites the upstream request's method, path, query and headers, and the response's status and headers. Request
 * values are resolved and validated before forwarding. HEAD keeps its method, and WebSocket responses are not changed.
 */
public final class RewriteFilter implements Filter {
    private static final FieldName CONTENT_LENGTH = FieldName.of("content-length");
    private static final Set<String> WITH_BODY = Set.of("POST", "PUT", "PATCH");
    private static final byte[] NO_BODY = {
        'C', 'o', 'n', 't', 'e', 'n', 't', '-', 'L', 'e', 'n', 'g', 't', 'h', ':', ' ', '0', '\r', '\n'
    };

    private final String method;
    private final Optional<FilledTemplate> path;
    private final boolean editsTarget;
    private final QueryEdits query;
    private final FilledEdits parameters;
    private final FieldRewrites fields;
    private final ResponseRewrites answers;

    public RewriteFilter(RewritePolicy policy) {
        RequestEdits request = policy.request();
        method = request.method().orElse("");
        path = request.path().map(template -> FilledTemplate.of(template, Landing.SEGMENT));
        editsTarget = !method.isEmpty() || path.isPresent() || !request.query().isEmpty();
        query = new QueryEdits(
                Set.copyOf(request.query().remove()),
                request.query().rename(),
                request.query().set().keySet());
        parameters = FilledEdits.of(request.query(), name -> Landing.QUERY);
        fields = new FieldRewrites(request.headers());
        answers = new ResponseRewrites(policy.response());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        try {
            ResponseRewrites.Bound bound = answers.isEmpty() || exchange.isWebSocket() ? null : answers.bind(exchange);
            FieldRewrites.Prepared prepared = fields.prepare(exchange);
            if (editsTarget) {
                editTarget(exchange);
            }
            prepared.apply(exchange);
            if (bound != null) {
                exchange.response().translate(bound::begin);
            }
            return Outcome.CONTINUE;
        } catch (UnfitValue e) {
            exchange.deny(e.problem());
            return Outcome.ANSWERED;
        }
    }

    private void editTarget(FilterContext exchange) throws UnfitValue {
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
        exchange.request().setTarget(as, path(exchange), edited.toString());
    }

    private String path(FilterContext exchange) throws UnfitValue {
        if (path.isEmpty()) {
            return exchange.request().path();
        }
        String filled = path.get().path(exchange);
        if (!Escapes.isSound(filled)) {
            throw UnfitValue.ofPath();
        }
        return filled;
    }
}
