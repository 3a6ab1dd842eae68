package io.weir.config.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Text with variables, expanded per exchange: {@code "/users/{path.id}"}, {@code "{query.page|1}"}. Literal braces are
 * doubled.
 */
public record Template(List<Part> parts) {
    /** A literal or a placeholder. */
    public sealed interface Part {}

    /** @param text with braces unescaped */
    public record Text(String text) implements Part {}

    /** @param otherwise the default if the variable has no value */
    public record Filled(Variable variable, Optional<String> otherwise) implements Part {}

    public Template {
        parts = List.copyOf(parts);
    }

    /** Text without variables. */
    public static Template of(String text) {
        return new Template(text.isEmpty() ? List.of() : List.of(new Text(text)));
    }

    public Stream<Variable> variables() {
        return parts.stream().filter(Filled.class::isInstance).map(part -> ((Filled) part).variable);
    }

    /** In configuration syntax. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Part part : parts) {
            if (part instanceof Text plain) {
                text.append(plain.text.replace("{", "{{").replace("}", "}}"));
            } else if (part instanceof Filled filled) {
                text.append('{').append(filled.variable);
                filled.otherwise.ifPresent(value -> text.append('|').append(value));
                text.append('}');
            }
        }
        return text.toString();
    }
}
