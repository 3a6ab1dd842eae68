package io.weir.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.dataformat.csv.CsvFactory;
import tools.jackson.dataformat.csv.CsvReadFeature;
import tools.jackson.dataformat.csv.CsvSchema;

/**
 * A table as spreadsheets save it: with any of their separators, and perhaps with a title above the header.
 *
 * @param text what follows the header
 */
record CsvTable(List<String> header, long headerLine, char separator, Reader text) {
    private static final int MAX_TITLE_LINES = 20;

    /** Without trimming, the quotes of a cell that follows a space would be a part of its value. */
    private static final CsvFactory CSV =
            CsvFactory.builder().enable(CsvReadFeature.TRIM_SPACES).build();

    /** Copied text and joined files have these at the ends of cells, and {@link String#strip} leaves them. */
    private static final String INVISIBLE = "\u00a0\u2007\u200b\u202f\u2060\ufeff";

    /** The header is the first line with a heading that must be there. */
    static Optional<CsvTable> find(BufferedReader text, Predicate<String> isRequired) throws IOException {
        String line = text.readLine();
        for (int number = 1; line != null && number <= MAX_TITLE_LINES; number++, line = text.readLine()) {
            for (char separator : ",;\t|".toCharArray()) {
                List<String> cells = cells(line, separator);
                if (cells.stream().anyMatch(isRequired)) {
                    return Optional.of(new CsvTable(cells, number, separator, text));
                }
            }
        }
        return Optional.empty();
    }

    /** None if it is no CSV, which a title need not be. */
    private static List<String> cells(String line, char separator) throws IOException {
        List<String> cells = new ArrayList<>();
        try {
            new CsvTable(List.of(), 0, separator, new StringReader(line)).forEachRow((row, _) -> cells.addAll(row));
        } catch (CliException _) {
            return List.of();
        }
        return cells;
    }

    /** Passes the cells of each row that is not empty, with its first line. */
    void forEachRow(ObjLongConsumer<List<String>> action) throws IOException {
        long line = headerLine + 1;
        ObjectReadContext context = new ObjectReadContext.Base() {
            @Override
            public CsvSchema getSchema() {
                return CsvSchema.emptySchema().withColumnSeparator(separator);
            }
        };
        try (JsonParser parser = CSV.createParser(context, text)) {
            while (parser.nextToken() != null) {
                List<String> cells = new ArrayList<>();
                long breaks = 0;
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(trim(parser.getString()));
                    breaks += (parser.getString() + ".").lines().count() - 1;
                }
                if (!cells.stream().allMatch(String::isEmpty)) {
                    action.accept(cells, line);
                }
                line += 1 + breaks;
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException _) {
            throw new CliException("line " + line + " is not valid CSV: a quote is missing or in the wrong place");
        }
    }

    static String trim(String cell) {
        int start = 0;
        int end = cell.length();
        while (start < end && isBlank(cell.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(cell.charAt(end - 1))) {
            end--;
        }
        return cell.substring(start, end).replace('\u00a0', ' ');
    }

    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || INVISIBLE.indexOf(c) >= 0;
    }
}
