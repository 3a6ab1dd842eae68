package io.weir.node.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.audit.AuditRows.Kind;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.AuditReport.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class AuditStoreTest {
    @TempDir
    private Path directory;

    @Test
    void entriesLeaveTheSetAndAreListedInOrderOnCoreAndEdgeNodes() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterLog log = ClusterLog.get(cluster.system(0));
            ClusterAudit core = start(cluster.system(0), "core");
            write(log, 1, 2);
            long version = log.tableVersion();
            write(log, 2, 201);
            Await.until(() -> "an empty set", () -> set(log).isEmpty());
            assertThat(log.tableVersion()).as("caches of consumers stay valid").isEqualTo(version);
            write(log, 0, 1);
            write(log, 201, 203);

            for (ClusterAudit audit : List.of(core, start(cluster.startEdge(0), "edge"))) {
                Await.until(() -> "all entries", () -> audit.oldestFirst("").count() == 203);
                assertThat(audit.oldestFirst("").map(Entry::id)).isEqualTo(ids(0, 203));
                assertThat(audit.oldestFirst(id(199)).map(Entry::id)).isEqualTo(ids(200, 203));
                assertThat(audit.newestFirst(id(198), "").map(Entry::id))
                        .containsExactly(id(202), id(201), id(200), id(199));
                assertThat(audit.newestFirst("", id(2)).map(Entry::id)).containsExactly(id(1), id(0));
            }
        }
    }

    @Test
    void theOldestEntriesAreEvictedFromTheTable() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterLog log = ClusterLog.get(cluster.system(0));
            ClusterAudit audit = start(cluster.system(0), "core");
            write(log, 0, AuditStore.MAX_ENTRIES);
            Await.until(() -> "an empty set", () -> set(log).isEmpty());
            write(log, AuditStore.MAX_ENTRIES, 11_500);
            Await.until(() -> "an empty set", () -> set(log).isEmpty());

            Await.until(() -> "the eviction", () -> audit.oldestFirst("").count() == AuditStore.MAX_ENTRIES);
            assertThat(audit.oldestFirst("").map(Entry::id)).isEqualTo(ids(1_500, 11_500));
            assertThat(log.table(AuditRows.TABLE).scan(Row.NONE, Integer.MAX_VALUE))
                    .hasSize(2 * AuditStore.MAX_ENTRIES);
        }
    }

    @Test
    void anEntryOfTheTableIsNotReplaced() {
        Command command = AuditStore.plan(recent(List.of("a")), new TreeMap<>(Map.of("a", Kind.OTHER)));

        assertThat(command).isEqualTo(Command.of(AuditRows.SET, Map.of("a", "")));
    }

    @Test
    void anIdThatIsTooLongForAKeyStaysInTheSet() {
        Command command = AuditStore.plan(recent(List.of("a".repeat(Row.MAX_KEY_BYTES), "b")), new TreeMap<>());

        assertThat(command.changes()).map(Change::id).containsExactly("b");
    }

    private ClusterAudit start(ActorSystem<?> system, String name) throws IOException {
        return ClusterAudit.start(system, name, directory.resolve(name));
    }

    private static Map<String, String> set(ClusterLog log) {
        return log.read(AuditRows.SET, ClusterLog.PATIENCE)
                .toCompletableFuture()
                .join();
    }

    private static void write(ClusterLog log, int from, int until) {
        Map<String, String> lines = ids(from, until).stream().collect(Collectors.toMap(id -> id, AuditStoreTest::line));
        log.write(Command.of(AuditRows.SET, lines), ClusterLog.PATIENCE)
                .thenCompose(position -> log.await(position.orElseThrow(), ClusterLog.PATIENCE))
                .toCompletableFuture()
                .join();
    }

    private static NavigableMap<String, AuditStore.Recent> recent(List<String> ids) {
        NavigableMap<String, AuditStore.Recent> recent = new TreeMap<>();
        ids.forEach(id -> recent.put(id, new AuditStore.Recent("line", Kind.OTHER)));
        return recent;
    }

    private static List<String> ids(int from, int until) {
        return IntStream.range(from, until).mapToObj(AuditStoreTest::id).toList();
    }

    private static String id(int number) {
        return "%05d".formatted(number);
    }

    private static String line(String id) {
        return AuditLine.of(new Entry(id, "now", "n", "ä", "", "", "PUT", "/", 200, "", 1, 1, List.of(), "", ""));
    }
}
