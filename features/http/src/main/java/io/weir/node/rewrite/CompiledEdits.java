package io.weir.node.rewrite;

import io.weir.config.model.RewritePolicy.TemplateEdits;
import io.weir.config.model.Template;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.CompiledTemplate;
import io.weir.policy.api.support.CompiledTemplate.EncodingContext;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The set edits followed by the add edits, compiled into arrays. Immutable. */
final class CompiledEdits {
    private final String[] names;
    private final CompiledTemplate[] values;

    private CompiledEdits(int count) {
        names = new String[count];
        values = new CompiledTemplate[count];
    }

    /** @param landing gives the encoding for a name */
    static CompiledEdits of(TemplateEdits edits, Function<String, EncodingContext> landing) {
        CompiledEdits filled =
                new CompiledEdits(edits.set().size() + edits.add().size());
        int at = filled.put(0, edits.set(), landing);
        filled.put(at, edits.add(), landing);
        return filled;
    }

    private int put(int from, Map<String, Template> templates, Function<String, EncodingContext> landing) {
        int at = from;
        for (Map.Entry<String, Template> entry : templates.entrySet()) {
            names[at] = entry.getKey();
            values[at++] = CompiledTemplate.of(entry.getValue(), landing.apply(entry.getKey()));
        }
        return at;
    }

    int count() {
        return names.length;
    }

    String name(int index) {
        return names[index];
    }

    CompiledTemplate value(int index) {
        return values[index];
    }

    /** Emits the edits that have a value, in order. */
    void fill(FilterContext exchange, BiConsumer<String, String> to) throws TemplateValueException {
        for (int i = 0; i < names.length; i++) {
            String value = values[i].fill(exchange);
            if (value != null) {
                to.accept(names[i], value);
            }
        }
    }
}
