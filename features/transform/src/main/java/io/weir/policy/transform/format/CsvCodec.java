package io.weir.policy.transform.format;

import io.weir.policy.transform.Transform;
import io.weir.policy.transform.Transform.Types;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import io.weir.policy.transform.format.TextBytes.XmlCharsets;
import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** CSV (RFC 4180). The header row names the members, and each further row is an object. */
public final class CsvCodec implements Codec {
    /** Excel writes it on Western systems, and uploads do not declare it. */
    private static final String EXCEL_CHARSET = "windows-1252";

    private static final String CRLF = "\r\n";

    private final Transform.Csv form;

    public CsvCodec(Transform.Csv form) {
        this.form = form;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return read(new CsvItems(form, null), body, charset);
    }

    @Override
    public Editable readEditable(byte[] body, String charset) throws BodyFault {
        Spellings spellings = new Spellings();
        CsvItems items = new CsvItems(form, spellings);
        JsonNode all = read(items, body, charset);
        String mark = XmlCharsets.hasByteOrderMark(body) ? "\ufeff" : "";
        String declaration = items.declared ? CsvItems.SEPARATOR + items.delimiter + items.lineEnd : "";
        Transform.Csv own = new Transform.Csv(items.delimiter, form.types(), form.keepsFormulas());
        return new Editable(all, new CsvWriter(own, mark + declaration, items.lineEnd, spellings)::write);
    }

    private static JsonNode read(CsvItems items, byte[] body, String charset) throws BodyFault {
        JsonNode all = JsonNodeFactory.instance.arrayNode().addAll(items.objects(decode(body, charset)));
        items.end();
        return all;
    }

    private static String decode(byte[] body, String charset) throws BodyFault {
        return XmlCharsets.decode(body, charset.isEmpty() && !Utf8.isValid(body) ? EXCEL_CHARSET : charset);
    }

    /** For a body that is read record by record. */
    public ItemReader items() {
        return new CsvItems(form, null);
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return new CsvWriter(form, "", CRLF, new Spellings()).write(tree);
    }

    private static String quote(String text) {
        return '"' + text.replace("\"", "\"\"") + '"';
    }

    /** Writes a list of objects as CSV (RFC 4180), with columns in order of first appearance. Single use. */
    private static final class CsvWriter {
        private static final int MAX_COLUMNS = 1_000;
        /** Objects with few common names would expand into a huge, mostly empty table. */
        private static final long MAX_FIELDS = 8L << 20;

        /** The start of a text that spreadsheets evaluate. A signed number is harmless. */
        private static final Pattern FORMULA =
                Pattern.compile("(?![+-]\\d++(?:[.,]\\d++)?\\z)(?:[\\t\\r]|\\s*+[=+@-])");

        private final boolean keepsFormulas;
        private final char delimiter;
        private final StringBuilder out = new StringBuilder(512);

        private final String lineEnd;
        private final Spellings spellings;

        /** @param preamble goes before the header row */
        CsvWriter(Transform.Csv form, String preamble, String lineEnd, Spellings spellings) {
            out.append(preamble);
            this.lineEnd = lineEnd;
            this.spellings = spellings;
            this.delimiter = form.delimiter();
            this.keepsFormulas = form.keepsFormulas();
        }

        byte[] write(JsonNode tree) throws BodyFault {
            List<ObjectNode> records = records(tree);
            Set<String> names = new LinkedHashSet<>();
            records.forEach(record -> record.propertyNames().forEach(names::add));
            if (names.size() > MAX_COLUMNS || (long) names.size() * records.size() > MAX_FIELDS) {
                throw BodyFault.unconvertible("The body has too many columns for CSV");
            }
            if (names.isEmpty()) {
                return new byte[0];
            }
            String between = "";
            for (String name : names) {
                out.append(between);
                String spelling = spellings.of(name);
                if (spelling == null) {
                    text(name);
                } else {
                    out.append(spelling);
                }
                between = String.valueOf(delimiter);
            }
            out.append(lineEnd);
            for (ObjectNode record : records) {
                between = "";
                int start = out.length();
                for (String name : names) {
                    out.append(between);
                    value(record.get(name), name);
                    between = String.valueOf(delimiter);
                }
                boolean isBlank = out.length() == start
                        && record.hasNonNull(names.iterator().next());
                out.append(isBlank ? "\"\"" : "").append(lineEnd); // readers skip a blank line
            }
            return out.toString().getBytes(StandardCharsets.UTF_8);
        }

        private static List<ObjectNode> records(JsonNode tree) throws BodyFault {
            List<ObjectNode> records = new ArrayList<>();
            for (JsonNode item : tree instanceof ArrayNode list ? list : List.of(tree)) {
                if (!(item instanceof ObjectNode record)) {
                    throw BodyFault.unconvertible("CSV requires a list of objects");
                }
                records.add(record);
            }
            return records;
        }

        /** Missing and null values are empty fields; an empty string is quoted. */
        private void value(@Nullable JsonNode value, String name) throws BodyFault {
            if (value == null || value.isNull()) {
                return;
            }
            if (value.isContainer()) {
                String shown = name.length() <= 40 ? name : name.substring(0, 40) + "...";
                throw BodyFault.unconvertible("\"" + shown + "\" is a list or an object, which CSV cannot represent");
            }
            String spelling = spellings.of(name, value);
            if (spelling != null) {
                out.append(spelling);
            } else if (value.isString()) {
                text(value.stringValue());
            } else {
                out.append(value.isNumber() ? PlainNumber.text(value) : value.asString(""));
            }
        }

        private void text(String given) {
            String text = !keepsFormulas && FORMULA.matcher(given).lookingAt() ? "'" + given : given;
            boolean plain = !text.isEmpty() && !Character.isWhitespace(text.charAt(0));
            for (int i = 0; plain && i < text.length(); i++) {
                char c = text.charAt(i);
                plain = c != delimiter && c != '"' && c != '\r' && c != '\n';
            }
            out.append(plain ? text : quote(text));
        }
    }

    /** Converts CSV rows to objects, named by the header row. One per body. */
    private static final class CsvItems implements ItemReader {
        private static final int MAX_COLUMNS = 1_000;
        private static final String SEPARATOR = "sep=";

        /** The cost of an object, counted in values. */
        private static final int RECORD_COST = 4;

        /** Every row repeats all names, so a long name and many short rows could exhaust memory. */
        private static final long MAX_NAMED = 8L << 20;

        /** When streaming, names may additionally take this multiple of the input size. */
        private static final int MAX_NAME_EXPANSION = 64;

        private final Transform.Csv form;
        private char delimiter;
        private List<String> names = List.of();
        /** Includes trailing unnamed columns, which spreadsheets write for cleared ones. */
        private int columns;

        private long namesLength;
        private long named;
        private long maxNamed = MAX_NAMED;
        private int line = 1;
        /** Only the first piece can have a byte order mark or declare the delimiter. */
        private boolean begun;

        private boolean declared;
        private String lineEnd = CRLF;
        /** Null unless the body stays CSV. */
        private final @Nullable Spellings spellings;

        CsvItems(Transform.Csv form, @Nullable Spellings spellings) {
            this.spellings = spellings;
            this.form = form;
            this.delimiter = form.delimiter();
        }

        @Override
        public List<JsonNode> read(byte[] piece) throws BodyFault {
            maxNamed += (long) MAX_NAME_EXPANSION * piece.length;
            return objects(
                    !begun
                            ? decode(piece, "")
                            : Utf8.isValid(piece)
                                    ? new String(piece, StandardCharsets.UTF_8)
                                    : XmlCharsets.decode(piece, EXCEL_CHARSET));
        }

        /** @param all whole records */
        List<JsonNode> objects(String all) throws BodyFault {
            String text = begun ? all : withoutDelimiter(all);
            begun = true;
            CsvRecords records = new CsvRecords(text, delimiter, MAX_COLUMNS, line);
            List<JsonNode> objects = new ArrayList<>();
            List<String> values = new ArrayList<>();
            while (records.next(values)) {
                if (names.isEmpty()) {
                    name(values, records);
                    lineEnd = records.endedWithLineFeedAlone() ? "\n" : CRLF;
                    continue;
                }
                if (values.size() != names.size() && !isPadded(values)) {
                    throw BodyFault.malformed(
                            "Line " + records.line() + " has " + values.size() + " fields, not " + names.size());
                }
                if ((objects.size() + 1L) * (names.size() + RECORD_COST) > TreeBuilder.MAX_VALUES) {
                    throw TreeBuilder.tooMany();
                }
                named += namesLength;
                if (named > maxNamed) {
                    throw BodyFault.malformed(
                            "The column names have more than " + maxNamed + " characters over all records");
                }
                objects.add(object(values, records));
            }
            line = records.line();
            return objects;
        }

        /** Handles the {@code sep=;} first line that spreadsheets use. */
        private String withoutDelimiter(String text) {
            int end = SEPARATOR.length() + 1;
            declared = text.startsWith(SEPARATOR)
                    && text.length() >= end
                    && "\r\n\"".indexOf(text.charAt(end - 1)) < 0
                    && (text.length() == end || text.charAt(end) == '\r' || text.charAt(end) == '\n');
            if (declared) {
                delimiter = text.charAt(SEPARATOR.length());
            }
            return declared ? text.substring(end) : text;
        }

        /** Whether all unnamed columns are empty. */
        private boolean isPadded(List<String> values) {
            return values.size() == columns
                    && values.subList(names.size(), columns).stream().allMatch(String::isEmpty);
        }

        private void name(List<String> fields, CsvRecords records) throws BodyFault {
            columns = fields.size();
            while (fields.size() > 1 && fields.getLast().isEmpty()) {
                fields.removeLast();
            }
            if (fields.stream().distinct().count() != fields.size() || fields.contains("")) {
                throw BodyFault.malformed("The header row has a duplicate or empty name");
            }
            for (int i = 0; spellings != null && i < fields.size(); i++) {
                fields.set(i, spellings.add(fields.get(i), records.spelling(i, fields.get(i))));
            }
            names = List.copyOf(fields);
            namesLength = names.stream().mapToLong(String::length).sum();
        }

        private ObjectNode object(List<String> values, CsvRecords records) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            for (int i = 0; i < names.size(); i++) {
                String text = values.get(i);
                String name = names.get(i);
                JsonNode value = form.types() == Types.INFERRED ? TypeInference.value(text) : StringNode.valueOf(text);
                object.set(name, spellings == null ? value : spellings.add(name, value, records.spelling(i, text)));
            }
            return object;
        }

        @Override
        public void end() throws BodyFault {
            if (names.isEmpty()) {
                throw BodyFault.malformed("The body has no header row");
            }
        }

        /** Iterates over the records of a CSV text. Single use. */
        private static final class CsvRecords {
            private final String text;
            private final char delimiter;
            private final int maxFields;
            private final BitSet inQuotes = new BitSet();
            private int at;
            private int line;
            private int begun;

            /** @param line the 1-based line number of the text's start */
            CsvRecords(String text, char delimiter, int maxFields, int line) {
                this.text = text;
                this.delimiter = delimiter;
                this.maxFields = maxFields;
                this.line = line;
                this.begun = line;
            }

            /** The line of the last record, or of the end once the text is exhausted. */
            int line() {
                return begun;
            }

            /** Returns false at the end. Skips empty lines. */
            boolean next(List<String> fields) throws BodyFault {
                fields.clear();
                while (at < text.length() && isEnd(text.charAt(at))) {
                    endLine();
                }
                begun = line;
                if (at >= text.length()) {
                    return false;
                }
                boolean more = true;
                while (more) {
                    boolean isQuoted = at < text.length() && text.charAt(at) == '"';
                    inQuotes.set(fields.size(), isQuoted);
                    fields.add(isQuoted ? quoted() : plain());
                    if (fields.size() > maxFields) {
                        throw BodyFault.malformed("A record has more than " + maxFields + " fields");
                    }
                    more = at < text.length() && text.charAt(at) == delimiter;
                    if (more) {
                        at++;
                    } else if (at < text.length()) {
                        endLine();
                    }
                }
                return true;
            }

            /** How a field of the last record was written. */
            String spelling(int index, String field) {
                return inQuotes.get(index) ? quote(field) : field;
            }

            boolean endedWithLineFeedAlone() {
                return text.startsWith("\n", at - 1) && !text.startsWith(CRLF, at - 2);
            }

            private static boolean isEnd(char c) {
                return c == '\r' || c == '\n';
            }

            private void endLine() {
                at += text.startsWith("\r\n", at) ? 2 : 1;
                line++;
            }

            private String plain() throws BodyFault {
                int start = at;
                while (at < text.length() && text.charAt(at) != delimiter && !isEnd(text.charAt(at))) {
                    if (text.charAt(at) == '"') {
                        throw BodyFault.malformed("Line " + line + " has a quote within a field that is not quoted");
                    }
                    at++;
                }
                return text.substring(start, at);
            }

            private String quoted() throws BodyFault {
                StringBuilder field = new StringBuilder();
                at++;
                while (at < text.length()) {
                    char c = text.charAt(at++);
                    if (c != '"') {
                        field.append(c);
                        line += c == '\n' ? 1 : 0;
                    } else if (at < text.length() && text.charAt(at) == '"') {
                        field.append('"');
                        at++;
                    } else if (at >= text.length() || text.charAt(at) == delimiter || isEnd(text.charAt(at))) {
                        return field.toString();
                    } else {
                        throw BodyFault.malformed("Line " + line + " has something after a closing quote");
                    }
                }
                throw BodyFault.malformed("A quote is not closed");
            }
        }
    }
}
