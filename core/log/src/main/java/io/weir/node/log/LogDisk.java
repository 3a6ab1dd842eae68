package io.weir.node.log;

import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;

/**
 * The file of the log, its {@link SyncMark}, and the files of its tables. The methods that throw block, and what they have written survives
 * a power failure.
 */
public interface LogDisk {
    TableDisk tables();

    /** Whether the file exists, or a file that only exists together with it. */
    boolean exists() throws IOException;

    /** 0 if there is no file. */
    long size() throws IOException;

    /** Fewer bytes at the end of the file. */
    byte[] read(long offset, int length) throws IOException;

    /** A crash can leave any part of the bytes. */
    void append(byte[] bytes) throws IOException;

    void truncate(long size) throws IOException;

    /** A crash leaves either the old file or the new one. */
    void replace(Iterator<byte[]> content) throws IOException;

    Optional<byte[]> readMark() throws IOException;

    /** The bytes fit in one sector and always have the same length, so a crash leaves either the old or the new ones. */
    void writeMark(byte[] bytes) throws IOException;

    /** For messages. */
    String markName();

    /** Keeps a copy of the file for the operator. */
    void keepCopy() throws IOException;

    /** Keeps the end of the file from this offset on for the operator, and returns where. */
    String keepEnd(long offset) throws IOException;

    /**
     * Keeps the damaged file and its mark for the operator. Both stay until they are replaced.
     *
     * @param withTables the tables are moved there too
     */
    void setAside(String reason, boolean withTables) throws IOException;

    /** What an operator can do if no other node has the data. */
    String remedy();
}
