package io.weir.node.log;

import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the base of one table from a voter, block by block. Its caller asks again for as long as it lacks one. Confined to one loop. */
final class Download {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);
    private static final long SILENCE_MILLIS = 3_000;

    private final TableDisk disk;
    private final Loop loop;
    private final Network network;
    private final boolean forServer;
    private final Consumer<String> onComplete;
    private String source = "";
    private String table = "";
    private Position position = Position.NONE;
    private long offset;
    private long askedMillis;
    private boolean writing;
    private boolean failing;

    /** @param onComplete gets the name of the table */
    Download(TableDisk disk, Loop loop, Network network, boolean forServer, Consumer<String> onComplete) {
        this.disk = disk;
        this.loop = loop;
        this.network = network;
        this.forServer = forServer;
        this.onComplete = onComplete;
    }

    boolean isUnderWay() {
        return writing || !table.isEmpty() && loop.millis() - askedMillis < SILENCE_MILLIS;
    }

    void start(String from, String name) {
        if (!isUnderWay()) {
            offset = from.equals(source) && name.equals(table) ? offset : 0;
            source = from;
            table = name;
            ask();
        }
    }

    private void ask() {
        askedMillis = loop.millis();
        network.send(
                source,
                new Frame.Fetch(
                        network.self(),
                        forServer,
                        table,
                        offset,
                        disk.newest(table).orElse(null)));
    }

    void receive(String from, TableDisk.Block block) {
        if (writing || !from.equals(source) || !block.table().equals(table) || block.offset() != offset) {
            return;
        }
        if (offset > 0 && !block.position().equals(position)) {
            offset = 0;
            ask();
            return;
        }
        position = block.position();
        writing = true;
        disk.worker().execute(() -> {
            try {
                disk.receive(block);
                loop.execute(() -> written(block));
            } catch (IOException e) {
                loop.execute(() -> failed(e));
            }
        });
    }

    private void written(TableDisk.Block block) {
        writing = false;
        offset = block.end();
        if (offset < block.size()) {
            ask();
        } else {
            LOG.info("{} MiB of the table {} have been fetched from {}", block.size() >> 20, table, source);
            failing = false;
            table = "";
            onComplete.accept(block.table());
        }
    }

    private void failed(IOException e) {
        if (!failing) {
            LOG.error(
                    "the table {} cannot be stored in {}: {}. This node is behind the cluster until it can",
                    table,
                    disk,
                    e.getMessage());
        }
        failing = true;
        writing = false;
        offset = 0;
    }
}
