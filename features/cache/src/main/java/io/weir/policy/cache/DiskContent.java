package io.weir.policy.cache;

import io.weir.policy.api.Caches.Purge;
import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.MemoryEntry.EntryBytes;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.disk.DiskIndex;
import io.weir.policy.cache.disk.DiskLog;
import io.weir.policy.cache.disk.PurgeSyncMarker;
import io.weir.protocol.http.HeaderName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Interprets the records of a cache's disk log. A response that precedes a purge in the log is checked against it;
 * later ones were checked before they were written. One writer thread, any number of readers.
 */
final class DiskContent {
    private static final Logger LOG = LoggerFactory.getLogger(DiskContent.class);
    private static final int RESPONSE = 1;
    private static final int DROPPED = 2;
    private static final int PURGE = 3;
    private static final int SIGNPOST = 4;
    private static final int MAX_PURGES = 1024;
    private static final int MAX_ENTRIES = 1_000_000;
    private static final int MAX_TAGS_LENGTH = 8 << 10;
    private static final long AHEAD_MILLIS = 5_000;

    private final DiskLog log;
    private final DiskIndex index = new DiskIndex();
    private final List<Marker> before = new ArrayList<>();
    private final PurgeSyncMarker.Mark mark;
    private long firstOfThisRun;
    private boolean wasDamaged;

    /** A purge from an earlier run of the node. */
    private record Marker(long place, Purge purge) {}

    /** @param corrupt whether the record is corrupt */
    record DiskRead(@Nullable CacheValue held, boolean corrupt) {
        private static final DiskRead NOTHING = new DiskRead(null, false);
        private static final DiskRead SPOILT = new DiskRead(null, true);
    }

    private DiskContent(DiskLog log, PurgeSyncMarker.Mark mark) {
        this.log = log;
        this.mark = mark;
    }

    /** Loads existing content if it may still be valid; {@link #settle} makes the final decision. */
    static DiskContent open(DiskLog log, PurgeSyncMarker alive, long nowMillis) throws IOException {
        DiskContent content = new DiskContent(log, alive.read());
        content.wasDamaged = content.mark.isRecent(nowMillis) && !content.isReadable();
        if (!content.mark.isRecent(nowMillis) || content.wasDamaged) {
            alive.invalidate();
            content.index.clear();
            content.before.clear();
            log.dropAll();
        }
        content.firstOfThisRun = log.beginSegment();
        return content;
    }

    /**
     * Called once purges are synchronized. Drops content from earlier runs if the cluster may have forgotten a purge,
     * or if former members that may have recorded one are gone.
     */
    void settle(PurgeSyncMarker alive, long nowMillis, boolean alone) throws IOException {
        if (mark.isRecent(nowMillis) && (mark.alone() || !alone)) {
            return;
        }
        alive.invalidate();
        index.dropBelow(firstOfThisRun);
        log.dropBelow(firstOfThisRun);
    }

    private boolean isReadable() {
        try {
            return log.read(this::found);
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("the cache files on disk cannot be read", e);
            return false;
        }
    }

    private void found(int kind, byte[] meta, long place) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(meta));
        switch (kind) {
            case RESPONSE, SIGNPOST -> index.put(CacheSlot.hash(in.readUTF()), place);
            case DROPPED -> index.remove(CacheSlot.hash(in.readUTF()));
            case PURGE -> before.add(new Marker(place, new Purge(Purge.Kind.valueOf(in.readUTF()), in.readUTF())));
            default -> throw new IOException("a record of the unknown kind " + kind);
        }
    }

    /** Whether the content of earlier runs was dropped because of damage. */
    boolean wasDamaged() {
        return wasDamaged;
    }

    /** Also drops all that is older, because the damaged part may have been a purge. */
    void dropDamaged(List<Path> files) throws IOException {
        long end = files.stream().mapToLong(DiskLog::after).max().orElse(0);
        index.dropBelow(end);
        log.dropDamaged(end);
    }

    void noteLengths() throws IOException {
        log.noteLengths();
    }

    boolean has(long hash) {
        return index.get(hash) != DiskIndex.NONE;
    }

    long count() {
        return index.count();
    }

    long bytes() {
        return log.bytes();
    }

    private static byte[] meta(String... texts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (String text : texts) {
            out.writeUTF(text);
        }
        return bytes.toByteArray();
    }

    void write(String key, CachedResponse stored, int checked, long nowMillis) throws IOException {
        String tags = String.join(" ", stored.place().tags());
        if (tags.length() > MAX_TAGS_LENGTH) {
            drop(key);
            return;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(key);
        out.writeUTF(stored.route());
        out.writeInt(checked);
        out.writeLong(nowMillis - (System.nanoTime() - stored.arrivedNanos()) / 1_000_000);
        out.writeLong(stored.lifetime());
        out.writeLong(stored.initialAge());
        out.writeLong(stored.head().nowSeconds());
        out.writeUTF(tags);
        out.writeInt(stored.headBytes().length);
        List<ByteBuffer> parts = new ArrayList<>();
        parts.add(ByteBuffer.wrap(stored.headBytes()));
        StoredBody body = stored.body();
        for (long at = 0; at < body.length(); ) {
            ByteBuffer part = body.from(at, Integer.MAX_VALUE);
            at += part.remaining();
            parts.add(part);
        }
        append(key, RESPONSE, bytes.toByteArray(), parts.toArray(ByteBuffer[]::new));
    }

    void write(String key, Variants variants) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(key);
        out.writeLong(variants.generation());
        out.writeInt(variants.names().size());
        for (HeaderName field : variants.names()) {
            out.writeUTF(field.toString());
        }
        append(key, SIGNPOST, bytes.toByteArray());
    }

    private void append(String key, int kind, byte[] meta, ByteBuffer... body) throws IOException {
        long oldest = log.oldestPosition();
        index.put(CacheSlot.hash(key), log.append(kind, meta, body));
        if (index.count() > MAX_ENTRIES) {
            log.dropOldest();
        }
        if (log.oldestPosition() != oldest) {
            index.dropBelow(log.oldestPosition());
        }
    }

    void drop(String key) throws IOException {
        if (index.remove(CacheSlot.hash(key))) {
            log.append(DROPPED, meta(key));
        }
    }

    /** Removes the entry for this run only: a hash is not enough to persist the removal. */
    void forget(long hash) {
        index.remove(hash);
    }

    void purge(Purge purge) throws IOException {
        if (purge.kind() == Purge.Kind.ALL) {
            index.clear();
            log.dropOlder();
        } else {
            log.append(PURGE, meta(purge.kind().name(), purge.value()));
        }
    }

    DiskRead read(String key, long nowMillis) throws IOException {
        long place = index.get(CacheSlot.hash(key));
        if (place == DiskIndex.NONE) {
            return DiskRead.NOTHING;
        }
        DiskLog.Found found = log.read(place);
        if (found == null) {
            index.remove(CacheSlot.hash(key));
            return log.has(place) ? DiskRead.SPOILT : DiskRead.NOTHING;
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(found.meta()));
        if (!in.readUTF().equals(key)) {
            return DiskRead.NOTHING;
        }
        CacheValue held = found.kind() == SIGNPOST ? variants(in) : stored(in, key, found.body(), place, nowMillis);
        return new DiskRead(held, false);
    }

    private static Variants variants(DataInputStream in) throws IOException {
        long generation = in.readLong();
        HeaderName[] names = new HeaderName[in.readInt()];
        for (int i = 0; i < names.length; i++) {
            names[i] = HeaderName.of(in.readUTF());
        }
        return new Variants(generation, List.of(names));
    }

    private @Nullable CachedResponse stored(DataInputStream in, String key, byte[] bytes, long place, long nowMillis)
            throws IOException {
        String route = in.readUTF();
        int checked = in.readInt();
        long ago = nowMillis - in.readLong();
        long lifetime = in.readLong();
        long initialAge = in.readLong();
        long nowSeconds = in.readLong();
        String tags = in.readUTF();
        int headLength = in.readInt();
        PurgeTarget where = PurgeTarget.of(key, tags.isEmpty() ? List.of() : List.of(tags.split(" ", -1)));
        boolean earlier = place < firstOfThisRun;
        if (ago < -AHEAD_MILLIS || earlier && isPurged(where, place)) {
            return null;
        }
        byte[] head = Arrays.copyOf(bytes, headLength);
        StoredBody body = StoredBody.of(ByteBuffer.wrap(bytes, headLength, bytes.length - headLength));
        long arrived = System.nanoTime() - Math.max(0, ago) * 1_000_000;
        return new CachedResponse(
                null,
                body,
                key,
                route,
                where,
                EntryBytes.head(head, nowSeconds),
                head,
                lifetime,
                initialAge,
                arrived,
                earlier ? 0 : checked & 0xFFFFFFFFL);
    }

    /** Also true if it can no longer be determined. */
    private boolean isPurged(PurgeTarget where, long place) {
        int later = 0;
        for (Marker marker : before) {
            if (marker.place > place) {
                later++;
                if (later > MAX_PURGES || where.matches(marker.purge)) {
                    return true;
                }
            }
        }
        return false;
    }
}
