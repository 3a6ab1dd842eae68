package io.weir.node.status;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Whether the JVM has started from the class archive that the launcher has made. */
enum ClassArchive {
    IN_USE,
    /** The launcher had none, or was told not to use it. */
    NONE,
    /** The JVM was given one, and does not use it. */
    REJECTED;

    /** Blocks. */
    static ClassArchive ofProcess() {
        String flag = System.getProperty("weir.archive", "");
        try {
            return of(flag, Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1));
        } catch (IOException notLinux) {
            // This is also true if only the JDK's own archive is in use.
            boolean shares = System.getProperty("java.vm.info", "").contains("sharing");
            return flag.isEmpty() ? NONE : shares ? IN_USE : REJECTED;
        }
    }

    /**
     * @param flag the launcher's, which ends with the path of the archive; empty if it has given none
     * @param mappings the files that the process has mapped, with their paths
     */
    static ClassArchive of(String flag, String mappings) {
        if (flag.isEmpty()) {
            return NONE;
        }
        // The folder may be a link.
        return mappings.contains("/" + flag.substring(flag.lastIndexOf('/') + 1)) ? IN_USE : REJECTED;
    }
}
