package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.isolation.IsolationModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldStoresTest {
    private static final Instant NOW = Instant.parse("2026-12-23T10:00:00Z");

    @TempDir
    private Path data;

    /** Members as {@code started/last contact}, in days before now. */
    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "14, 60/-,          true,  true,  'a cluster that ran all the time'",
        "14, 0/0,           true,  true,  'the other has just been restarted'",
        "14, 60/- 0/14,     true,  true,  'one of several ran all the time'",
        "14, 0/14 0/14,     true,  false, 'the whole cluster was off'",
        "14, 0/-,           true,  false, 'the whole cluster was off, and a new machine came first'",
        "14, '',            true,  false, 'this node forms the cluster'",
        "30, 0/14,          true,  true,  'off long before the whole cluster was'",
        "14, 0/30,          true,  false, 'the other was off for longer'",
        "14, 5/14,          true,  false, 'the others have run for five days again'",
        "8,  60/-,          false, false, 'off for a week'",
        "0,  60/-,          false, false, 'restarted'",
    })
    void isOutdatedWhenOthersRanForMoreThanNineDaysWithoutIt(
            int lastContact, String others, boolean maybe, boolean outdated, String why) {
        DurableDataAge own = new DurableDataAge(NOW, Optional.of(daysAgo(lastContact)));
        List<DurableDataAge> members = Arrays.stream(others.split(" "))
                .filter(member -> !member.isEmpty())
                .map(OldStoresTest::member)
                .toList();
        assertThat(OldStores.mayBeOutdated(own)).as(why).isEqualTo(maybe);
        assertThat(OldStores.isOutdated(own, members, NOW)).as(why).isEqualTo(outdated);
    }

    @Test
    void aNodeWithoutDataHasNothingOutdated() {
        DurableDataAge none = new DurableDataAge(NOW, Optional.empty());
        assertThat(OldStores.mayBeOutdated(none)).isFalse();
        assertThat(OldStores.isOutdated(none, List.of(member("60/-")), NOW)).isFalse();
    }

    @Test
    void durableDataIsAsOldAsTheLastContact() throws IOException {
        OldStores.prepare(data);
        assertThat(OldStores.age(data, NOW).lastContact()).as("there is none").isEmpty();

        Path database = data.resolve("durable/data.mdb");
        Files.writeString(database, "data");
        Files.setLastModifiedTime(database, FileTime.from(NOW.minusSeconds(100)));
        assertThat(OldStores.age(data, NOW).lastContact())
                .as("of a node of release 0.1.0")
                .contains(NOW.minusSeconds(100));
        IsolationModule.recordContact(data, NOW.minusSeconds(50));
        assertThat(OldStores.age(data, NOW).lastContact()).contains(NOW.minusSeconds(50));
    }

    @Test
    void outdatedDataIsPutAsideAndKeptUntilTheNextTime() throws IOException {
        OldStores.prepare(data);
        for (String text : List.of("first", "second")) {
            Files.writeString(data.resolve("durable/data.mdb"), text);
            Path aside = OldStores.putAside(data);
            assertThat(aside.resolve("data.mdb")).hasContent(text);
            assertThat(data.resolve("durable/data.mdb")).isEmptyFile();
        }
    }

    private static DurableDataAge member(String text) {
        String[] days = text.split("/");
        return new DurableDataAge(
                daysAgo(Integer.parseInt(days[0])),
                days[1].equals("-") ? Optional.empty() : Optional.of(daysAgo(Integer.parseInt(days[1]))));
    }

    private static Instant daysAgo(int days) {
        return NOW.minus(Duration.ofDays(days));
    }
}
