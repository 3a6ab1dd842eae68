package io.weir.node.events;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The replicated log, for threads that may wait. Its methods throw if no majority replies. */
public record BlockingLog(ClusterLog log) {
    private static final int PAGE = 500;

    public byte[] get(String table, byte[] key) {
        return log.get(table, List.of(key))
                .toCompletableFuture()
                .join()
                .rows()
                .getFirst()
                .value();
    }

    public List<Row> scan(String table, byte[] from, int limit) {
        return log.scan(table, from, limit).toCompletableFuture().join();
    }

    public void forEach(String table, byte[] from, Consumer<Row> reader) {
        stream(table, from, PAGE).forEach(reader);
    }

    /** The rows from this key on. Each page is read when it is needed. */
    public Stream<Row> stream(String table, byte[] from, int pageRows) {
        return Stream.iterate(
                        scan(table, from, pageRows),
                        page -> !page.isEmpty(),
                        page -> page.size() < pageRows
                                ? List.of()
                                : scan(table, page.get(pageRows - 1).nextKey(), pageRows))
                .flatMap(List::stream);
    }

    /** Returns whether its conditions held. */
    public boolean write(Command command) {
        return log.writeRows(command, ClusterLog.TIMEOUT)
                .toCompletableFuture()
                .join()
                .isPresent();
    }

    void writeAll(List<Command> commands) {
        commands.stream()
                .map(command -> log.writeRows(command, ClusterLog.TIMEOUT).toCompletableFuture())
                .toList()
                .forEach(CompletableFuture::join);
    }

    public void catchUp() {
        log.catchUp(ClusterLog.TIMEOUT).toCompletableFuture().join();
    }
}
