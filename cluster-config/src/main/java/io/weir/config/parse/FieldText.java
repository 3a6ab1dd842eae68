package io.weir.config.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the reference, {@code weir help} and editors say about a {@link Field}, in Markdown. */
public final class FieldText {
    public static final String TABLE_HEAD = "| field | type | default | meaning |\n|---|---|---|---|\n";

    private static final Pattern LINK = Pattern.compile("\\[((?:[^\\[\\]]|\\[])+)]\\(([^)]+)\\)");

    private FieldText() {}

    /** All its forms, such as "name, or a list". */
    public static String type(Field field) {
        if (field.isAny()) {
            return "any JSON value";
        }
        List<String> forms = new ArrayList<>(List.of(scalars(field.scalars())));
        if (field.hasFields()) {
            forms.add("mapping");
        }
        field.entry()
                .ifPresent(
                        entry -> forms.add(entry.isAny() ? "mapping" : "mapping of names to " + nested(type(entry))));
        forms.remove("");
        String item = field.item().map(FieldText::type).orElse("");
        if (item.equals(String.join("; ", forms))) {
            return item + ", or a list";
        }
        if (!item.isEmpty()) {
            forms.add(item.equals("mapping") ? "list of mappings" : "list: " + nested(item));
        }
        return String.join("; ", forms);
    }

    private static String nested(String type) {
        return type.replace("; ", " or ");
    }

    static String scalars(List<Syntax> syntax) {
        return syntax.stream()
                .map(Syntax::label)
                .filter(label -> !label.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    public static String defaultOf(Field field) {
        return field.isRequired() ? "required" : field.defaultText().isEmpty() ? "none" : field.defaultText();
    }

    /** With its links as the paths of the pages in the distribution. */
    public static String meaning(Field field) {
        return field.renamedTo()
                .map(now -> "This is the earlier name of `" + now + "`.")
                .orElseGet(() -> withPaths(field.meaning()));
    }

    /** Writes links as the paths of the pages in the distribution. */
    public static String withPaths(String markdown) {
        return LINK.matcher(markdown).replaceAll("$1 (docs/$2)");
    }

    static String hover(Field field) {
        return (meaning(field) + "\n\nType: " + type(field) + ". Default: " + defaultOf(field) + ".").strip();
    }

    /** The path of a field from a place above it. */
    public static String label(Field base, Field field) {
        return field.path().substring(base.path().length()).replaceFirst("^(\\[])?\\.", "");
    }

    /**
     * A row below {@link #TABLE_HEAD}.
     *
     * @param link turns a target in the folder {@code docs} into one for the page of the table
     */
    public static String row(String label, Field field, String meaning, UnaryOperator<String> link) {
        return row(label, type(field), defaultOf(field), meaning, link);
    }

    public static String row(String label, String type, String byDefault, String meaning, UnaryOperator<String> link) {
        String linked = LINK.matcher(meaning)
                .replaceAll(found ->
                        Matcher.quoteReplacement("[" + found.group(1) + "](" + link.apply(found.group(2)) + ")"));
        return Stream.of("`" + label + "`", type, byDefault, linked)
                .map(cell -> cell.replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}
