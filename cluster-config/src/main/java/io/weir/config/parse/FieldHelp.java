package io.weir.config.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The text of {@code weir help FIELD}. */
public final class FieldHelp {
    private static final int WIDTH = 100;

    private FieldHelp() {}

    /**
     * Finds a field by its path, such as {@code upstreams.retry.attempts}. The path may be copied from an error, with the positions in
     * lists and the keys of mappings. That of a policy may begin with its kind.
     *
     * @throws IllegalArgumentException with the names that are possible, if there is no such field
     */
    public static Field find(Field root, String path) {
        List<String> steps = List.of(path.replaceAll("\\[\\d*]", "").split("\\.", -1));
        Field field = child(root, steps.getFirst()).isPresent()
                ? root
                : child(root, "policies")
                        .filter(policies -> child(policies, steps.getFirst()).isPresent())
                        .orElse(root);
        for (String step : steps) {
            Field parent = field;
            field = child(parent, step).or(parent::entry).orElseThrow(() -> unknown(parent, step));
        }
        return field;
    }

    private static Optional<Field> child(Field parent, String name) {
        return parent.mappings().stream()
                .flatMap(mapping -> mapping.fields().stream())
                .filter(field -> field.name().equals(name))
                .findFirst();
    }

    private static IllegalArgumentException unknown(Field parent, String name) {
        List<String> known = parent.children().stream().map(Field::name).toList();
        List<String> possible = new ArrayList<>(known);
        if (parent.path().isEmpty()) {
            PolicyKind.where(false).forEach(kind -> possible.add(kind.word()));
        }
        String place = parent.path().isEmpty() ? "the configuration" : parent.path();
        return new IllegalArgumentException(
                known.isEmpty()
                        ? place + " has no fields"
                        : place + " has no field \"" + name + "\"" + Suggestion.didYouMean(name, possible)
                                + " (expected one of " + String.join(", ", known) + ")");
    }

    /** The field itself, and the fields directly below it. */
    public static String text(Field field) {
        StringBuilder text = new StringBuilder(field.path() + "\n");
        text.append(wrapped("  ", "Type: " + FieldText.type(field)));
        text.append(wrapped("  ", "Default: " + FieldText.defaultOf(field)));
        if (!FieldText.meaning(field).isEmpty()) {
            text.append('\n').append(wrapped("  ", FieldText.meaning(field)));
        }
        List<Field> children = field.children();
        text.append(children.isEmpty() ? "" : "\nFields:\n");
        for (Field child : children) {
            String byDefault = (child.isRequired() ? "" : "default: ") + FieldText.defaultOf(child);
            text.append('\n')
                    .append(wrapped("  ", child.name() + "  (" + FieldText.type(child) + "; " + byDefault + ")"));
            text.append(wrapped("      ", FieldText.meaning(child)));
        }
        return text.toString();
    }

    /** All fields below it as a table, as the reference has them. */
    public static String markdown(Field field) {
        return FieldText.TABLE_HEAD
                + below(field).stream()
                        .map(one -> FieldText.row(
                                FieldText.label(field, one), one, one.meaning(), UnaryOperator.identity()))
                        .collect(Collectors.joining());
    }

    private static List<Field> below(Field field) {
        List<Field> all = new ArrayList<>();
        for (Field child : field.children()) {
            all.add(child);
            if (child.mappings().stream().allMatch(mapping -> mapping.repeats().isEmpty())) {
                all.addAll(below(child));
            }
        }
        return all;
    }

    /** As plain text in indented lines. */
    public static String wrapped(String indent, String markdown) {
        StringBuilder text = new StringBuilder();
        StringBuilder line = new StringBuilder();
        for (String word : markdown.replace("`", "").split(" ", -1)) {
            if (!line.isEmpty() && indent.length() + line.length() + word.length() >= WIDTH) {
                text.append(indent).append(line).append('\n');
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        return line.isEmpty()
                ? ""
                : text.append(indent).append(line).append('\n').toString();
    }
}
