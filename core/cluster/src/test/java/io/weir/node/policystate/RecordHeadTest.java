package io.weir.node.policystate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RecordHeadTest {
    private static final byte[] VALUE = {1};

    private static RecordHead head(long until) {
        return new RecordHead(new byte[RecordHead.ID_BYTES], until, 0, 1, 100, new byte[RecordHead.HASH_BYTES]);
    }

    /** Applies the command's rows to the keys, and returns their number. */
    private static int put(Command command, Set<String> keys) {
        List<Row> rows = command.rows().stream()
                .filter(part -> part.op() == Rows.Op.PUT)
                .flatMap(part -> Row.unpack(part.packed()).stream())
                .toList();
        for (Row row : rows) {
            String key = HexFormat.of().formatHex(row.key());
            if (row.value().length == 0) {
                keys.remove(key);
            } else {
                keys.add(key);
            }
        }
        return rows.size();
    }

    @Test
    void aReplacementWritesFourRowsAndLeavesNoneBehind() {
        Set<String> keys = new HashSet<>();
        put(head(1).insert(VALUE), keys);

        assertThat(put(head(1).replace(head(2), VALUE), keys)).isEqualTo(4);
        put(head(2).replace(head(2), VALUE), keys);
        assertThat(keys).hasSize(3);

        put(head(2).remove(), keys);
        assertThat(keys).isEmpty();
    }
}
