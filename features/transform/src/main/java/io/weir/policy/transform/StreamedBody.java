package io.weir.policy.transform;

import io.weir.policy.api.BodyTranslation;
import io.weir.policy.api.BodyTranslation.Deferred;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.JsonCodec;
import io.weir.policy.transform.format.RecordSplitter;
import io.weir.policy.transform.format.RecordSplitter.ItemReader;
import io.weir.protocol.http.Problem;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import tools.jackson.databind.JsonNode;

/**
 * Streams JSON lines, a JSON array or CSV into an array or lines. Buffers only the incomplete item.
 *
 * @param <T> the output sink
 */
final class StreamedBody<T extends BodyTranslation.Body> {
    private static final byte[] END = {']'};
    private static final byte[] EMPTY = {'[', ']'};

    private final RecordSplitter records;
    private final boolean toLines;
    private final ItemReader reader;
    private final BoundedWork workers;
    private final Side<T> side;
    private boolean begun;
    private boolean anyItem;

    /** The behaviour that differs between requests and responses. */
    interface Side<T> {
        /** Called before the first output. */
        void begin(T to);

        /** Maps a fault to a problem. */
        Problem problem(BodyFault fault);

        /** Aborts the body. {@code begun} is true if output has started. */
        void refuse(Problem problem, boolean begun, T to);
    }

    /** @param maxBytes the size limit of an item */
    StreamedBody(Conversion.Streaming how, int maxBytes, BoundedWork workers, Side<T> side) {
        this.toLines = how.toLines();
        this.records = new RecordSplitter(how.pieces(), maxBytes);
        this.reader = how.reader().get();
        this.workers = workers;
        this.side = side;
    }

    void add(byte[] data) {
        records.add(data);
    }

    /** Converts up to a few kilobytes of complete items. Returns true if more may remain. */
    boolean convertNext(T to) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(1024);
        try {
            while (out.size() < Conversion.SMALL) {
                byte[] text = records.next();
                if (text == null) {
                    emit(out, to);
                    return false;
                }
                if (text.length > Conversion.SMALL) {
                    emit(out, to);
                    large(text, to, false);
                    return true;
                }
                item(text, out);
            }
            emit(out, to);
            return true;
        } catch (BodyFault e) {
            refuse(side.problem(e), to);
            return false;
        }
    }

    /** Signals the end of the input. */
    void end(T to) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(1024);
        try {
            byte[] text = records.last();
            if (text != null && text.length > Conversion.SMALL) {
                large(text, to, true);
                return;
            }
            if (text != null) {
                item(text, out);
            }
            reader.end();
            finish(out, to);
        } catch (BodyFault e) {
            refuse(side.problem(e), to);
        }
    }

    private void item(byte[] text, ByteArrayOutputStream out) throws BodyFault {
        for (JsonNode item : reader.read(text)) {
            put(JsonCodec.text(item), out);
        }
    }

    private void put(byte[] item, ByteArrayOutputStream out) {
        if (!toLines) {
            out.write(anyItem ? ',' : '[');
        }
        out.writeBytes(item);
        if (toLines) {
            out.write('\n');
        }
        anyItem = true;
    }

    private void emit(ByteArrayOutputStream out, T to) {
        if (out.size() == 0) {
            return;
        }
        if (!begun) {
            begun = true;
            side.begin(to);
        }
        to.body(out.toByteArray());
    }

    private void finish(ByteArrayOutputStream out, T to) {
        if (!toLines) {
            out.writeBytes(anyItem ? END : EMPTY);
        }
        emit(out, to);
        if (!begun) {
            side.begin(to);
        }
        to.end();
    }

    private void large(byte[] text, T to, boolean last) {
        Executor later = to.suspend();
        if (!workers.trySubmit(() -> converted(text, last), later, deferred -> deferred.send(to))) {
            later.execute(() -> refuse(TransformProblems.OVERLOADED, to));
        }
    }

    private Deferred<T> converted(byte[] text, boolean last) {
        try {
            List<byte[]> items = new ArrayList<>(1);
            for (JsonNode item : reader.read(text)) {
                items.add(JsonCodec.text(item));
            }
            if (last) {
                reader.end();
            }
            return to -> {
                ByteArrayOutputStream out = new ByteArrayOutputStream(text.length);
                items.forEach(item -> put(item, out));
                if (last) {
                    finish(out, to);
                } else {
                    emit(out, to);
                }
            };
        } catch (BodyFault e) {
            return to -> refuse(side.problem(e), to);
        }
    }

    private void refuse(Problem problem, T to) {
        side.refuse(problem, begun, to);
    }
}
