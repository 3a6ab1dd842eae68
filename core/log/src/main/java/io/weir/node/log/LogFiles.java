package io.weir.node.log;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Quarantine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Verifies the log and the tables in the data directory of a stopped node. */
public final class LogFiles {
    private LogFiles() {}

    /** One sentence for each damaged file. Changes none of them. Blocks. */
    public static List<String> verify(Path dataDir) throws IOException {
        FileDisk disk = new FileDisk(dataDir);
        TableFiles copies = new TableFiles(dataDir.resolve("tables"), Integer.MAX_VALUE, new Quarantine(dataDir));
        List<String> found = new ArrayList<>();
        try {
            for (TableFiles tables : List.of(disk.tables(), copies)) {
                tables.openUnchanged();
                found.addAll(tables.allDamage());
            }
            if (disk.exists()) {
                LogFile.read(disk).requireTables();
            }
        } catch (DamagedException e) {
            found.add(String.valueOf(e.getMessage()));
        } finally {
            disk.tables().close();
            copies.close();
        }
        return found.stream().distinct().toList();
    }
}
