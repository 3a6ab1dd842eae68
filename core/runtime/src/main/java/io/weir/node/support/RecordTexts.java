package io.weir.node.support;

import io.weir.protocol.json.DataFormat;

/** Records as JSON, for entries of the log. Field names are part of the format; unknown ones are ignored. */
public final class RecordTexts {

    private RecordTexts() {}

    public static String encode(Record value) {
        return DataFormat.JSON.text(value);
    }

    public static <T> T decode(String text, Class<T> type) {
        return DataFormat.JSON.decode(text, type);
    }
}
