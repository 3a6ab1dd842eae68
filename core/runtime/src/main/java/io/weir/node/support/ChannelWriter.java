package io.weir.node.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** {@link FileChannel#write(ByteBuffer)}, which tests replace with a disk that fills up. */
public interface ChannelWriter {
    int write(FileChannel channel, ByteBuffer bytes) throws IOException;
}
