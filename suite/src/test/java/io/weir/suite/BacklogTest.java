package io.weir.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.suite.TestClasses.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private static Entry entry(String name, String... tags) {
        return new Entry(name, List.of(tags));
    }

    @Test
    void slowClassesBeginFirstAndUnitTestsGoToTheWorkerThatComputes() {
        Backlog backlog = new Backlog(List.of(
                entry("unit"), entry("wire", "wire"), entry("cluster", "cluster"), entry("slow", "wire", "slow")));

        assertThat(backlog.take(true).map(Entry::name)).contains("unit");
        assertThat(backlog.take(false).map(Entry::name)).contains("slow");
        assertThat(backlog.take(true).map(Entry::name)).contains("wire");
        assertThat(backlog.take(false).map(Entry::name)).contains("cluster");
        assertThat(backlog.take(false)).isEmpty();
    }

    @Test
    void aThirdClassWithProcessesWaitsForOneOfTheOthers() {
        Backlog backlog = new Backlog(List.of(entry("a", "process"), entry("b", "process"), entry("c", "process")));
        Entry first = backlog.take(false).orElseThrow();
        assertThat(backlog.take(false)).isPresent();

        assertThat(backlog.take(false)).isEmpty();
        backlog.finish(first);
        assertThat(backlog.take(false).map(Entry::name)).contains("c");
    }
}
