package io.weir.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.suite.TestClasses.Entry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private static Entry entry(String name, String... tags) {
        return new Entry(name, List.of(tags));
    }

    @Test
    void slowClassesBeginFirstAndThenThoseThatStartTheMost() {
        Backlog backlog = new Backlog(List.of(
                entry("unit"), entry("wire", "wire"), entry("cluster", "cluster"), entry("slow", "wire", "slow")));

        for (String name : List.of("slow", "cluster", "wire", "unit")) {
            assertThat(backlog.poll().map(Entry::name)).contains(name);
        }
        assertThat(backlog.poll()).isEmpty();
    }

    @Test
    void aThirdClassWithProcessesWaitsForOneOfTheOthers() {
        Backlog backlog = new Backlog(List.of(entry("a", "process"), entry("b", "process"), entry("c", "process")));
        Entry first = backlog.poll().orElseThrow();
        assertThat(backlog.poll()).isPresent();

        assertThat(backlog.poll()).isEmpty();
        backlog.finish(first);
        assertThat(backlog.poll().map(Entry::name)).contains("c");
    }

    @Test
    void onlyUnitTestsBeginUntilTheLastClassWithProcessesHasBegun() {
        Backlog backlog = new Backlog(List.of(
                entry("a", "process"),
                entry("b", "process"),
                entry("c", "process"),
                entry("faults", "cluster", "slow"),
                entry("wire", "wire"),
                entry("simulation", "slow"),
                entry("unit")));
        Entry first = backlog.poll().orElseThrow();
        for (String name : List.of("b", "simulation", "unit")) {
            assertThat(backlog.poll().map(Entry::name)).contains(name);
        }
        assertThat(backlog.poll()).isEmpty();
        backlog.finish(first);
        for (String name : List.of("c", "faults", "wire")) {
            assertThat(backlog.poll().map(Entry::name)).contains(name);
        }
    }

    @Test
    void aWorkerWaitsUntilAClassMayBeginAndEndsWhenNoneIsLeft() throws Exception {
        Backlog backlog = new Backlog(List.of(entry("a", "process"), entry("b", "process"), entry("c", "process")));
        Entry first = backlog.take().orElseThrow();
        assertThat(backlog.take()).isPresent();
        FutureTask<Optional<Entry>> third = new FutureTask<>(backlog::take);
        Thread worker = new Thread(third);
        worker.start();
        while (worker.getState() != Thread.State.WAITING && !third.isDone()) {
            Thread.sleep(1);
        }

        backlog.finish(first);

        assertThat(third.get().map(Entry::name)).contains("c");
        assertThat(backlog.take()).isEmpty();
    }
}
