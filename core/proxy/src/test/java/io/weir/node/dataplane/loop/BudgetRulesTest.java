package io.weir.node.dataplane.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.dataplane.loop.NetworkMemory.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions behind the memory budget. */
final class BudgetRulesTest {
    private static final int KIB = 1024;

    @ParameterizedTest
    @CsvSource({
        "0, PLENTY",
        "31, PLENTY",
        "32, NORMAL",
        "63, NORMAL",
        "64, SCARCE",
        "111, SCARCE",
        "112, EXHAUSTED",
        "500, EXHAUSTED"
    })
    void levelFollowsTheShareInUse(long used, Level level) {
        assertThat(Level.of(used, 128)).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({
        "false, 0, PLENTY, 16",
        "false, 1024, PLENTY, 64",
        "true, 0, PLENTY, 8",
        "true, 256, PLENTY, 16",
        "true, 1280, PLENTY, 64",
        "false, 0, NORMAL, 8",
        "false, 1024, NORMAL, 16",
        "false, 1024, SCARCE, 4",
        "false, 1024, EXHAUSTED, 4"
    })
    void partsGrowWithoutStallsAndShrinkWithTheMemory(boolean stalled, int movedKib, Level memory, int partKib) {
        Pace pace = new Pace();
        pace.waited(stalled ? Pace.STALL_NANOS : Pace.STALL_NANOS - 1);
        pace.moved(movedKib * KIB);
        assertThat(pace.partBytes(memory)).isEqualTo(partKib * KIB);
    }

    @ParameterizedTest
    @CsvSource({"4095, PLENTY, 64", "4096, PLENTY, 256", "4096, NORMAL, 16"})
    void onlyALongTransferGetsTheLargestReads(int movedKib, Level memory, int readKib) {
        Pace pace = new Pace();
        pace.moved(movedKib * KIB);
        assertThat(pace.readBytes(memory)).isEqualTo(readKib * KIB);
    }

    @ParameterizedTest
    @CsvSource({
        "256, 1024, 512, 17476",
        "256, 20000, 19488, 17476",
        "256, 1048576, 34952, 17476",
        "1024, 1048576, 139810, 69905",
        "256, 256, 128, 17476"
    })
    void capacityFollowsHeapAndDescriptors(long heapMib, long files, int sockets, int requests) {
        assertThat(NodeCapacity.of(heapMib << 20, files)).isEqualTo(new NodeCapacity(sockets, requests));
    }

    @Test
    void windowsShareAQuarterOfTheBudgetAndShrinkWhenItIsTaken() {
        NetworkMemory memory = new NetworkMemory(1024 * KIB, 1);
        int initial = 64 * KIB;
        StreamWindow[] windows = new StreamWindow[100];
        long promised = 0;
        for (int i = 0; i < windows.length; i++) {
            windows[i] = new StreamWindow(memory, initial);
            promised += initial + windows[i].taken(1, true, 0) - StreamWindow.MIN_BYTES;
        }
        assertThat(promised).isBetween(250L * KIB, 256L * KIB);

        for (StreamWindow window : windows) {
            window.close();
        }
        assertThat(new StreamWindow(memory, initial).taken(1, true, 0)).isZero();
    }
}
