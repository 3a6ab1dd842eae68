package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weir.node.configuration.RevisionStore.Stored;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.testkit.DamageTrials;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The history of a configuration that is large enough to be stored as differences. */
@Tag("slow")
class StoredDifferencesTest {
    @TempDir
    private Path dataDir;

    private final Random random = new Random(Seeds.ofCommit());
    private final GrowingPart part = new GrowingPart(80, random);
    private final List<Stored> all = new ArrayList<>(List.of(new Stored(ConfigMark.NONE, "")));
    private Path directory;
    private RevisionStore store;

    @BeforeEach
    void open() throws IOException {
        directory = dataDir.resolve("config");
        store = RevisionStore.open(directory);
    }

    private static Stored after(ConfigMark base, String text, boolean byController) {
        return new Stored(
                new ConfigMark(
                        base.number() + 1,
                        Sha256.hex(text),
                        base.number(),
                        base.hash(),
                        0,
                        "test",
                        null,
                        base.nextAncestry(byController)),
                text);
    }

    private Stored last() {
        return all.getLast();
    }

    private Stored next(boolean byController) {
        part.addRoute(random.nextInt(4) == 0);
        part.removeRoute();
        all.add(after(last().mark(), part.text(), byController));
        return last();
    }

    private void adopt(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            store.adopt(next(false).mark(), last().text());
        }
    }

    private void assertExact(RevisionStore opened) throws IOException {
        for (Map.Entry<String, ConfigMark> kept : opened.kept().entrySet()) {
            assertThat(opened.read(kept.getKey()))
                    .contains(all.get((int) kept.getValue().number()));
        }
    }

    @Test
    void everyKeptRevisionEqualsItsFullTextAfterRestartsAndMissedRevisions() throws IOException {
        for (int i = 0; i < 500; i++) {
            int missed = random.nextInt(20) == 0 ? 1 + random.nextInt(50) : 0;
            for (int left = missed; left >= 0; left--) {
                next(random.nextInt(20) > 0);
            }
            store.adopt(last().mark(), last().text());
            for (int number = all.size() - 2; number >= Math.max(1, all.size() - 1 - missed); number--) {
                store.addEarlier(all.get(number), number + 1);
            }
            if (random.nextInt(50) == 0) {
                store = RevisionStore.open(directory);
                assertThat(store.live()).contains(last());
                assertExact(store);
            }
        }

        List<ConfigMark> earlier =
                all.subList(1, all.size() - 1).stream().map(Stored::mark).toList();
        assertThat(store.kept().values())
                .containsExactlyInAnyOrderElementsOf(RevisionHistory.retained(earlier, last().mark()));
        assertExact(store);
        assertThat(RevisionStore.readLive(directory)).contains(last());
        assertThat(new Quarantine(dataDir).folders()).isEmpty();
    }

    @Test
    void filesThatNoRevisionNeedsAreDeleted() throws IOException {
        adopt(400);

        assertThat(store.kept()).hasSize(RevisionHistory.MAX_REVISIONS);
        assertThat(RevisionStore.files(directory)).hasSizeLessThan(RevisionHistory.MAX_REVISIONS + 30);
        assertExact(store);
    }

    @Test
    void theAmortizedBytesDoNotGrowWithTheText() throws IOException {
        int routes = Scale.isLong() ? 300 : 100;
        long small = bytesOfOneCycle(routes);
        long large = bytesOfOneCycle(10 * routes);

        assertThat(large).isLessThan(6_000).isLessThan(small * 3 / 2);
    }

    /** For each new route with a Service, from one whole text to the next. */
    private long bytesOfOneCycle(int routes) throws IOException {
        Path folder = dataDir.resolve("of-" + routes);
        RevisionStore own = RevisionStore.open(folder);
        RevisionFolder files = RevisionFolder.strict(folder);
        GrowingPart growing = new GrowingPart(routes, random);
        Stored revision = after(ConfigMark.NONE, growing.text(), true);
        own.adopt(revision.mark(), revision.text());
        long bytes = 0;
        do {
            growing.addRoute(true);
            revision = after(revision.mark(), growing.text(), true);
            own.adopt(revision.mark(), revision.text());
            RevisionFolder.Entry written = files.find(revision.mark().number()).orElseThrow();
            bytes += Files.size(written.file());
            assertThat(files.chain(written).getFirst().link()).isNull();
        } while (own.state().live() == 1);
        return bytes / (revision.mark().number() - 1);
    }

    @ParameterizedTest
    @CsvSource({"revision-1, 0", "change-2, 1", "change-3, 2"})
    void damageInAChainIsReported(String name, int salvaged) throws IOException {
        adopt(3);
        DamageTrials.run(
                dataDir, directory.resolve(name), true, check -> RevisionStore.verify(directory, check), () -> {
                    boolean intact = RevisionStore.verify(directory, new FileCheck());
                    assertThat(RevisionStore.salvage(directory).orElse(all.getFirst()))
                            .isEqualTo(all.get(intact ? 3 : salvaged));
                    RevisionStore opened = RevisionStore.open(directory);
                    assertExact(opened);
                    return opened.kept().size() == 3 && opened.live().isPresent();
                });
    }

    @Test
    void theLogAndOtherNodesRepairAChain() throws IOException {
        adopt(20);
        Files.writeString(directory.resolve("revision-1"), "damaged");
        List<String> reports = new ArrayList<>();
        store.onDamage(() -> reports.add("damage"));

        assertThat(store.read("7")).isEmpty();
        assertThat(reports).hasSize(1);
        store.adopt(last().mark(), last().text());
        assertThat(store.kept()).containsOnlyKeys("20");
        for (int number = 19; number > 0; number--) {
            store.addEarlier(all.get(number), number + 1);
        }
        assertThat(store.kept()).hasSize(20);
        assertExact(RevisionStore.open(directory));
        assertThat(RevisionStore.verify(directory, new FileCheck())).isTrue();
    }

    @Test
    void aDivergentRevisionStaysReadableAndSoDoesWhatIsBuiltOnIt() throws IOException {
        adopt(2);
        Stored own = after(last().mark(), last().text() + "# alone\n", false);
        store.adopt(own.mark(), own.text());
        next(false);
        adopt(1);
        store.addEarlier(all.get(3), 4);

        store = RevisionStore.open(directory);
        assertThat(store.read("3-" + own.mark().hash().substring(0, 8))).contains(own);
        assertThat(store.read("3")).contains(all.get(3));
        assertThat(store.live()).contains(last());
    }

    /** That release knows only the state and whole texts. It gets the live revision from the log, and stores it whole. */
    @Test
    void theLastReleaseFindsAWholeRevisionAndMayGoOn() throws IOException {
        adopt(3);
        Path state = directory.resolve("state");
        assertThat(DataFormat.JSON.mapper().readValue(RevisionFile.unseal(state), RevisionStore.State.class))
                .isEqualTo(new RevisionStore.State(1, 0, 1));
        assertThat(RevisionFile.read(directory.resolve("revision-1")).body())
                .isEqualTo(all.get(1).text());

        new RevisionFile(last().mark(), last().text()).write(directory.resolve("revision-3"));
        new RevisionFile(next(false).mark(), last().text()).write(directory.resolve("revision-4"));
        RevisionFile.seal(state, "{\"live\":4,\"candidate\":0,\"highest\":4}");
        Files.delete(directory.resolve("revision-1"));

        store = RevisionStore.open(directory);
        assertThat(store.live()).contains(last());
        adopt(1);
        assertThat(store.kept()).containsOnlyKeys("3", "4", "5");
        assertThat(RevisionStore.readLive(directory)).contains(last());
        assertThat(RevisionStore.verify(directory, new FileCheck())).isTrue();
    }

    @Test
    void readsFormat1AndRejectsALaterOne() throws IOException {
        Stored first = after(ConfigMark.NONE, "weir: 1 # one\n", false);
        Stored second = after(first.mark(), "weir: 1 # two\n", false);
        store.adopt(first.mark(), first.text());
        String body = "{\"format\":%d,\"from\":{\"number\":1,\"hash\":\"%s\",\"step\":1},"
                + "\"edits\":[{\"start\":10,\"end\":13,\"text\":\"two\"}]}";
        Files.createFile(directory.resolve("live-2"));

        new RevisionFile(second.mark(), body.formatted(1, first.mark().hash())).write(directory.resolve("change-2"));
        assertThat(RevisionStore.readLive(directory)).contains(second);

        new RevisionFile(second.mark(), body.formatted(2, first.mark().hash())).write(directory.resolve("change-2"));
        assertThatIOException()
                .isThrownBy(() -> RevisionStore.open(directory))
                .withMessageContaining("a later release has written it");
    }
}
