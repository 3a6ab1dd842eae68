package io.weir.node.telemetry;

import io.weir.node.support.ChannelWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.locks.LockSupport;

/** Writes lines to a pipe that has other writers too, such as the node's own log after {@code 2>&1}. */
final class PipeWrites {
    /** {@code PIPE_BUF} of Linux. The bytes of other writers may land inside a longer write. */
    private static final int MAX_ATOMIC_BYTES = 4096;

    private static final long FULL_PAUSE_NANOS = 10_000_000;

    private PipeWrites() {}

    /** Each write has whole lines: as many as are atomic, or a single longer one. */
    static void write(ByteBuffer lines, FileChannel pipe, ChannelWriter writer) throws IOException {
        int limit = lines.limit();
        try {
            while (lines.hasRemaining()) {
                if (writer.write(pipe, lines.limit(endOfPiece(lines))) == 0) {
                    LockSupport.parkNanos(FULL_PAUSE_NANOS); // the parent process has made the pipe non-blocking
                }
                lines.limit(limit);
            }
        } finally {
            lines.limit(limit);
        }
    }

    private static int endOfPiece(ByteBuffer lines) {
        int max = Math.min(lines.limit(), lines.position() + MAX_ATOMIC_BYTES);
        for (int end = max; end > lines.position(); end--) {
            if (lines.get(end - 1) == '\n') {
                return end;
            }
        }
        int end = max;
        while (end < lines.limit() && lines.get(end - 1) != '\n') {
            end++;
        }
        return end;
    }
}
