package io.weir.node.rewrite;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.Template;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.CompiledTemplate;
import io.weir.policy.api.support.CompiledTemplate.EncodingContext;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds headers with variables to the response, whoever makes it. Only the cache status is resolved when the response begins. */
public final class AddHeadersFilter implements Filter {
    private final Header[] headers;

    /**
     * @param pieces the template, divided at each {@code {cache.status}}
     * @param defaults of that variable, one fewer than the pieces
     */
    private record Header(String name, List<CompiledTemplate> pieces, List<Optional<String>> defaults) {
        static Header of(String name, Template template) {
            EncodingContext encoding = RewriteFilter.HeaderRewrites.encodingFor(name);
            List<CompiledTemplate> pieces = new ArrayList<>();
            List<Optional<String>> defaults = new ArrayList<>();
            List<Template.Part> parts = new ArrayList<>();
            for (Template.Part part : template.parts()) {
                if (part instanceof Template.Filled filled
                        && filled.variable().kind() == Template.Variable.Kind.CACHE_STATUS) {
                    pieces.add(CompiledTemplate.of(new Template(parts), encoding));
                    defaults.add(filled.otherwise());
                    parts.clear();
                } else {
                    parts.add(part);
                }
            }
            pieces.add(CompiledTemplate.of(new Template(parts), encoding));
            return new Header(name, pieces, defaults);
        }

        /** Null if a value is missing. */
        String @Nullable [] fill(FilterContext exchange) throws TemplateValueException {
            String[] texts = new String[pieces.size()];
            for (int i = 0; i < texts.length; i++) {
                String text = pieces.get(i).fill(exchange);
                if (text == null) {
                    return null;
                }
                texts[i] = text;
            }
            return texts;
        }

        /** Empty if the cache was not asked and there is no default. */
        String line(String[] texts, String outcome) {
            StringBuilder line = new StringBuilder(name).append(": ").append(texts[0]);
            for (int i = 1; i < texts.length; i++) {
                String status = outcome.isEmpty() ? defaults.get(i - 1).orElse(null) : outcome.toUpperCase(Locale.ROOT);
                if (status == null) {
                    return "";
                }
                line.append(status).append(texts[i]);
            }
            return line.append("\r\n").toString();
        }
    }

    public AddHeadersFilter(AddHeadersPolicy policy) {
        headers = policy.response().entrySet().stream()
                .map(header -> Header.of(header.getKey(), header.getValue()))
                .toArray(Header[]::new);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        try {
            for (Header header : headers) {
                String[] texts = header.fill(exchange);
                if (texts != null && texts.length == 1) {
                    exchange.response().addHeader(header.name, texts[0]);
                } else if (texts != null) {
                    CoreContext.of(exchange).addLinesByCacheOutcome(outcome -> header.line(texts, outcome));
                }
            }
            return Outcome.CONTINUE;
        } catch (TemplateValueException e) {
            return exchange.deny(e.problem());
        }
    }
}
