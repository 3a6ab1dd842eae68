package io.weir.node.log;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the blocks that the {@link Download} of another node asks for, and ends the loans afterwards. Confined to one loop. */
final class Upload {
    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);

    /** After the last block that any node has fetched. */
    private static final long LOAN_MILLIS = 30_000;

    private final TableDisk disk;
    private final Loop loop;
    private final Network network;
    private long fetchedMillis;
    private boolean lending;

    Upload(TableDisk disk, Loop loop, Network network) {
        this.disk = disk;
        this.loop = loop;
        this.network = network;
    }

    void send(TableDisk.Base base, Frame.Fetch fetch) {
        fetchedMillis = loop.millis();
        if (!lending) {
            lending = true;
            loop.schedule(this::endLoans, LOAN_MILLIS);
        }
        disk.worker().execute(() -> {
            try {
                TableDisk.Block block = disk.lend(base, fetch);
                String self = network.self();
                network.send(
                        fetch.origin(),
                        fetch.forServer() ? new Frame.ServerBlock(self, block) : new Frame.ClientBlock(self, block));
            } catch (IOException e) {
                LOG.debug("a block of a table cannot be sent", e);
            }
        });
    }

    private void endLoans() {
        long left = fetchedMillis + LOAN_MILLIS - loop.millis();
        lending = left > 0;
        if (lending) {
            loop.schedule(this::endLoans, left);
            return;
        }
        disk.worker().execute(() -> {
            try {
                disk.endLoans();
            } catch (IOException e) {
                LOG.warn("the copies of tables for other nodes cannot be deleted: {}", e.getMessage());
            }
        });
    }
}
