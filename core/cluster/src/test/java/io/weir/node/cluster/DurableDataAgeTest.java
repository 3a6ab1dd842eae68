package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurableDataAgeTest {
    private static final Instant NOW = Instant.parse("2026-12-23T10:00:00Z");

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
                .map(DurableDataAgeTest::member)
                .toList();
        assertThat(own.mayBeOutdated()).as(why).isEqualTo(maybe);
        assertThat(own.isOutdated(members, NOW)).as(why).isEqualTo(outdated);
    }

    @Test
    void aNodeWithoutDataHasNothingOutdated() {
        DurableDataAge none = new DurableDataAge(NOW, Optional.empty());
        assertThat(none.mayBeOutdated()).isFalse();
        assertThat(none.isOutdated(List.of(member("60/-")), NOW)).isFalse();
    }

    @Test
    void travelsAsARole() {
        for (DurableDataAge data : List.of(member("60/-"), member("1/14"))) {
            assertThat(DurableDataAge.ofRole(data.role())).contains(data);
        }
        assertThat(DurableDataAge.ofRole("name:durable")).isEmpty();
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
