package io.weir.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.log.Row;
import io.weir.node.log.Table;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataSummaryTest {
    @Test
    void describesAnEmptyLog() {
        assertThat(DataSummary.of(_ -> Map.of(), _ -> Table.EMPTY))
                .isEqualTo("no configuration, 0 stored consumers, 0 revocations");
    }

    @ParameterizedTest
    @CsvSource({"1, 1 stored consumer", "1000, 1000 stored consumers", "1001, more than 1000 stored consumers"})
    void namesTheRevisionAndCountsOnlyTheRowsOfConsumers(int consumers, String text) throws IOException {
        String mark =
                DataFormat.JSON.mapper().writeValueAsString(new ConfigMark(14, "hash", 13, "base", 86_400_500, "me"));
        Map<String, Map<String, String>> sets =
                Map.of(RevisionGate.SET, Map.of(RevisionGate.MARK, mark), "revocations", Map.of("id", "text"));
        Table rows = new Table() {
            @Override
            public byte[] get(byte[] key) {
                return Row.NONE;
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                return IntStream.range(0, limit)
                        .mapToObj(row -> new Row(((row < consumers ? "c" : "k") + row).getBytes(UTF_8), new byte[1]))
                        .toList();
            }
        };

        assertThat(DataSummary.of(set -> sets.getOrDefault(set, Map.of()), _ -> rows))
                .isEqualTo("revision 14 of 1970-01-02T00:00:00Z, " + text + ", 1 revocation");
    }
}
