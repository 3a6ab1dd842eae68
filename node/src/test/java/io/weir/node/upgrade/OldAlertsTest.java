package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.support.RecordFiles;
import io.weir.node.testkit.LocalCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.StringNode;

class OldAlertsTest {
    @TempDir
    Path folder;

    private final LocalCalls callsOfA = new LocalCalls("a");

    private OldAlerts open(LocalCalls calls, long version, String level) throws IOException {
        Path file = folder.resolve(calls.self());
        RecordFiles.write(file, new OldAlerts.Ledger(version, Map.of("high", StringNode.valueOf(level))));
        return new OldAlerts(file, calls);
    }

    @ParameterizedTest
    @CsvSource({
        "1, OK,     2, FIRING, 1, OK,     the highest version",
        "2, OK,     2, FIRING, 2, FIRING, a failed write has left the same version on a minority"
    })
    void takesTheLastStatesThatAMajorityMayHaveStored(
            long versionOfA, String a, long versionOfB, String b, long versionOfC, String c, String reason)
            throws IOException {
        OldAlerts first = open(callsOfA, versionOfA, a);
        open(callsOfA.join("b"), versionOfB, b);
        open(callsOfA.join("c"), versionOfC, c);

        assertThat(first.last().toCompletableFuture().join()).as(reason).isEqualTo(Map.of("high", "\"FIRING\""));
    }

    @Test
    void waitsForAllCoreNodes() throws IOException {
        open(callsOfA, 2, "FIRING");
        OldAlerts b = open(callsOfA.join("b"), 1, "OK");
        open(callsOfA.join("c"), 1, "OK");
        callsOfA.reachable(false);

        assertThatThrownBy(b.last().toCompletableFuture()::join).hasMessageContaining("no alerts from a");
    }
}
