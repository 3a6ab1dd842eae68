package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.policy.transform.Transform;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** CSV (RFC 4180). The header row names the members, and each further row is an object. */
public final class CsvCodec implements Codec {
    private final Transform.Csv form;

    public CsvCodec(Transform.Csv form) {
        this.form = form;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        CsvItems items = new CsvItems(form);
        JsonNode all = JsonNodeFactory.instance.arrayNode().addAll(items.objects(XmlText.decode(body, charset)));
        items.end();
        return all;
    }

    /** For a body that is read record by record. */
    public ItemReader items() {
        return new CsvItems(form);
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return new CsvWriter(form.delimiter()).write(tree);
    }

    /** Writes a list of objects as CSV (RFC 4180), with columns in order of first appearance. Single use. */
    private static final class CsvWriter {
        private static final int MAX_COLUMNS = 1_000;
        /** Objects with few common names would expand into a huge, mostly empty table. */
        private static final long MAX_FIELDS = 8L << 20;

        private final char delimiter;
        private final StringBuilder out = new StringBuilder(512);

        CsvWriter(char delimiter) {
            this.delimiter = delimiter;
        }

        byte[] write(JsonNode tree) throws BodyFault {
            List<ObjectNode> records = records(tree);
            Set<String> names = new LinkedHashSet<>();
            records.forEach(record -> record.fieldNames().forEachRemaining(names::add));
            if (names.size() > MAX_COLUMNS || (long) names.size() * records.size() > MAX_FIELDS) {
                throw BodyFault.unconvertible("The body has too many columns for CSV");
            }
            if (names.isEmpty()) {
                return new byte[0];
            }
            String between = "";
            for (String name : names) {
                out.append(between);
                text(name);
                between = String.valueOf(delimiter);
            }
            out.append("\r\n");
            for (ObjectNode record : records) {
                between = "";
                for (String name : names) {
                    out.append(between);
                    value(record.get(name), name);
                    between = String.valueOf(delimiter);
                }
                out.append("\r\n");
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
            if (value.isContainerNode()) {
                String shown = name.length() <= 40 ? name : name.substring(0, 40) + "...";
                throw BodyFault.unconvertible("\"" + shown + "\" is a list or an object, which CSV cannot represent");
            }
            if (value.isTextual()) {
                text(value.textValue());
            } else {
                out.append(value.isNumber() ? PlainNumber.text(value) : value.asText());
            }
        }

        private void text(String text) {
            boolean plain = !text.isEmpty() && !Character.isWhitespace(text.charAt(0));
            for (int i = 0; plain && i < text.length(); i++) {
                char c = text.charAt(i);
                plain = c != delimiter && c != '"' && c != '\r' && c != '\n';
            }
            if (plain) {
                out.append(text);
            } else {
                out.append('"').append(text.replace("\"", "\"\"")).append('"');
            }
        }
    }
}
