package io.weir.node.log;

import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the closed layers of {@link Tables} into their bases, away from the loop. Confined to one loop. */
final class TableMerger {
    private static final Logger LOG = LoggerFactory.getLogger(TableMerger.class);

    /** A node that fetches bases needs a moment in which none of them changes, after its last block. */
    private static final long HOLD_MILLIS = 3_000;

    private static final long RETRY_MILLIS = 2_000;

    /** In multiples of {@link TableDisk#memoryBytes}: from here on, the heap matters more than a node that fetches. */
    private static final int URGENT = 2;

    private final TableDisk disk;
    private final Loop loop;
    private final Object merging = new Object();
    private long heldUntil = Long.MIN_VALUE;
    private Runnable next = () -> {};
    private boolean busy;
    private boolean failing;
    private volatile boolean closed;

    private record Job(LayeredTable table, Layer layer) {}

    TableMerger(TableDisk disk, Loop loop) {
        this.disk = disk;
        this.loop = loop;
    }

    /** Whether the closed layers take so much heap that no more changes may be applied. */
    boolean isFull(Tables tables) {
        return tables.backlog() > disk.maxBacklogBytes();
    }

    /** Another node is fetching a base. */
    void hold() {
        heldUntil = loop.millis() + HOLD_MILLIS;
    }

    /** @param until a base must not pass the snapshot on disk, because the entries after that are applied again at a start */
    void merge(Tables tables, long until) {
        next = () -> merge(tables, until);
        List<Job> jobs = busy || closed ? List.of() : jobs(tables, until);
        if (jobs.isEmpty()) {
            return;
        }
        busy = true;
        if (loop.millis() < heldUntil && tables.backlog() < (long) URGENT * disk.memoryBytes()) {
            loop.schedule(this::resume, HOLD_MILLIS / 6);
            return;
        }
        disk.worker().execute(() -> {
            try {
                run(jobs, tables);
                loop.execute(() -> {
                    failing = false;
                    tables.dropMerged();
                    resume();
                });
            } catch (IOException e) {
                loop.execute(() -> failed(e));
            }
        });
    }

    /** The same on this thread. Blocks. */
    void mergeNow(Tables tables, long until) throws IOException {
        run(jobs(tables, until), tables);
        tables.dropMerged();
    }

    private static List<Job> jobs(Tables tables, long until) {
        return tables.all().stream()
                .flatMap(table -> table.layers().stream()
                        .filter(layer -> layer.end() != 0 && layer.end() <= until)
                        .map(layer -> new Job(table, layer)))
                .toList();
    }

    private void run(List<Job> jobs, Tables tables) throws IOException {
        synchronized (merging) {
            for (Job job : jobs) {
                if (!closed) {
                    job.table.merge(job.layer, tables.position().history());
                }
            }
        }
    }

    private void failed(IOException e) {
        if (!failing) {
            LOG.error("{} cannot be written: {}. The changes stay in memory until it can", disk, e.getMessage());
        }
        failing = true;
        loop.schedule(this::resume, RETRY_MILLIS);
    }

    private void resume() {
        busy = false;
        next.run();
    }

    /** Returns when no base changes any more. Blocks. */
    void close() {
        synchronized (merging) {
            closed = true;
        }
    }
}
