package io.weir.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Consumers as rows of a spreadsheet. A column is a field, and a cell that is a list or an object has it as JSON. A row becomes a merge patch. */
final class ConsumerCsv {
    static final List<String> FIELDS = List.of(
            "name",
            "external-id",
            "disabled",
            "plan",
            "groups",
            "api-keys",
            "basic",
            "jwt",
            "certificates",
            "signature-keys",
            "metadata");

    /** Stands for bytes that are not valid in the file's encoding. */
    static final char UNDECODABLE = '\uffff';

    static final String NOT_TEXT = "The line has bytes that are not valid in the encoding of the file.";

    private static final String METADATA = "metadata.";
    private static final List<String> SHORTCUTS = List.of("api-key", "sha256");
    private static final Set<String> TEXTS = Set.of("name", "external-id", "plan");
    private static final Set<String> YES =
            Set.of("true", "yes", "y", "1", "x", "wahr", "vrai", "verdadero", "vero", "waar");
    private static final Set<String> NO = Set.of("false", "no", "n", "0", "falsch", "faux", "falso", "onwaar");

    /** Spreadsheets save titles and a line such as {@code sep=;} above the header. */
    private static final int MAX_TITLE_LINES = 20;

    private static final Pattern FORMULA = Pattern.compile("'*[-=+@\t\r].*", Pattern.DOTALL);
    private static final Pattern ROUNDED = Pattern.compile("\\d([.,]\\d+)?E\\+\\d+");

    private final List<String> columns;
    private final Set<String> names = new HashSet<>();

    /** Gets a consumer as JSON, or the cause why its row has none. */
    interface Sink {
        void accept(long line, String json, String cause);
    }

    private ConsumerCsv(List<String> header) {
        columns = header.stream().map(ConsumerCsv::column).toList();
        for (String column : columns) {
            boolean known = FIELDS.contains(column) || SHORTCUTS.contains(column) || column.startsWith(METADATA);
            if (!column.isEmpty() && (!known || columns.indexOf(column) != columns.lastIndexOf(column))) {
                throw new CliException("the column '" + column + "' is " + (known ? "there twice" : "unknown")
                        + "; expected " + String.join(", ", FIELDS) + ", api-key, sha256 or metadata.NAME");
            }
        }
    }

    private static String column(String heading) {
        String text = trim(heading);
        String lower = text.toLowerCase(Locale.ROOT);
        return lower.startsWith(METADATA)
                ? METADATA + text.substring(METADATA.length())
                : lower.replaceAll("[ _]+", "-");
    }

    private static String trim(String cell) {
        return cell.replace('\u00a0', ' ').strip();
    }

    static void read(BufferedReader text, Sink sink) throws IOException {
        for (int line = 1; line <= MAX_TITLE_LINES; line++) {
            String header = Objects.requireNonNullElse(text.readLine(), "");
            for (char separator : ",;\t|".toCharArray()) {
                List<String> cells = Stream.of(header.split(Pattern.quote(String.valueOf(separator)), -1))
                        .map(cell -> cell.replace("\"", ""))
                        .toList();
                if (cells.stream().map(ConsumerCsv::column).anyMatch("name"::equals)) {
                    new ConsumerCsv(cells).readRows(text, separator, line, sink);
                    return;
                }
            }
        }
        throw new CliException("expected one JSON object on each line, or CSV whose header has the column 'name'");
    }

    private void readRows(Reader text, char separator, long linesBefore, Sink sink) throws IOException {
        long line = linesBefore + 1;
        try (CsvParser parser = new CsvFactory().createParser(text)) {
            parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
            while (parser.nextToken() != null) {
                List<String> cells = new ArrayList<>();
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(parser.getText());
                }
                if (cells.stream().anyMatch(cell -> !trim(cell).isEmpty())) {
                    convert(cells, line, sink);
                }
                line += 1
                        + cells.stream()
                                .mapToLong(cell -> (cell + ".").lines().count() - 1)
                                .sum();
            }
        } catch (JsonProcessingException e) {
            throw new CliException("line " + line + " is not valid CSV: a quote is missing or in the wrong place");
        }
    }

    private void convert(List<String> cells, long line, Sink sink) {
        ObjectNode consumer = Json.object();
        try {
            for (int i = 0; i < cells.size(); i++) {
                String cell = trim(cells.get(i));
                if (cell.indexOf(UNDECODABLE) >= 0) {
                    throw new CliException(NOT_TEXT);
                } else if (!cell.isEmpty()) {
                    set(consumer, i < columns.size() ? columns.get(i) : "", unescaped(cell));
                }
            }
            // The later row would replace the earlier one, with its key.
            if (consumer.has("name") && !names.add(consumer.path("name").asText())) {
                throw new CliException("An earlier row has the same name. Put several keys into one cell.");
            }
        } catch (CliException e) {
            sink.accept(line, "", String.valueOf(e.getMessage()));
            return;
        }
        columns.forEach(column -> removeIfEmpty(consumer, column));
        sink.accept(line, Json.line(consumer), "");
    }

    private static void removeIfEmpty(ObjectNode consumer, String column) {
        if (column.startsWith(METADATA)) {
            if (!consumer.path("metadata").isNull()) {
                consumer.withObjectProperty("metadata")
                        .putIfAbsent(column.substring(METADATA.length()), consumer.nullNode());
            }
        } else if (!column.isEmpty()) {
            consumer.putIfAbsent(SHORTCUTS.contains(column) ? "api-keys" : column, consumer.nullNode());
        }
    }

    private static String unescaped(String cell) {
        return cell.startsWith("'") && FORMULA.matcher(cell).matches() ? cell.substring(1) : cell;
    }

    private static void set(ObjectNode consumer, String column, String cell) {
        if (column.isEmpty()) {
            throw new CliException("The row has a value in a column without a heading.");
        }
        if (ROUNDED.matcher(cell).matches()) {
            throw new CliException(
                    "The spreadsheet has rounded the " + column + " to a number. Format the column as text.");
        }
        if (column.startsWith(METADATA)) {
            consumer.withObjectProperty("metadata").put(column.substring(METADATA.length()), cell);
        } else if (TEXTS.contains(column)) {
            consumer.put(column, cell);
        } else if (column.equals("disabled")) {
            consumer.put(column, flag(cell));
        } else if (column.equals("api-key")) {
            words(cell, "\\s+").forEach(key -> addKey(consumer, CredentialCommands.sha256(key)));
        } else if (cell.startsWith("[") || cell.startsWith("{")) {
            merge(consumer, column, json(column, cell));
        } else if (column.equals("sha256") || column.equals("api-keys")) {
            words(cell, "[\\s,;|]+").forEach(hash -> addKey(consumer, hash));
        } else if (column.equals("groups") || column.equals("certificates")) {
            words(cell, column.equals("groups") ? "[\\s,;|]+" : "\\s*[;|\\n]\\s*")
                    .forEach(word -> consumer.withArrayProperty(column).add(word));
        } else {
            throw new CliException(
                    "The " + column + " is not JSON (expected a list or an object, as in the configuration).");
        }
    }

    private static Stream<String> words(String cell, String separators) {
        return Stream.of(cell.split(separators, -1)).filter(word -> !word.isEmpty());
    }

    private static void addKey(ObjectNode consumer, String sha256) {
        consumer.withArrayProperty("api-keys").addObject().put("sha256", sha256);
    }

    private static JsonNode json(String column, String cell) {
        try {
            return Json.parse(cell);
        } catch (CliException e) {
            throw new CliException("The " + column + " is not valid JSON.");
        }
    }

    /** Several columns can have keys, or metadata. */
    private static void merge(ObjectNode consumer, String column, JsonNode value) {
        if (column.equals("metadata") != value.isObject() && !column.equals("basic")) {
            throw new CliException("The " + column + " is not a JSON " + (value.isObject() ? "list." : "object."));
        } else if (value instanceof ObjectNode object) {
            consumer.withObjectProperty(column).setAll(object);
        } else {
            consumer.withArrayProperty(column).addAll((ArrayNode) value);
        }
    }

    private static boolean flag(String cell) {
        String word = cell.toLowerCase(Locale.ROOT);
        if (!YES.contains(word) && !NO.contains(word)) {
            throw new CliException("disabled is \"" + cell + "\" (expected true or false).");
        }
        return YES.contains(word);
    }

    /** One line with these fields of an object, without its end. */
    static String row(JsonNode object, List<String> fields) {
        return fields.stream()
                .map(object::path)
                .map(value -> cell(value.isContainerNode() ? Json.line(value) : value.asText()))
                .collect(Collectors.joining(","));
    }

    /** Spreadsheets run text that starts like a formula. */
    private static String cell(String text) {
        String safe = FORMULA.matcher(text).matches() ? "'" + text : text;
        return safe.matches("[\\w./:@-]*") ? safe : '"' + safe.replace("\"", "\"\"") + '"';
    }
}
