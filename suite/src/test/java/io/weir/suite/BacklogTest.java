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
    void slowClassesBeginFirstAndThenThoseThatStartTheMost() {
        Backlog backlog = new Backlog(List.of(
                entry("unit"), entry("wire", "wire"), entry("cluster", "cluster"), entry("slow", "wire", "slow")));

        for (String name : List.of("slow", "cluster", "wire", "unit")) {
            assertThat(backlog.take().map(Entry::name)).contains(name);
        }
        assertThat(backlog.take()).isEmpty();
    }

    @Test
    void aThirdClassWithProcessesWaitsForOneOfTheOthers() {
        Backlog backlog = new Backlog(List.of(entry("a", "process"), entry("b", "process"), entry("c", "process")));
        Entry first = backlog.take().orElseThrow();
        assertThat(backlog.take()).isPresent();

        assertThat(backlog.take()).isEmpty();
        backlog.finish(first);
        assertThat(backlog.take().map(Entry::name)).contains("c");
    }

    @Test
    void theLightestClassesRunWhileOthersWithProcessesWait() {
        Backlog backlog = new Backlog(List.of(
                entry("a", "process"),
                entry("b", "process"),
                entry("c", "process"),
                entry("faults", "cluster", "slow"),
                entry("cluster", "cluster"),
                entry("unit")));

        for (String name : List.of("a", "b", "unit", "cluster", "faults")) {
            assertThat(backlog.take().map(Entry::name)).contains(name);
        }
    }
}
