package io.weir.config.parse;

import io.weir.config.parse.SyntaxNode.Mapping;
import io.weir.config.parse.SyntaxNode.Scalar;
import io.weir.config.parse.SyntaxNode.Sequence;
import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives the scalars of text fields the type of their field. Readers take {@code X-Release: 1.10} as it is spelled, but a program that
 * got it as a number of JSON would write back {@code 1.1}. Thread-safe. It blocks, because the first use of a place runs its reader.
 */
public final class TextFields {
    /** A syntax that takes one of these is for text or for a hash, and not for an amount. */
    private static final List<String> WORDS = List.of("a", "a".repeat(64));

    private static SoftReference<Field> explored = new SoftReference<>(null);

    private TextFields() {}

    /** @param object an item of the list {@code section}, such as a route */
    public static SyntaxNode typed(String section, SyntaxNode object) {
        return SyntaxNodes.items(typedField(section, SyntaxNodes.list(List.of(object))))
                .getFirst();
    }

    /** @param field one of the configuration itself, such as {@code defaults} */
    static synchronized SyntaxNode typedField(String field, SyntaxNode value) {
        Field root = explored.get();
        if (root == null) {
            root = Field.root();
            explored = new SoftReference<>(root);
        }
        return member(root, field, value);
    }

    private static SyntaxNode member(Field mapping, String name, SyntaxNode value) {
        if (!hasUnquoted(value)) {
            return value;
        }
        Optional<Field> field = mapping.hasFields()
                ? mapping.repeats().orElse(mapping).fields().stream()
                        .filter(one -> one.name().equals(name))
                        .findFirst()
                : mapping.entry();
        return field.map(found -> typed(found, value)).orElse(value);
    }

    private static SyntaxNode typed(Field field, SyntaxNode value) {
        if (!hasUnquoted(value) || field.isAny()) {
            return value;
        }
        return switch (value) {
            case Mapping mapping -> {
                Map<String, SyntaxNode.Entry> entries = new LinkedHashMap<>(mapping.entries());
                entries.replaceAll(
                        (name, entry) -> new SyntaxNode.Entry(entry.keyAt(), member(field, name, entry.value())));
                yield new Mapping(mapping.at(), entries);
            }
            case Sequence list ->
                field.item()
                        .<SyntaxNode>map(item -> new Sequence(
                                list.at(),
                                list.items().stream()
                                        .map(one -> typed(item, one))
                                        .toList()))
                        .orElse(value);
            case Scalar scalar ->
                isText(field.scalars()) ? new Scalar(scalar.at(), scalar.text(), Scalar.Form.TEXT) : value;
        };
    }

    private static boolean hasUnquoted(SyntaxNode value) {
        if (value instanceof Mapping mapping) {
            return mapping.entries().values().stream().anyMatch(entry -> hasUnquoted(entry.value()));
        }
        return value instanceof Scalar scalar
                ? scalar.form() == Scalar.Form.NUMBER || scalar.form() == Scalar.Form.TRUTH
                : SyntaxNodes.items(value).stream().anyMatch(TextFields::hasUnquoted);
    }

    static boolean isText(List<Syntax> syntax) {
        return syntax.stream().noneMatch(one -> one instanceof Syntax.WholeNumber)
                && !syntax.containsAll(ValueTypes.BOOLEAN.syntax())
                && syntax.stream()
                        .anyMatch(one -> one instanceof Syntax.Text text
                                && (text.pattern().isEmpty()
                                        || WORDS.stream().anyMatch(word -> word.matches(text.pattern()))));
    }
}
