package io.weir.node.app.demo;

import io.weir.node.app.Main;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Main class of demo child processes. Runs {@link Main} and exits when the parent dies, which it detects as end of file
 * on the standard input pipe.
 */
public final class ParentWatchdog {
    /** The argument meaning "nothing to remove". */
    static final String KEEP = "-";

    private static final int PARENT_GONE = 3;

    private ParentWatchdog() {}

    /** @param args the folder to remove if the parent is gone, or {@link #KEEP}; then a command line for {@link Main} */
    public static void main(String[] args) {
        Thread watch = new Thread(() -> exitWithParent(args[0]), "demo-tether");
        watch.setDaemon(true);
        watch.start();
        Main.main(Arrays.copyOfRange(args, 1, args.length));
    }

    private static void exitWithParent(String folder) {
        try {
            while (System.in.read() >= 0) {
                // The parent never writes; end of stream signals its exit.
            }
        } catch (IOException _) {
            // A broken pipe also means that the parent is gone.
        }
        if (!folder.equals(KEEP)) {
            Folders.remove(Path.of(folder));
        }
        Runtime.getRuntime().halt(PARENT_GONE);
    }
}
