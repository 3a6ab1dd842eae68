package io.weir.policy.transform;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.Codec;
import io.weir.policy.transform.format.CsvCodec;
import io.weir.policy.transform.format.JsonCodec;
import io.weir.policy.transform.format.NdjsonCodec;
import io.weir.policy.transform.format.RecordSplitter;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import io.weir.policy.transform.format.TextBytes;
import java.util.List;
import java.util.Optional;

/**
 * Parses, edits and serializes a body.
 *
 * @param charset of the input, in lower case; empty if unspecified
 * @param edits applied in order
 */
record TreeConversion(Codec from, String charset, List<BodyEdit> edits, Codec to, String contentType)
        implements Conversion {
    @Override
    public int maxOnLoop() {
        return edits.stream().anyMatch(BodyEdit::isExpensive) ? -1 : SMALL;
    }

    @Override
    public Converted convert(byte[] body, int status) throws BodyFault {
        JsonNode tree = from.read(body, charset);
        for (BodyEdit edit : edits) {
            tree = edit.edit(tree, status);
        }
        return new Converted(status, contentType, to.write(tree));
    }

    @Override
    public Optional<Streaming> streaming() {
        boolean toLines = to instanceof NdjsonCodec;
        if (!edits.isEmpty() || !TextBytes.isUtf8(charset) || !toLines && !(to instanceof JsonCodec)) {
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
