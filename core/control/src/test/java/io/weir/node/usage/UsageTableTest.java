package io.weir.node.usage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UsageTableTest {
    /** One row with empty texts and sums. Its bins follow. */
    private static final String ROW = "01 0000 000000000000 000000";

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a text of 2 GB, 01 00 f0ffffff07, 0",
        "a text that was not defined, 01 05, 0",
        "2 billion bins, " + ROW + " f0ffffff07, 0",
        "an empty bin, " + ROW + " 01 0500, 0",
        "a bin twice, " + ROW + " 02 0501 0001, 0",
        "a summary that is longer than the table, 00, 9",
    })
    void rejectsAMalformedTable(String name, String hex, int missingBytes) {
        byte[] summary = HexFormat.of().parseHex(hex.replace(" ", ""));
        byte[] table = ByteBuffer.allocate(summary.length + 9)
                .putInt(summary.length + missingBytes)
                .put(summary)
                .array();
        assertThatThrownBy(() -> new UsageTable().add(table)).isInstanceOf(IOException.class);
    }
}
