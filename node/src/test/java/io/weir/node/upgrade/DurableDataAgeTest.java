package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DurableDataAgeTest {
    private static final Instant NOW = Instant.parse("2026-12-23T10:00:00Z");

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
