package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.node.log.FileDisk;
import io.weir.node.log.LogFiles;
import io.weir.node.log.LogRecovery;
import io.weir.node.support.Quarantine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** {@code weir recover DIR}. */
final class RecoverCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "recover",
            "DIR",
            """
            Makes a new log of what can still be read of a damaged one. The node must be stopped.
            Exit status: 0 recovered or intact, 2 nothing was done.
            DIR: the node's data directory.""",
            new Option(
                    "--from FOLDER",
                    "A folder of DIR/damaged with the log that the node has set aside. Only for a cluster without a node whose log is intact."));

    private static final int ERROR = 2;

    private final Path dataDir;
    private final @Nullable Path from;

    RecoverCommand(Arguments given) {
        dataDir = Path.of(given.operand(0));
        from = given.path("from").orElse(null);
    }

    @Override
    public Integer call() {
        try {
            DataDirectory held = DataDirectory.openExisting(dataDir);
            try {
                NativeLibraries.chooseFolder(dataDir);
                recover(System.out);
                return 0;
            } finally {
                held.close();
            }
        } catch (IOException e) {
            System.err.println("weir recover: " + e.getMessage());
            return ERROR;
        }
    }

    private void recover(PrintStream out) throws IOException {
        // An edge node fetches its copies of tables again.
        List<String> damage = LogFiles.verify(dataDir).stream()
                .filter(reason -> !reason.startsWith(dataDir.resolve("tables").toString()))
                .toList();
        Path folder = from;
        if (folder != null) {
            checkSource(folder, damage.isEmpty());
            out.println(
                    "Warning: this node becomes the only voter. The other nodes give up their logs when they reach it, even intact ones.");
        } else if (!needsRecovery(damage, out)) {
            return;
        }
        LogRecovery.Result result =
                Recovery.run(folder == null ? dataDir : folder, dataDir, "recovered", InstantSource.system());
        out.println("The log is recovered."
                + (result.losses().isEmpty() ? " No loss was found in its files." : " Losses:"));
        result.losses().forEach(loss -> out.println("- " + loss));
        if (folder != null) {
            out.println("Changes that only other nodes had are lost.");
        }
        if (folder != null || !result.losses().isEmpty()) {
            out.println(
                    "Lost changes can make revoked or deleted keys and admin tokens valid again, and lower counts and spending."
                            + " Repeat them, or restore a backup, before clients reach the node. "
                            + dataDir.resolve("audit") + " lists the changes made through this node.");
        }
        out.println("The old files are in " + result.kept() + (folder == null ? "." : " and " + folder + "."));
    }

    private boolean needsRecovery(List<String> damage, PrintStream out) throws IOException {
        boolean remembersCluster = Recovery.remembersCluster(dataDir);
        if (!remembersCluster && Recovery.isLogGone(dataDir)) {
            out.println(Recovery.logGone(dataDir));
            return true;
        }
        if (damage.isEmpty()) {
            out.println(
                    !new FileDisk(dataDir).exists()
                            ? "The node has no log, and nothing was changed."
                            : LogRecovery.hasEntries(dataDir)
                                    ? "The log is intact, and nothing was changed."
                                    : "The log is intact and empty, and nothing was changed. The node gets its entries when a majority admits it; without one, see --from.");
            return false;
        }
        if (LogRecovery.hasOtherVoters(dataDir, remembersCluster)) {
            throw new IOException(damage.getFirst()
                    + ". Nothing was changed, because other voters have this log: start the node, and it repairs itself."
                    + " If no node with an intact log is left, stop it again, and use --from with the folder that it has made in "
                    + dataDir.resolve(Quarantine.FOLDER));
        }
        damage.forEach(out::println);
        return true;
    }

    private void checkSource(Path folder, boolean intact) throws IOException {
        if (!Files.exists(folder.resolve(Quarantine.REASON)) || !new FileDisk(folder).exists()) {
            throw new IOException("--from: " + folder + " has no log (expected a folder of "
                    + dataDir.resolve(Quarantine.FOLDER) + ")");
        }
        if (intact && LogRecovery.hasEntries(dataDir)) {
            throw new IOException(
                    "the node's log is intact and has entries, so --from would undo changes. Nothing was changed."
                            + " To go on without the other voters, start the node with --form-cluster");
        }
    }
}
