package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartMemoryTest {
    @ParameterizedTest
    @CsvSource({
        "r--p, /opt/a b/classes-1.jsa, 0, 0, true",
        "rw-p, /opt/classes-1.jsa, 0, 0, false",
        "r--p, /opt/classes-1.jsa, 40, 0, false",
        "r--p, /opt/classes-1.jsa, 0, 40, false",
        "r--p, /opt/libjvm.so, 0, 0, false"
    })
    void onlyArchivePagesThatEqualTheirFileAreReleased(
            String access, String file, int changedKib, int swappedKib, boolean released) {
        List<String> smaps = List.of(
                "800000000-800002000 " + access + " 00001000 fe:00 77       " + file,
                "Rss:                   8 kB",
                "Anonymous:             " + changedKib + " kB",
                "Swap:                  " + swappedKib + " kB",
                "SwapPss:               0 kB",
                "VmFlags: rd mr mw me",
                "800002000-800004000 r--p 00000000 00:00 0",
                "Anonymous:             0 kB",
                "VmFlags: rd mr mw me");

        assertThat(StartMemory.unchangedArchives(smaps))
                .isEqualTo(released ? List.of(new StartMemory.Range(0x8_0000_0000L, 0x8_0000_2000L)) : List.of());
    }
}
