package io.weir.node.cluster;

import io.weir.node.log.Table;
import io.weir.protocol.json.DataFormat;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** The facts by which an operator tells the cluster that has the real data from one that was founded by mistake. */
final class DataSummary {
    /** The thread of the log counts them. */
    private static final int MAX_COUNTED = 1_000;

    private static final byte[] CONSUMERS = {RevisionGate.CONSUMER_PREFIX};

    private DataSummary() {}

    /** Such as "revision 14 of 2027-01-04T10:00:00Z, 230 stored consumers, 2 revocations". Reads from the disk. */
    static String of(Function<String, Map<String, String>> sets, Function<String, Table> tables) {
        long consumers = tables.apply(RevisionGate.TABLE).scan(CONSUMERS, MAX_COUNTED + 1).stream()
                .filter(row -> row.startsWith(CONSUMERS))
                .count();
        return revision(sets.apply(RevisionGate.SET).getOrDefault(RevisionGate.MARK, "")) + ", "
                + (consumers > MAX_COUNTED ? "more than " : "")
                + count(Math.min(consumers, MAX_COUNTED), "stored consumer") + ", "
                + count(sets.apply("revocations").size(), "revocation");
    }

    private static String revision(String json) {
        if (json.isEmpty()) {
            return "no configuration";
        }
        JsonNode mark = DataFormat.JSON.decodeTree(json);
        return "revision " + mark.path("number").asLong(0) + " of "
                + Instant.ofEpochMilli(mark.path("atMillis").asLong(0)).truncatedTo(ChronoUnit.SECONDS);
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
