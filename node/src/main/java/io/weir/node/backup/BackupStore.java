package io.weir.node.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Where the files of one schedule are kept. Its methods block. */
interface BackupStore {
    /** A local folder for a file that is not complete yet. */
    Path workFolder() throws IOException;

    /** Stores a file of the work folder durably, and whole or not at all. It may move the file. */
    void put(String name, Path file) throws IOException;

    /** The names with this start. */
    List<String> list(String start) throws IOException;

    void delete(String name) throws IOException;
}
