package io.weir.node.waf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairQueueTest {
    private final FairQueue<Entry> queue = new FairQueue<>();
    private final List<Long> dropped = new ArrayList<>();

    private record Entry(String route, String client, long size) implements FairQueue.Item {}

    FairQueueTest() {
        List.of(
                        new Entry("a", "x", 1),
                        new Entry("a", "x", 2),
                        new Entry("a", "x", 3),
                        new Entry("a", "y", 4),
                        new Entry("b", "z", 50))
                .forEach(queue::add);
    }

    private List<Long> drain(Predicate<String> clients) {
        return Stream.generate(() -> Optional.ofNullable(queue.poll(clients)))
                .takeWhile(Optional::isPresent)
                .map(entry -> entry.orElseThrow().size())
                .toList();
    }

    @Test
    void routesAndClientsTakeTurns() {
        assertThat(drain(_ -> true)).containsExactly(1L, 50L, 4L, 2L, 3L);
    }

    @Test
    void aConfinedClientIsSkipped() {
        assertThat(drain(client -> !client.equals("x"))).containsExactly(4L, 50L);
    }

    @Test
    void theClientWithMostLosesItsNewest() {
        queue.trim(4, 100, entry -> dropped.add(entry.size()));
        queue.trim(4, 20, entry -> dropped.add(entry.size()));
        assertThat(dropped).containsExactly(3L, 50L);
    }

    @Test
    void obsoleteItemsLeave() {
        queue.expire(entry -> entry.size() != 3, entry -> dropped.add(entry.size()));
        assertThat(dropped).containsExactly(1L, 2L, 4L, 50L);
        assertThat(drain(_ -> true)).containsExactly(3L);
    }
}
