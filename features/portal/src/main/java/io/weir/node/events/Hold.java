package io.weir.node.events;

import io.weir.config.model.Webhook;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.protocol.hash.Sha256;
import java.util.List;

/**
 * A time in which a receiver gets nothing, at its own request. It is stored, so that the next node that delivers keeps to it. It belongs
 * to the name and the URL, so a new URL ends it.
 *
 * @param untilMillis 0 after an operator has ended it
 */
record Hold(long sinceMillis, long untilMillis) {
    /** Part of the stored format. */
    static final String TABLE = Outbox.PREFIX + "holds";

    static final long FOR_GOOD = Long.MAX_VALUE;
    static final Hold NONE = new Hold(0, 0);

    static byte[] key(Webhook receiver) {
        return Sha256.of(receiver.name() + " " + receiver.url().orElseThrow());
    }

    static Hold of(byte[] value) {
        long[] columns = Row.columns(value, 2);
        return new Hold(columns[0], columns[1]);
    }

    Rows rows(Webhook receiver) {
        return Rows.of(TABLE, Rows.Op.PUT, List.of(new Row(key(receiver), Row.counts(sinceMillis, untilMillis))));
    }

    boolean isForGood() {
        return untilMillis == FOR_GOOD;
    }
}
