package io.weir.suite;

import static io.weir.suite.WorkerProcess.Priority.BACKGROUND;
import static io.weir.suite.WorkerProcess.Priority.NORMAL;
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
    void thoseThatStartTheMostBeginFirstAndAmongThemTheSlowOnes() {
        Backlog backlog = new Backlog(List.of(
                entry("unit"), entry("quick", "wire"), entry("cluster", "cluster"), entry("slow", "wire", "slow")));

        for (String name : List.of("cluster", "slow", "quick", "unit")) {
            assertThat(backlog.poll(NORMAL).map(Entry::name)).contains(name);
        }
        assertThat(backlog.poll(NORMAL)).isEmpty();
    }

    @Test
    void aThirdClassWithProcessesWaitsForOneOfTheOthers() {
        Backlog backlog = new Backlog(List.of(entry("a", "process"), entry("b", "process"), entry("c", "process")));
        Entry first = backlog.poll(NORMAL).orElseThrow();
        assertThat(backlog.poll(NORMAL)).isPresent();

        assertThat(backlog.poll(NORMAL)).isEmpty();
        backlog.finish(first);
        assertThat(backlog.poll(NORMAL).map(Entry::name)).contains("c");
    }

    @Test
    void onlyQuickUnitTestsBeginUntilTheLastClassWithProcessesHasBegun() {
        Backlog backlog = new Backlog(List.of(
                entry("a", "process"),
                entry("b", "process"),
                entry("c", "process"),
                entry("faults", "cluster", "slow"),
                entry("wire", "wire"),
                entry("simulation", "slow"),
                entry("unit")));
        Entry first = backlog.poll(NORMAL).orElseThrow();
        for (String name : List.of("b", "unit")) {
            assertThat(backlog.poll(NORMAL).map(Entry::name)).contains(name);
        }
        assertThat(backlog.poll(NORMAL)).isEmpty();
        backlog.finish(first);
        for (String name : List.of("c", "faults", "wire", "simulation")) {
            assertThat(backlog.poll(NORMAL).map(Entry::name)).contains(name);
        }
    }

    @Test
    void aFourthClusterWaitsWhileWireTestsBegin() {
        Backlog backlog = new Backlog(List.of(
                entry("a", "cluster"),
                entry("b", "cluster"),
                entry("c", "cluster"),
                entry("d", "cluster"),
                entry("wire", "wire"),
                entry("simulation", "slow")));
        Entry first = backlog.poll(NORMAL).orElseThrow();
        for (String name : List.of("b", "c", "wire")) {
            assertThat(backlog.poll(NORMAL).map(Entry::name)).contains(name);
        }
        assertThat(backlog.poll(NORMAL)).isEmpty();
        backlog.finish(first);
        assertThat(backlog.poll(NORMAL).map(Entry::name)).contains("d");
    }

    @Test
    void theBackgroundWorkerRunsOnlyComputationsAndThenEnds() throws InterruptedException {
        Backlog backlog = new Backlog(List.of(
                entry("process", "process"),
                entry("faults", "cluster", "slow"),
                entry("simulation", "slow"),
                entry("unit")));

        assertThat(backlog.take(BACKGROUND).map(Entry::name)).contains("simulation");
        assertThat(backlog.take(BACKGROUND)).isEmpty();
    }

    @Test
    void aWorkerWaitsUntilAClassMayBeginAndEndsWhenNoneIsLeft() throws Exception {
        Backlog backlog = new Backlog(List.of(entry("a", "process"), entry("b", "process"), entry("c", "process")));
        Entry first = backlog.take(NORMAL).orElseThrow();
        assertThat(backlog.take(NORMAL)).isPresent();
        FutureTask<Optional<Entry>> third = new FutureTask<>(() -> backlog.take(NORMAL));
        Thread worker = new Thread(third);
        worker.start();
        while (worker.getState() != Thread.State.WAITING && !third.isDone()) {
            Thread.sleep(1);
        }

        backlog.finish(first);

        assertThat(third.get().map(Entry::name)).contains("c");
        assertThat(backlog.take(NORMAL)).isEmpty();
    }
}
