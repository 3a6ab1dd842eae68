package io.weir.node.log;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Writes and reads a {@link Command} as the library would, but without reflection. That is slow with the flags of a node, and requests
 * with an idempotency key write two commands each. Part of the stored format.
 */
final class CommandCodec {
    private CommandCodec() {}

    static SimpleModule module() {
        return new SimpleModule()
                .addSerializer(Command.class, new Writer())
                .addDeserializer(Command.class, new Reader());
    }

    private static final class Writer extends ValueSerializer<Command> {
        @Override
        public void serialize(Command command, JsonGenerator out, SerializationContext others) {
            out.writeStartObject();
            write("conditions", command.conditions(), out, others);
            write("changes", command.changes(), out, others);
            out.writeName("rows");
            out.writeStartArray(command.rows(), command.rows().size());
            for (Rows rows : command.rows()) {
                out.writeStartObject();
                out.writeStringProperty("table", rows.table());
                out.writeStringProperty("op", rows.op().name());
                out.writeBinaryProperty("packed", rows.packed());
                out.writeNumberProperty("sums", rows.sums());
                out.writeNumberProperty("width", rows.width());
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeEndObject();
        }

        private static void write(String name, List<Change> changes, JsonGenerator out, SerializationContext others) {
            out.writeName(name);
            out.writeStartArray(changes, changes.size());
            for (Change change : changes) {
                others.writeValue(out, change);
            }
            out.writeEndArray();
        }
    }

    /** Skips the fields of later releases. The commands of the first releases have no rows. */
    private static final class Reader extends ValueDeserializer<Command> {
        @Override
        public Command deserialize(JsonParser in, DeserializationContext others) {
            List<Change> conditions = new ArrayList<>();
            List<Change> changes = new ArrayList<>();
            List<Rows> rows = new ArrayList<>();
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                boolean isList = in.nextToken() == JsonToken.START_ARRAY;
                while (isList && in.nextToken() != JsonToken.END_ARRAY) {
                    switch (name) {
                        case "conditions" -> conditions.add(others.readValue(in, Change.class));
                        case "changes" -> changes.add(others.readValue(in, Change.class));
                        case "rows" -> rows.add(rows(in, others));
                        default -> in.skipChildren();
                    }
                }
                in.skipChildren();
            }
            return new Command(conditions, changes, rows);
        }

        private static Rows rows(JsonParser in, DeserializationContext others) {
            String table = "";
            String op = "";
            byte[] packed = Row.NONE;
            int sums = 0;
            int width = 0;
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                in.nextToken();
                switch (name) {
                    case "table" -> table = in.getString();
                    case "op" -> op = in.getString();
                    case "packed" -> packed = in.getBinaryValue();
                    case "sums" -> sums = in.getIntValue();
                    case "width" -> width = in.getIntValue();
                    default -> in.skipChildren();
                }
            }
            try {
                return new Rows(table, Rows.Op.valueOf(op), packed, sums, width);
            } catch (IllegalArgumentException unknown) {
                throw others.weirdStringException(op, Rows.Op.class, "an unknown operation");
            }
        }
    }
}
