package io.weir.cli;

import java.util.Arrays;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/**
 * Aligned columns of JSON objects.
 *
 * @param columns separated by spaces, each {@code field} or {@code HEADING=path/of/field}; those after {@code |} need {@code -o wide}.
 *     One that ends with {@code ?} is left out unless an item has a value for it
 */
record Table(String columns) {
    /** Longer cells shift the rest of their own row only. */
    private static final int MAX_WIDTH = 60;

    void print(Invocation call, Iterable<JsonNode> items) {
        print(call, items, _ -> false);
    }

    void print(Invocation call, Iterable<JsonNode> items, Predicate<JsonNode> bad) {
        String[] wanted =
                (call.format().equals("wide") ? columns.replace("| ", "") : columns.split("\\|")[0]).split(" ");
        String[] shown = Arrays.stream(wanted)
                .filter(column -> !column.endsWith("?") || hasValue(items, column))
                .map(column -> column.replace("?", ""))
                .toArray(String[]::new);
        String[] headings = new String[shown.length];
        int[] widths = new int[shown.length];
        for (int i = 0; i < shown.length; i++) {
            headings[i] = shown[i].split("=")[0].toUpperCase(Locale.ROOT);
            widths[i] = headings[i].length();
        }
        for (JsonNode item : items) {
            String[] cells = cells(item, shown);
            for (int i = 0; i < shown.length; i++) {
                widths[i] = Math.max(widths[i], Math.min(MAX_WIDTH, cells[i].length()));
            }
        }
        call.terminal().print(line(headings, widths));
        for (JsonNode item : items) {
            call.terminal().print(line(cells(item, shown), widths), bad.test(item));
        }
    }

    private static boolean hasValue(Iterable<JsonNode> items, String optional) {
        String field = optional.substring(optional.indexOf('=') + 1, optional.length() - 1);
        return StreamSupport.stream(items.spliterator(), false)
                .anyMatch(item -> !Json.text(item, field).isEmpty());
    }

    private static String[] cells(JsonNode item, String[] columns) {
        String[] cells = new String[columns.length];
        for (int i = 0; i < cells.length; i++) {
            String text = Json.text(item, columns[i].substring(columns[i].indexOf('=') + 1));
            cells[i] = text.isEmpty() ? "-" : Terminal.safe(text);
        }
        return cells;
    }

    private static String line(String[] cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.length; i++) {
            line.append(cells[i]).append(" ".repeat(Math.max(0, widths[i] - cells[i].length()) + 2));
        }
        return line.toString().stripTrailing();
    }
}
