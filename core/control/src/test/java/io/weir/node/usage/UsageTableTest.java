package io.weir.node.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datadoghq.sketch.ddsketch.encoding.GrowingByteArrayOutput;
import io.weir.node.usage.ClusterUsage.Dimension;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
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

    @Test
    void sumsKeepTheRegionForGroupsAndFilters() throws IOException {
        UsageGroups all = new UsageGroups(ClusterUsage.Selection.of(Map.of(), Dimension.REGION));
        UsageGroups one =
                new UsageGroups(ClusterUsage.Selection.of(Map.of(Dimension.REGION, "us"), Dimension.CONSUMER));
        for (String region : List.of("eu", "us", "us", "")) {
            UsageTable minute = new UsageTable(region).nextMinute();
            minute.add(new UsageTable.Key("", "us", "", "", "acme", "GET", "2xx", "", "local"), false, 0, 0, 1, 1, 0);
            UsageTable hour = new UsageTable();
            hour.add(minute.encode());
            all.add(UsageGroups.NO_TIME, 0, hour.encode());
            one.add(UsageGroups.NO_TIME, 0, hour.encode());
        }

        assertThat(rows(all)).containsExactly("{region=us} 2", "{region=} 1", "{region=eu} 1");
        assertThat(rows(one)).containsExactly("{consumer=acme} 2");
    }

    @Test
    void countriesStayExactAmongManyNetworksAndBesideTablesWithoutThem() throws IOException {
        UsageTable before = new UsageTable();
        before.add(new UsageTable.Key("", "r", "", "", "acme", "GET", "2xx", "", "local"), false, 0, 0, 1, 1, 0);
        UsageTable minute = new UsageTable();
        for (int asn = 0; asn < 40_000; asn++) {
            minute.add(
                    new UsageTable.Key(
                            "",
                            "r",
                            "",
                            "",
                            "acme",
                            "GET",
                            "2xx",
                            "",
                            "local",
                            asn % 4 == 0 ? "NO" : "SE",
                            String.valueOf(asn)),
                    false,
                    0,
                    0,
                    1,
                    1,
                    0);
        }
        UsageTable hour = new UsageTable();
        for (UsageTable part : List.of(before, minute, before)) {
            hour.add(part.encode());
        }
        byte[] stored = hour.encode();
        UsageGroups countries = new UsageGroups(ClusterUsage.Selection.of(Map.of(), Dimension.COUNTRY));
        countries.add(UsageGroups.NO_TIME, 0, stored);

        assertThat(rows(countries)).containsExactly("{country=SE} 30000", "{country=NO} 10000", "{country=} 2");
        assertThat(UsageTable.readLocations(stored).rows()).hasSizeLessThan(2 * UsageTable.MAX_COMBINATIONS);
        assertThat(UsageTable.read(stored, false).rows()).hasSize(1);
        assertThat(UsageTable.read(stored, true).rows()).hasSize(1);
    }

    /** With many networks and consumers, rare rows are merged in between. */
    @ParameterizedTest
    @CsvSource({"1, 300, 200", "2, 5000, 1000", "3, 1000000, 3000"})
    void mergedChangesEqualTheWholeTable(int seed, int keys, int maxRequests) throws IOException {
        Random random = new Random(seed);
        UsageTable table = new UsageTable("eu").nextMinute();
        List<byte[]> chain = new ArrayList<>();
        int changes = 0;
        for (int round = 0; round < 60; round++) {
            for (int left = 1 + random.nextInt(maxRequests); left > 0; left--) {
                boolean located = round > 5 && random.nextBoolean();
                UsageTable.Key key = new UsageTable.Key(
                        "",
                        "r" + random.nextInt(3),
                        "u",
                        "e" + random.nextInt(2),
                        "c" + random.nextInt(keys),
                        "GET",
                        "2xx",
                        "k",
                        "forwarded",
                        located ? "C" + random.nextInt(keys) : "",
                        located ? "1" : "");
                table.add(key, false, 1, random.nextInt(99), random.nextInt(9_999), 2, round);
            }
            Optional<byte[]> change = table.takeChange();
            changes += change.isPresent() ? 1 : 0;
            chain.add(change.orElseGet(table::encode));
            if (change.isEmpty()) {
                chain.subList(0, chain.size() - 1).clear();
            } else if (round % 20 == 19) {
                assertThat(allRows(UsageTable.merge(chain, true))).isEqualTo(allRows(table.encode()));
            }
        }
        assertThat(changes).isGreaterThan(30);
    }

    /** The counts of each row by its part of the table, region and key. */
    static Map<List<Object>, String> allRows(byte[] table) throws IOException {
        Map<List<Object>, String> rows = new HashMap<>();
        List<UsageTable.Decoded> parts =
                List.of(UsageTable.read(table, false), UsageTable.read(table, true), UsageTable.readLocations(table));
        for (int i = 0; i < parts.size(); i++) {
            for (Map.Entry<UsageTable.Key, UsageCounts> row : parts.get(i).rows()) {
                GrowingByteArrayOutput counts = GrowingByteArrayOutput.withDefaultInitialCapacity();
                row.getValue().write(counts);
                String text = HexFormat.of().formatHex(counts.trimmedCopy()) + " " + row.getValue().cost + " "
                        + row.getValue().last;
                rows.merge(
                        List.of(i, parts.get(i).region(), row.getKey()),
                        text,
                        (a, b) -> a.compareTo(b) < 0 ? a + b : b + a);
            }
        }
        return rows;
    }

    private static List<String> rows(UsageGroups groups) {
        return groups
                .report(Instant.EPOCH, Instant.EPOCH, Optional.empty(), Optional.empty(), List.of())
                .rows()
                .stream()
                .map(row -> row.key() + " " + row.figures().requests())
                .toList();
    }
}
