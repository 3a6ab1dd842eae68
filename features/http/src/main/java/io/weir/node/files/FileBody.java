package io.weir.node.files;

import io.weir.policy.api.StreamingResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A range of an open file, read part by part at the pace of one client. Confined to the request's loop, except for the reads. */
final class FileBody implements StreamingResponse.Body {
    private static final Logger LOG = LoggerFactory.getLogger(FileBody.class);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final OpenFile file;
    private final long start;
    private final long length;
    private final Executor disk;
    private ByteBuffer part = NOTHING;

    /** What the sender last asked for, which is little for a slow client or when memory is short. */
    private int wanted;

    private boolean reading;
    private boolean entered;
    private boolean aborted;
    private Runnable waiting = () -> {};

    FileBody(OpenFile file, long start, long length, Executor disk) {
        this.file = file;
        this.start = start;
        this.length = length;
        this.disk = disk;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public ByteBuffer from(long position, int max) {
        wanted = max;
        ByteBuffer next = part.slice(part.position(), Math.min(max, part.remaining()));
        if (next.remaining() == part.remaining()) {
            part = NOTHING;
        } else {
            part.position(part.position() + next.remaining());
        }
        return next;
    }

    @Override
    public boolean isAborted() {
        return aborted;
    }

    @Override
    public void await(long position, Executor loop, Runnable then) {
        waiting = then;
        if (reading) {
            return;
        }
        reading = true;
        int count = wanted;
        disk.execute(() -> {
            ByteBuffer read = read(position, count);
            loop.execute(() -> {
                reading = false;
                part = read;
                aborted = !read.hasRemaining();
                waiting.run();
            });
        });
    }

    /** Empty if the file has been overwritten, or cannot be read. */
    private ByteBuffer read(long position, int count) {
        try {
            return file.read(start + position, count);
        } catch (IOException e) {
            if (file.isOpen()) {
                LOG.warn("a file cannot be read to its end: {}", e.toString());
            }
            return NOTHING;
        }
    }

    @Override
    public void enter() {
        entered = true;
    }

    /** For a request that ended before the response began. */
    void closeIfUnused() {
        if (!entered) {
            leave();
        }
    }

    @Override
    public void leave() {
        disk.execute(() -> {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("a file cannot be closed: {}", e.toString());
            }
        });
    }
}
