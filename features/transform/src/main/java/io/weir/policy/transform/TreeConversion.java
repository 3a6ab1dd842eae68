package io.weir.policy.transform;

import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.Codec;
import io.weir.policy.transform.format.CsvCodec;
import io.weir.policy.transform.format.JsonCodec;
import io.weir.policy.transform.format.NdjsonCodec;
import io.weir.policy.transform.format.RecordSplitter;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import io.weir.policy.transform.format.XmlCodec;
import io.weir.policy.transform.projection.Projection;
import io.weir.protocol.http.value.Charsets;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Parses, edits and serializes a body.
 *
 * @param charset of the input, in lower case; empty if unspecified
 * @param edits applied in order
 */
record TreeConversion(Codec from, String charset, List<BodyEdit> edits, Codec to, String contentType)
        implements Conversion {
    @Override
    public Converted convert(byte[] body, int status, boolean onLoop) throws BodyFault {
        boolean isJson = from instanceof JsonCodec && Charsets.isUtf8(charset);
        if (isJson && edits.isEmpty() && to instanceof XmlCodec xml) {
            byte[] direct = xml.fromJson(body);
            if (direct != null) {
                return new Converted(status, contentType, direct);
            }
        }
        Projection.Result begun = isJson && !edits.isEmpty() ? edits.getFirst().editText(body, status, onLoop) : null;
        boolean keepsFormat = !edits.isEmpty() && from.getClass() == to.getClass();
        Codec.Editable source = begun == null && keepsFormat
                ? from.readEditable(body, charset)
                : new Codec.Editable(begun == null ? from.read(body, charset) : begun.tree(), to::write);
        JsonNode tree = source.tree();
        boolean changed = begun != null && begun.isChanged();
        for (int i = begun == null ? 0 : 1; i < edits.size(); i++) {
            JsonNode edited = edits.get(i).edit(tree, status, onLoop);
            if (edited != null) {
                tree = edited;
                changed = true;
            }
        }
        // A tree lacks the layout and the comments.
        return keepsFormat && !changed
                ? Converted.UNCHANGED
                : new Converted(status, contentType, source.writer().write(tree));
    }

    @Override
    public Optional<Streaming> streaming() {
        boolean toLines = to instanceof NdjsonCodec;
        if (!edits.isEmpty() || !Charsets.isUtf8(charset) || !toLines && !(to instanceof JsonCodec)) {
            return Optional.empty();
        } else if (from instanceof CsvCodec csv) {
            return Optional.of(new Streaming(RecordSplitter.Form.CSV, csv::items, toLines));
        } else if (toLines && from instanceof JsonCodec json) {
            return Optional.of(new Streaming(RecordSplitter.Form.ARRAY, () -> texts(json), true));
        } else if (from instanceof NdjsonCodec && to instanceof JsonCodec json) {
            return Optional.of(new Streaming(RecordSplitter.Form.LINES, () -> texts(json), false));
        }
        return Optional.empty();
    }

    private static ItemReader texts(JsonCodec json) {
        return text -> List.of(json.read(text, ""));
    }
}
