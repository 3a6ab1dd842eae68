package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.MemoryEntries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldAlertsTest {
    private static final Map<String, String> FIRING = Map.of("high", "{\"level\":\"FIRING\"}");
    private static final Map<String, String> OK = Map.of("high", "{\"level\":\"OK\"}");

    @TempDir
    Path folder;

    private final LocalCalls callsOfA = new LocalCalls("a");
    private final MemoryEntries log = new MemoryEntries();
    private final List<OldAlerts> opened = new ArrayList<>();
    private volatile boolean moving;
    private OldAlerts a;
    private OldAlerts b;
    private OldAlerts c;

    @BeforeEach
    void start() {
        a = open(callsOfA, false);
        b = open(callsOfA.join("b"), false);
        c = open(callsOfA.join("c"), false);
    }

    @AfterEach
    void stop() {
        opened.forEach(OldAlerts::close);
    }

    /** @param late it has not yet learned that the move to the log has begun */
    private OldAlerts open(LocalCalls calls, boolean late) {
        OldAlerts node =
                new OldAlerts(folder.resolve(calls.self()), calls, log.on(calls), () -> true, () -> late || !moving);
        node.serve(calls::self);
        opened.add(node);
        return node;
    }

    private static boolean replace(OldAlerts node, Map<String, String> before, Map<String, String> changes) {
        return node.replace(before, changes).toCompletableFuture().join();
    }

    @Test
    void aNodeThatMissedAChangeCannotOverwriteIt() {
        callsOfA.reachable(false);
        assertThat(replace(b, Map.of(), FIRING)).isTrue();
        assertThatThrownBy(a.catchUp().toCompletableFuture()::join).hasMessageContaining("no majority");
        callsOfA.reachable(true);
        assertThat(replace(a, Map.of(), OK)).isFalse();
        assertThat(replace(c, Map.of(), OK)).isFalse();

        moving = true;
        assertThat(a.last().toCompletableFuture().join()).isEqualTo(FIRING);
        assertThat(log.texts()).isEmpty();
    }

    @Test
    void catchesUpFromAMajority() {
        callsOfA.reachable(false);
        replace(b, Map.of(), FIRING);
        callsOfA.reachable(true);
        a.catchUp().toCompletableFuture().join();
        assertThat(a.local()).isEqualTo(FIRING);
        assertThat(replace(a, FIRING, Map.of("high", ""))).isTrue();
        assertThat(c.local()).isEmpty();
    }

    @Test
    void changesGoToTheLogOnceTheMoveHasBegun() {
        OldAlerts late = open(callsOfA.join("c"), true);
        moving = true;
        assertThat(replace(late, Map.of(), FIRING)).isFalse();
        assertThat(replace(a, Map.of(), OK)).isTrue();
        assertThat(log.texts()).isEqualTo(OK);
    }

    @Test
    void theMoveWaitsForAllCoreNodes() {
        callsOfA.reachable(false);
        assertThatThrownBy(b.last().toCompletableFuture()::join).hasMessageContaining("no alerts from a");
    }
}
