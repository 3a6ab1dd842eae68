package io.weir.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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

    static final String NOT_TEXT = "The line has bytes that are not valid in the encoding of the file."
            + " Save the file as UTF-8, or name its encoding with --encoding.";

    private static final String METADATA = "metadata.";
    private static final List<String> SHORTCUTS = List.of("api-key", "sha256");
    private static final List<String> KNOWN =
            Stream.concat(SHORTCUTS.stream(), FIELDS.stream()).toList();
    private static final Set<String> TEXTS = Set.of("name", "external-id", "plan");
    private static final Set<String> YES =
            Set.of("true", "t", "yes", "y", "1", "x", "wahr", "vrai", "verdadero", "vero", "waar");
    private static final Set<String> NO = Set.of("false", "f", "no", "n", "0", "falsch", "faux", "falso", "onwaar");

    /** Some spreadsheets split cells at semicolons, whatever the quotes say. Text that has apostrophes there gets one more. */
    private static final String BEFORE_FORMULA = "(?:^(?='*[\t\r])|(?<![^;\t\r\n])(?='*[ \"]*[-=+@]))";

    private static final Pattern FORMULA = Pattern.compile(BEFORE_FORMULA);
    private static final Pattern ESCAPE = Pattern.compile(BEFORE_FORMULA + "'");
    private static final Pattern ROUNDED = Pattern.compile("\\d([.,]\\d+)?E\\+\\d+");

    private static final Pattern DECIMAL = Pattern.compile("\\d+[.,]0{1,2}");

    /** Exporters write this formula so that a spreadsheet keeps the leading zeros. */
    private static final Pattern TEXT_FORMULA = Pattern.compile("=\"([^\"]*)\"");

    private static final int MIN_KEY_LENGTH = 16;
    private static final Pattern SEVERAL_KEYS =
            Pattern.compile(".{" + MIN_KEY_LENGTH + ",}[,;](.{" + MIN_KEY_LENGTH + ",})?");
    private static final Pattern DECORATED_KEY =
            Pattern.compile("^=?([\"'`]).*\\1$|[\\p{Pi}\\p{Pf}\\p{Cf}\\p{Cc}\\p{Z}]");
    private static final Pattern HASH = Pattern.compile("\\p{XDigit}{64}");
    private static final List<String> UNIQUE =
            List.of("name", "external-id", "basic", "jwt", "certificates", "signature-keys");

    /** A comment, a rule, or an error of a spreadsheet such as {@code #N/A}, but no customer number. */
    private static final Pattern NO_NAME = Pattern.compile("(?s)#(?!\\d+$).*|\\p{Punct}{3,}");

    /** How databases export a missing value. Other placeholders, such as {@code none}, can be real plans. */
    private static final Set<String> NULLS = Set.of("NULL", "\\N");

    private static final Pattern TOTAL = Pattern.compile(
            "(?iu)((grand |sub-?)?totals?|sum|count|summe|gesamt(summe|ergebnis)?|ergebnis|somme|total (général|general)|suma|soma|totale|totaal)([ :(][ :(\\d]*(rows?|consumers|customers)?\\)?)?");
    private static final Pattern SUM = Pattern.compile("[-\\d\\s.,'%\\p{Sc}]*");

    /** In place of the name of a column that is not imported. */
    private static final String SKIPPED = "(skipped)";

    private final Options options;
    private final Sink sink;
    private final List<String> headings;
    private final List<String> columns;
    private final Set<String> warned = new HashSet<>();
    private final Set<String> names = new HashSet<>();

    record Options(boolean allowsShortKeys, List<String> skippedColumns) {}

    interface Sink {
        /** Gets a consumer as JSON. With a cause, the row is rejected, and the JSON has only the unique values that it may mean. */
        void accept(long line, String json, String cause);

        default void warn(String warning) {}
    }

    private ConsumerCsv(List<String> header, Options options, Sink sink) {
        this.options = options;
        this.sink = sink;
        headings = header.stream().map(ConsumerCsv::column).toList();
        List<String> skipped =
                options.skippedColumns.stream().map(ConsumerCsv::column).toList();
        List<String> ignored = headings.stream()
                .filter(column -> !column.isEmpty() && !isKnown(column) && !skipped.contains(column))
                .distinct()
                .toList();
        for (String column : ignored) {
            Optional<String> meant = UnknownColumns.meant(column, KNOWN, headings);
            if (meant.isPresent()) {
                throw new CliException("the column '" + column + "' is unknown, but may have what belongs in '"
                        + meant.get() + "'. Use that column, or leave this one out with --skip-column");
            }
        }
        columns = headings.stream()
                .map(column -> ignored.contains(column) || skipped.contains(column) && !column.equals("name")
                        ? SKIPPED
                        : column)
                .toList();
        for (String column : columns) {
            if (isImported(column) && columns.indexOf(column) != columns.lastIndexOf(column)) {
                throw new CliException("the column '" + column + "' is there twice; expected each column once");
            }
        }
        if (!ignored.isEmpty()) {
            sink.warn(UnknownColumns.warning(ignored));
        }
    }

    private static boolean isKnown(String column) {
        return KNOWN.contains(column) || column.startsWith(METADATA);
    }

    private static String column(String heading) {
        String text = CsvTable.trim(heading.replace("\"", ""));
        String lower = text.toLowerCase(Locale.ROOT);
        return lower.startsWith(METADATA)
                ? METADATA + text.substring(METADATA.length())
                : lower.replaceAll("[ _]+", "-");
    }

    /** Throws if the header or a quote is wrong. */
    static void check(BufferedReader text, Options options) throws IOException {
        read(text, options, (_, _, _) -> {}, false);
    }

    static void read(BufferedReader text, Options options, Sink sink) throws IOException {
        read(text, options, sink, true);
    }

    private static void read(BufferedReader text, Options options, Sink sink, boolean converts) throws IOException {
        CsvTable table = CsvTable.find(text, heading -> column(heading).equals("name"))
                .orElseThrow(
                        () -> new CliException(
                                "expected one JSON object on each line, or CSV whose header is one line with the column 'name'"));
        if (table.header().stream().anyMatch(heading -> heading.indexOf(UNDECODABLE) >= 0)) {
            throw new CliException("line " + table.headerLine() + ": " + NOT_TEXT);
        }
        ConsumerCsv csv = new ConsumerCsv(table.header(), options, sink);
        table.forEachRow((cells, line) -> {
            if (csv.repeatsHeader(cells, line)) {
                sink.accept(line, "{}", "The row repeats the header. Delete it.");
            } else if (converts) {
                csv.convert(cells, line);
            }
        });
    }

    /** Whether it is the header again, of another page or file. Under a different one, the cells would be misread. */
    private boolean repeatsHeader(List<String> row, long line) {
        // A title of one word does not show the separator.
        List<String> cells = headings.size() == 1
                ? Stream.of(String.join(",", row).split("[,;\t|]"))
                        .map(CsvTable::trim)
                        .toList()
                : row;
        // After the byte-order mark of a second file, the parser takes quotes for text.
        if (cells.stream().noneMatch(cell -> cell.equalsIgnoreCase("name") || cell.equalsIgnoreCase("\"name\""))) {
            return false;
        }
        List<String> others = cells.stream().map(ConsumerCsv::column).toList();
        if (!others.equals(headings) && others.stream().anyMatch(other -> isKnown(other) && !other.equals("name"))) {
            throw new CliException(
                    "line " + line + " looks like a second header, with other columns; expected one table");
        }
        return others.equals(headings);
    }

    private void convert(List<String> cells, long line) {
        ObjectNode consumer = Json.object();
        String cause = whyNoConsumer(cells);
        for (int i = 0; i < cells.size(); i++) {
            try {
                read(consumer, i < columns.size() ? columns.get(i) : "", cells.get(i), line);
            } catch (CliException e) {
                cause = cause.isEmpty() ? String.valueOf(e.getMessage()) : cause;
            }
        }
        // The later row would replace the earlier one, with its key.
        if (cause.isEmpty()
                && consumer.has("name")
                && !names.add(Normalizer.normalize(consumer.path("name").asString(""), Normalizer.Form.NFC))) {
            cause = "An earlier row has the same name. Put several keys into one cell.";
        }
        if (!cause.isEmpty()) {
            sink.accept(line, uniqueValues(consumer, cells), cause);
            return;
        }
        List<String> stated = columns.subList(0, Math.min(columns.size(), cells.size()));
        stated.forEach(column -> removeIfEmpty(consumer, column));
        if (columns.stream().skip(stated.size()).anyMatch(ConsumerCsv::isImported)) {
            warnOnce(
                    "short",
                    line,
                    "has fewer cells than the header, so its other fields stay. An empty cell removes a field");
        }
        sink.accept(line, Json.line(consumer), "");
    }

    private static boolean isImported(String column) {
        return !column.isEmpty() && !column.equals(SKIPPED);
    }

    private void warnOnce(String kind, long line, String text) {
        if (warned.add(kind)) {
            sink.warn("line " + line + " " + text + ". Later lines of this kind are not named");
        }
    }

    /** Empty for an ordinary row. People put sums and notes below a table. */
    private String whyNoConsumer(List<String> cells) {
        if (isTotal(cells)) {
            return "The row looks like a total, and not like a consumer. Delete it, or import this consumer as JSON.";
        }
        int name = columns.indexOf("name");
        if (name < cells.size() && NO_NAME.matcher(cells.get(name)).matches()) {
            return "The name looks like a comment, a rule or an error of the spreadsheet."
                    + " Delete the row, or import this consumer as JSON.";
        }
        long headed = columns.stream().filter(column -> !column.isEmpty()).count();
        if (cells.size() == 1 && headed > 1) {
            return "The row has only one cell, like a note. Delete it, or add the separators of its empty cells.";
        }
        // Spreadsheets add the separators of the empty cells.
        List<String> filled = cells.stream().filter(cell -> !cell.isEmpty()).toList();
        return headed > 2 && filled.size() == 1 && filled.getFirst().contains(" ")
                ? "The row has only a text with spaces, like a note. Delete it, or import this consumer as JSON."
                : "";
    }

    /** The label may be in any column. Those that are not imported can have sums with any unit. */
    private boolean isTotal(List<String> cells) {
        return IntStream.range(0, Math.min(cells.size(), columns.size()))
                        .filter(i -> isImported(columns.get(i)))
                        .mapToObj(cells::get)
                        .allMatch(cell -> SUM.matcher(cell).matches()
                                || TOTAL.matcher(cell).matches())
                && cells.stream().anyMatch(TOTAL.asMatchPredicate());
    }

    /** What another row must not remove while this one is rejected. The cells may be in the wrong columns, so each word can be a key. */
    private static String uniqueValues(ObjectNode consumer, List<String> cells) {
        ArrayNode hashes = consumer.retain(UNIQUE).putArray("api-keys");
        for (String cell : cells) {
            Stream.concat(words(unescaped(cell), "\\s+"), words(cell, "[\\s,;|\"]+"))
                    .distinct()
                    .flatMap(word -> Stream.concat(
                            Stream.of(CredentialCommands.sha256(word)),
                            Stream.of(word).filter(HASH.asMatchPredicate())))
                    .forEach(hashes::add);
        }
        return Json.line(consumer);
    }

    private void read(ObjectNode consumer, String column, String cell, long line) {
        String text = unescaped(cell);
        if (text.isEmpty() || column.equals(SKIPPED)) {
            return;
        }
        if (cell.indexOf(UNDECODABLE) >= 0) {
            throw new CliException(NOT_TEXT);
        }
        set(consumer, column, text);
        if (column.equals("api-key")) {
            words(text, "\\s+").forEach(key -> checkKey(key, line));
        } else if (isPlaceholder(column, text)) {
            throw new CliException(
                    "The " + column + " \"" + text + "\" is a placeholder. Leave the cell empty if there is none.");
        }
    }

    private static boolean isPlaceholder(String column, String text) {
        return switch (column) {
            case "external-id", "certificates" -> !text.equals("[]") && Placeholders.meansNothing(text);
            case "name", "plan", "groups" -> NULLS.contains(text);
            default -> false;
        };
    }

    /** The messages do not quote the key, which may be in use. */
    private void checkKey(String key, long line) {
        boolean placeholder = Placeholders.standsForKey(key);
        if (SEVERAL_KEYS.matcher(key).matches()) {
            throw new CliException("The api-key has a comma or a semicolon. Separate keys by spaces."
                    + " For a key with such a character, put its hash into the column sha256.");
        } else if (!placeholder && DECORATED_KEY.matcher(key).find()) {
            throw new CliException("The api-key has quotes around it, or an invisible character. Remove them."
                    + " If they belong to the key, put its hash into the column sha256.");
        } else if (!options.allowsShortKeys && (placeholder || key.length() < MIN_KEY_LENGTH)) {
            throw new CliException("The api-key "
                    + (placeholder
                            ? "looks like a placeholder"
                            : "has a word of less than " + MIN_KEY_LENGTH + " characters")
                    + ", which anyone could guess. Write the key, or leave the cell empty for no key."
                    + " If it is a real key, add --allow-short-keys.");
        } else if (placeholder) {
            warnOnce("placeholder", line, "has an api-key that looks like a placeholder, and it is a valid key now");
        } else if (key.startsWith("'")) {
            warnOnce("apostrophe", line, "has an api-key that begins with an apostrophe, which is a part of the key");
        }
    }

    private static void removeIfEmpty(ObjectNode consumer, String column) {
        if (column.startsWith(METADATA)) {
            if (!consumer.path("metadata").isNull()) {
                consumer.withObjectProperty("metadata")
                        .putIfAbsent(column.substring(METADATA.length()), consumer.nullNode());
            }
        } else if (isImported(column)) {
            consumer.putIfAbsent(SHORTCUTS.contains(column) ? "api-keys" : column, consumer.nullNode());
        }
    }

    private static String unescaped(String cell) {
        Matcher formula = TEXT_FORMULA.matcher(cell);
        if (formula.matches()) {
            return formula.group(1);
        }
        return cell.indexOf('\'') < 0 ? cell : ESCAPE.matcher(cell).replaceAll("");
    }

    private static void set(ObjectNode consumer, String column, String cell) {
        if (column.isEmpty()) {
            throw new CliException("The row has a value in a column without a heading.");
        }
        if (column.equals("external-id") && DECIMAL.matcher(cell).matches()) {
            throw new CliException(
                    "The external-id \"" + cell + "\" was saved as a decimal number. Format the column as text.");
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
            return Json.parseStrictly(cell);
        } catch (IOException _) {
            throw new CliException(
                    "The " + column + " is not valid JSON (expected one value, without repeated names).");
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
                .map(value -> cell(value.isContainer() ? Json.line(value) : value.asString("")))
                .collect(Collectors.joining(","));
    }

    /** Spreadsheets run text that starts like a formula. */
    private static String cell(String text) {
        String safe = FORMULA.matcher(text).replaceAll("'");
        return safe.matches("[\\w./:@-]*") ? safe : '"' + safe.replace("\"", "\"\"") + '"';
    }
}
