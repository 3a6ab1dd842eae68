package io.weir.node.upgrade;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/**
 * One node's counts in one partition of the quotas of release 0.3.0. Only that node wrote it; all nodes stored it.
 *
 * @param run identifies the process that wrote it
 * @param rows by the hash of policy, key and period
 */
public record QuotaSheet(long run, Map<Long, Row> rows) {
    private static final int ROW_BYTES = 4 * Long.BYTES;

    /** Rows outlive their period by this much, for nodes whose clocks are behind. */
    private static final long GRACE_MILLIS = 300_000;

    /**
     * @param used what the node has certainly spent
     * @param claimed the most that it may have spent, which is what carries over
     * @param endMillis the end of the period, since the epoch
     */
    public record Row(long used, long claimed, long endMillis) {
        public boolean isExpired(long nowMillis) {
            return nowMillis > endMillis + GRACE_MILLIS;
        }
    }

    public QuotaSheet {
        rows = Map.copyOf(rows);
    }

    public long claimed(long id) {
        Row row = rows.get(id);
        return row == null ? 0 : row.claimed();
    }

    public boolean isExpired(long nowMillis) {
        return rows.values().stream().allMatch(row -> row.isExpired(nowMillis));
    }

    /** The stored form. */
    public String encode() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + ROW_BYTES * rows.size());
        bytes.putLong(run);
        rows.forEach((id, row) ->
                bytes.putLong(id).putLong(row.used()).putLong(row.claimed()).putLong(row.endMillis()));
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    public static QuotaSheet decode(String text) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
        long run = bytes.getLong();
        Map<Long, Row> rows = new HashMap<>();
        while (bytes.hasRemaining()) {
            rows.put(bytes.getLong(), new Row(bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        return new QuotaSheet(run, rows);
    }
}
