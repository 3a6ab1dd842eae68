package io.weir.node.log;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the bases of tables from a voter, block by block. Most fit in one block, and would mainly wait for round trips, so it asks for
 * several at once. Only one with more blocks is under way at a time. Its caller asks again for as long as it lacks one. Confined to one loop.
 */
final class Download {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);
    private static final long SILENCE_MILLIS = 3_000;

    /** The other messages of that voter queue behind their first blocks. */
    private static final int MAX_TABLES = 4;

    private final TableDisk disk;
    private final Loop loop;
    private final Network network;
    private final boolean forServer;
    private final Consumer<Set<String>> onComplete;
    private final Map<String, Transfer> transfers = new TreeMap<>();
    private final Set<String> fetched = new HashSet<>();
    private String source = "";
    private long activeMillis;
    private boolean failing;

    private static final class Transfer {
        Position position = Position.NONE;
        long offset;
        boolean large;
        boolean writing;
    }

    /** @param onComplete gets the names of the tables when the last of them has arrived */
    Download(TableDisk disk, Loop loop, Network network, boolean forServer, Consumer<Set<String>> onComplete) {
        this.disk = disk;
        this.loop = loop;
        this.network = network;
        this.forServer = forServer;
        this.onComplete = onComplete;
    }

    boolean isUnderWay() {
        return transfers.values().stream().anyMatch(transfer -> transfer.writing)
                || !transfers.isEmpty() && loop.millis() - activeMillis < SILENCE_MILLIS;
    }

    /** Goes on only with those that were interrupted, if there are any and the source is the same. */
    void start(String from, List<String> tables) {
        if (!isUnderWay()) {
            transfers.keySet().retainAll(from.equals(source) ? tables : List.of());
            source = from;
            fetched.clear();
            if (transfers.isEmpty()) {
                tables.stream().limit(MAX_TABLES).forEach(table -> transfers.put(table, new Transfer()));
            }
            transfers.forEach(this::ask);
        }
    }

    private void ask(String table, Transfer transfer) {
        activeMillis = loop.millis();
        network.send(
                source,
                new Frame.Fetch(
                        network.self(),
                        forServer,
                        table,
                        transfer.offset,
                        disk.newest(table).orElse(null)));
    }

    void receive(String from, TableDisk.Block block) {
        Transfer transfer = transfers.get(block.table());
        if (transfer == null || transfer.writing || !from.equals(source) || block.offset() != transfer.offset) {
            return;
        }
        if (transfer.offset > 0 && !block.position().equals(transfer.position)) {
            transfer.offset = 0;
            ask(block.table(), transfer);
            return;
        }
        activeMillis = loop.millis();
        if (!transfer.large && !block.isWhole()) {
            if (transfers.values().stream().anyMatch(other -> other.large)) {
                transfers.remove(block.table());
                return;
            }
            transfer.large = true;
        }
        transfer.position = block.position();
        transfer.writing = true;
        disk.worker().execute(() -> {
            try {
                disk.receive(block);
                loop.execute(() -> written(transfer, block));
            } catch (IOException e) {
                loop.execute(() -> failed(transfer, block.table(), e));
            }
        });
    }

    private void written(Transfer transfer, TableDisk.Block block) {
        transfer.writing = false;
        transfer.offset = block.end();
        if (transfer.offset < block.size()) {
            ask(block.table(), transfer);
            return;
        }
        LOG.info("{} MiB of the table {} have been fetched from {}", block.size() >> 20, block.table(), source);
        transfers.remove(block.table());
        fetched.add(block.table());
        if (transfers.isEmpty()) {
            failing = false;
            onComplete.accept(Set.copyOf(fetched));
        }
    }

    private void failed(Transfer transfer, String table, IOException e) {
        if (!failing) {
            LOG.error(
                    "the table {} cannot be stored in {}: {}. This node is behind the cluster until it can",
                    table,
                    disk,
                    e.getMessage());
        }
        failing = true;
        transfer.writing = false;
        transfer.offset = 0;
    }
}
