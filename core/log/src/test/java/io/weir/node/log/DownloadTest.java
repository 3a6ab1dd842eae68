package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DownloadTest implements Loop, Network {
    private final MemoryTables disk = new MemoryDisk(new Random(1)).tables;
    private final List<String> asked = new ArrayList<>();
    private final List<Set<String>> completed = new ArrayList<>();
    private final Download download = new Download(disk, this, this, true, completed::add);
    private final byte[] rows = Row.pack(List.of(new Row(new byte[] {1}, new byte[] {2, 3, 4})));
    private long millis;

    @Test
    void smallTablesArriveBesideOneLargeTable() {
        download.start("voter", List.of("a", "b", "c", "d", "e"));
        receive("a", 0, 2);
        receive("b", 0, rows.length);
        receive("c", 0, 2);
        receive("d", 0, rows.length);
        assertThat(completed).isEmpty();
        receive("a", 2, rows.length);

        assertThat(asked).containsExactly("a 0", "b 0", "c 0", "d 0", "a 2");
        assertThat(completed).containsExactly(Set.of("a", "b", "d"));
        assertThat(disk.bases()).map(TableDisk.Base::table).containsExactlyInAnyOrder("a", "b", "d");
    }

    @Test
    void afterASilenceItGoesOnWhereItWasUnlessTheSourceIsAnother() {
        download.start("voter", List.of("a"));
        receive("a", 0, 2);
        download.start("voter", List.of("a", "b"));
        millis += 3_000;
        download.start("voter", List.of("a", "b"));
        millis += 3_000;
        download.start("other", List.of("a", "b"));

        assertThat(asked).containsExactly("a 0", "a 2", "a 2", "a 0", "b 0");
    }

    private void receive(String table, int from, int to) {
        download.receive(
                "voter",
                new TableDisk.Block(
                        table,
                        new Position(new History("cluster", 1), 7),
                        from,
                        rows.length,
                        Arrays.copyOfRange(rows, from, to)));
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        throw new AssertionError("it has no timer");
    }

    @Override
    public long millis() {
        return millis;
    }

    @Override
    public String self() {
        return "self";
    }

    @Override
    public void send(String address, Frame frame) {
        Frame.Fetch fetch = (Frame.Fetch) frame;
        asked.add(fetch.table() + " " + fetch.offset());
    }
}
