package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.LoggedRevision;
import io.weir.node.configuration.StartFile;
import io.weir.node.log.Command;
import io.weir.node.log.FileDisk;
import io.weir.node.log.LogRecovery;
import io.weir.node.membership.KnownCores;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.upgrade.OldStores;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a node whose log is damaged or gone a new one. The data directory must be locked. Blocks. */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private Recovery() {}

    /**
     * Keeps a single node from founding an empty cluster over the rest of its data.
     *
     * @param forced {@code --form-cluster}
     * @throws DamagedException with the remedy
     */
    static void beforeStart(NodeSettings settings, boolean forced, InstantSource clock) throws IOException {
        Path dataDir = settings.dataDir();
        try {
            OldStores.completeMarkers(dataDir);
        } catch (IOException e) {
            LOG.debug("the next start tries it again", e);
        }
        if (settings.role() == NodeSettings.Role.EDGE
                || !StartFile.isAlone(settings.cluster())
                || !isLogGone(dataDir)
                || KnownCores.read(dataDir).exists()) {
            return;
        }
        if (!forced) {
            throw new DamagedException(logGone(dataDir)
                    + ". A new log would have no stored consumers, revocations, tokens or counts. To go on with"
                    + " only the stored configuration, start the node with --form-cluster or run `weir recover "
                    + dataDir + "`; then restore a backup."
                    + " A node that belongs to a cluster needs weir.cluster.seeds");
        }
        run(dataDir, dataDir, settings.name(), clock);
    }

    /** Whether the directory has revisions, but neither a log nor data of release 0.3.0 or older. That is normal for an edge node. */
    static boolean isLogGone(Path dataDir) throws IOException {
        return !new FileDisk(dataDir).exists()
                && ConfigControl.hasStoredRevision(dataDir)
                && !OldStores.hasData(dataDir);
    }

    static String logGone(Path dataDir) {
        return dataDir.resolve("log/entries") + " is missing, although the node has stored revisions";
    }

    /** Whether the node has been in a cluster with other core nodes. Changes nothing. */
    static boolean remembersCluster(Path dataDir) throws IOException {
        FileCheck check = new FileCheck();
        return KnownCores.verify(dataDir, check) && check.files() > 0;
    }

    /** See {@link LogRecovery#run}. */
    static LogRecovery.Result run(Path from, Path dataDir, String name, InstantSource clock) throws IOException {
        LoggedRevision stored = ConfigControl.salvagedRevision(dataDir);
        return LogRecovery.run(
                from,
                dataDir,
                name,
                clock.millis(),
                sets -> Command.of(
                                LoggedRevision.SET,
                                newer(LoggedRevision.NONE.after(sets.apply(LoggedRevision.SET)), stored)
                                        .entries())
                        .changes());
    }

    /** A damaged log may have an earlier revision than the node has stored, or only a part of one. */
    static LoggedRevision newer(LoggedRevision logged, LoggedRevision stored) {
        boolean whole = Sha256.hex(logged.text()).equals(logged.mark().hash());
        return whole && logged.mark().number() >= stored.mark().number() ? logged : stored;
    }
}
