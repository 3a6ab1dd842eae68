package io.weir.node.rewrite;

import io.weir.config.model.RewritePolicy.AnswerEdits;
import io.weir.config.model.RewritePolicy.Statuses;
import io.weir.node.rewrite.RewriteFilter.HeaderRewrites;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.support.CompiledTemplate;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import io.weir.protocol.http.ParsedResponse;
import java.util.List;
import java.util.Map;

/** Compiled response rules. All that match the backend's status are applied in order. Immutable. */
final class ResponseRewrites {
    private final Rule[] rules;

    ResponseRewrites(List<AnswerEdits> edits) {
        rules = edits.stream().map(Rule::of).toArray(Rule[]::new);
    }

    boolean isEmpty() {
        return rules.length == 0;
    }

    /** Resolves the request variables. */
    Bound bind(FilterContext exchange) throws TemplateValueException {
        CompiledTemplate.Bound[][] values = new CompiledTemplate.Bound[rules.length][];
        for (int i = 0; i < rules.length; i++) {
            values[i] = rules[i].bind(exchange);
        }
        return new Bound(rules, values);
    }

    /** @param status 0 leaves it unchanged */
    private record Rule(
            List<Statuses> when,
            int status,
            List<String> removed,
            Map<String, String> renamed,
            List<String> set,
            CompiledEdits filled) {
        static Rule of(AnswerEdits edits) {
            return new Rule(
                    edits.when(),
                    edits.status().orElse(0),
                    edits.headers().remove(),
                    edits.headers().rename(),
                    List.copyOf(edits.headers().set().keySet()),
                    CompiledEdits.of(edits.headers(), HeaderRewrites::encodingFor));
        }

        CompiledTemplate.Bound[] bind(FilterContext exchange) throws TemplateValueException {
            CompiledTemplate.Bound[] bound = new CompiledTemplate.Bound[filled.count()];
            for (int i = 0; i < bound.length; i++) {
                bound[i] = filled.value(i).bind(exchange);
            }
            return bound;
        }

        /** @param backends the backend's status */
        boolean holds(int backends) {
            for (Statuses statuses : when) {
                if (backends >= statuses.from() && backends <= statuses.to()) {
                    return true;
                }
            }
            return when.isEmpty();
        }

        /** @param response the unedited response, which variables refer to */
        void edit(ResponseHeaders headers, ParsedResponse response, CompiledTemplate.Bound[] values) {
            removed.forEach(headers::remove);
            headers.rename(renamed);
            set.forEach(headers::remove);
            for (int i = 0; i < values.length; i++) {
                for (String value : values[i].fillLines(response)) {
                    headers.add(filled.name(i), value);
                }
            }
        }
    }

    /** The rules bound to one exchange; reusable across attempts. */
    static final class Bound {
        private final Rule[] rules;
        private final CompiledTemplate.Bound[][] values;

        private Bound(Rule[] rules, CompiledTemplate.Bound[][] values) {
            this.rules = rules;
            this.values = values;
        }

        /** Rewrites the head; the body passes as it comes. */
        ResponseTranslation begin() {
            return new ResponseTranslation() {
                private boolean bodiless;

                @Override
                public void onHead(ParsedResponse head, Response to) {
                    bodiless = rewrite(head, to);
                }

                @Override
                public void onData(byte[] data, Response to) {
                    if (!bodiless) {
                        to.body(data);
                    }
                }

                @Override
                public void onEnd(byte[] trailers, Response to) {
                    to.end(trailers);
                }
            };
        }

        /** Returns whether the new status forbids the body that the backend sends. */
        private boolean rewrite(ParsedResponse head, ResponseTranslation.Response to) {
            ResponseHeaders headers = ResponseHeaders.of(head);
            int status = head.status();
            for (int i = 0; i < rules.length; i++) {
                if (rules[i].holds(head.status())) {
                    status = rules[i].status == 0 ? status : rules[i].status;
                    rules[i].edit(headers, head, values[i]);
                }
            }
            if (isBodiless(status) != isBodiless(head.status())) {
                headers.remove("Content-Length");
            }
            to.head(status, headers.bytes());
            return isBodiless(status) && !isBodiless(head.status());
        }

        /** RFC 9110 §15.3.5, §15.3.6, §15.4.5. */
        private static boolean isBodiless(int status) {
            return status == 204 || status == 205 || status == 304;
        }
    }
}
