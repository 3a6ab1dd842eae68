package io.weir.node.usage;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The part of the fuzz target for messages that needs this package. */
public final class UsageTableFuzzing {
    private UsageTableFuzzing() {}

    public static void fuzz(byte[] bytes) {
        UsageTable table = allocatingAtMost(65_536 + 1024L * bytes.length, () -> {
            try {
                return read(bytes);
            } catch (IOException _) {
                return null;
            }
        });
        if (table != null) {
            byte[] encoded = table.encode();
            check(UsageTable.isIntact(encoded), "the checksum is right");
            try {
                // A bin stops counting at 2^52.
                long requests = read(encoded).requests();
                checkEqual(
                        Math.min(table.requests(), 1L << 51),
                        Math.min(requests, 1L << 51),
                        "requests, written and read");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static UsageTable read(byte[] encoded) throws IOException {
        UsageTable table = new UsageTable();
        table.add(encoded);
        return table;
    }
}
