package io.weir.node.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes as many bytes as there is room for, then fails as a full disk does. */
public final class SmallDisk implements ChannelWriter {
    private int room = Integer.MAX_VALUE;

    public synchronized void setRoom(int bytes) {
        room = bytes;
    }

    @Override
    public synchronized int write(FileChannel channel, ByteBuffer bytes) throws IOException {
        if (room == 0) {
            throw new IOException("No space left on device");
        }
        int written = channel.write(bytes.slice(bytes.position(), Math.min(room, bytes.remaining())));
        bytes.position(bytes.position() + written);
        room -= written;
        return written;
    }
}
