package io.weir.node.log;

import java.io.IOException;
import java.util.Iterator;

/** The file of the log, and those of its tables. The methods that throw block, and what they have written survives a power failure. */
public interface LogDisk {
    TableDisk tables();

    /** 0 if there is no file. */
    long size() throws IOException;

    /** Fewer bytes at the end of the file. */
    byte[] read(long offset, int length) throws IOException;

    /** A crash can leave any part of the bytes. */
    void append(byte[] bytes) throws IOException;

    void truncate(long size) throws IOException;

    /** A crash leaves either the old file or the new one. */
    void replace(Iterator<byte[]> content) throws IOException;

    /** Keeps a copy of the file for the operator. */
    void keepCopy() throws IOException;
}
