package io.weir.node.log;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Changes that take effect together or not at all.
 *
 * @param conditions the texts that entries must have before; empty for one that must not exist
 * @param rows its conditions and changes in tables
 */
public record Command(
        List<Change> conditions,
        List<Change> changes,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<Rows> rows) {
    public Command(List<Change> conditions, List<Change> changes) {
        this(conditions, changes, List.of());
    }

    public static Command of(Rows... rows) {
        return new Command(List.of(), List.of(), List.of(rows));
    }

    public static Command of(List<Change> changes) {
        return new Command(List.of(), changes);
    }

    /** @param texts by id; an empty text removes its entry */
    public static Command of(String set, Map<String, String> texts) {
        return of(texts.entrySet().stream()
                .map(text -> Change.put(set, text.getKey(), text.getValue()))
                .toList());
    }

    /** The number of its rows with {@link Rows.Op#CLAIM}. */
    int claims() {
        int claims = 0;
        for (Rows part : rows) {
            claims += part.op() == Rows.Op.CLAIM ? Row.unpack(part.packed()).size() : 0;
        }
        return claims;
    }

    public Command plus(List<Rows> more) {
        return new Command(
                conditions, changes, Stream.concat(rows.stream(), more.stream()).toList());
    }
}
