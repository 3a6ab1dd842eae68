package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.DamageTrials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContactsTest {
    private static final String ONE = "pekko://weir@gateway-1.example.org:7400";
    private static final String OTHER = "pekko://weir@[fd00::12]:7400";

    @Test
    void remembersTheCoreNodesAndSetsADamagedFileAside(@TempDir Path folder) throws IOException {
        assertThat(KnownCores.read(folder).exists()).isFalse();
        KnownCores known = new KnownCores("id", List.of(ONE, OTHER));
        Files.writeString(folder.resolve("cores"), "id\n" + ONE + "\n" + OTHER + "\n"); // as release 0.4.0 does

        assertThat(KnownCores.read(folder)).isEqualTo(known);
        assertThat(folder.resolve("cores")).content().startsWith("id\n#weir1 ");
        DamageTrials.run(folder, folder.resolve("cores"), false, check -> KnownCores.verify(folder, check), () -> {
            KnownCores read = KnownCores.read(folder);
            assertThat(read).isIn(known, KnownCores.NONE);
            return read.exists();
        });
    }

    @Test
    void keepsCoreNodesThatAreMissingUntilAnotherAppears() {
        KnownCores stored = new KnownCores("id", List.of(ONE, OTHER));

        assertThat(new KnownCores("id", List.of(ONE)).addsTo(stored)).isFalse();
        assertThat(new KnownCores("id", List.of()).addsTo(KnownCores.NONE)).isFalse();
        assertThat(new KnownCores("", List.of(ONE)).addsTo(KnownCores.NONE)).isFalse();
        assertThat(new KnownCores("id", List.of("pekko://weir@new:1")).addsTo(stored))
                .isTrue();
        assertThat(new KnownCores("formed anew", List.of(ONE)).addsTo(stored)).isTrue();
    }

    @Test
    void asksFewOfManySeedsAtATimeAndAllInTurn() {
        List<String> seeds = IntStream.range(0, 25).mapToObj(Integer::toString).toList();

        List<List<String>> turns = IntStream.range(0, 11)
                .mapToObj(turn -> Contacts.some(seeds, turn))
                .toList();

        assertThat(turns).allSatisfy(asked -> assertThat(asked).hasSize(5).contains("0", "1", "2"));
        assertThat(turns.stream().flatMap(List::stream)).containsAll(seeds);
    }
}
