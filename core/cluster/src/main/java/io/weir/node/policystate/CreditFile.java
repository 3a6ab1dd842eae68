package io.weir.node.policystate;

import io.weir.node.policystate.decide.SumCounter;
import io.weir.node.policystate.decide.SumKey;
import io.weir.node.support.PrivateFiles;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the credit of sums in a mapped file, so that the successor of a killed process can return it. Requests change the file's memory
 * as they would change an atomic number.
 *
 * <p>Only the kernel's own pages are known to be current. After a restart of the machine, or in a copy, the file may show credit that has
 * been used. So its first slot has a hash of the boot and the inode, and a file with another one is ignored. Each further slot has a key,
 * its credit and what is unreported. Confined to one thread, except for the counters.
 */
final class CreditFile {
    private static final Logger LOG = LoggerFactory.getLogger(CreditFile.class);
    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int CREDIT = 24;
    private static final int UNREPORTED = 32;
    private static final int SLOT = 40;
    private static final int CHUNK = 4096 * SLOT;

    private final Path file;
    private final Deque<Slot> free = new ArrayDeque<>();
    /** A request may still use the counters of an account that the ledger has dropped, so the collector frees a slot. */
    private final Map<Reference<?>, Slot> taken = new HashMap<>();

    private final ReferenceQueue<Object> unused = new ReferenceQueue<>();
    private long length;
    private boolean unavailable = !Files.exists(BOOT);

    record Left(SumKey key, long credit, long unreported) {}

    private record Slot(ByteBuffer chunk, int offset) {}

    CreditFile(Path file) {
        this.file = file;
    }

    /** What the last process has left. It deletes the file, so nothing is returned twice. Call it first. Blocks. */
    List<Left> takeLeft() {
        List<Left> left = new ArrayList<>();
        if (unavailable || !Files.exists(file)) {
            return left;
        }
        try {
            byte[] identity = identity();
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
            Files.delete(file);
            boolean current =
                    bytes.limit() >= SLOT && Arrays.equals(identity, Arrays.copyOf(bytes.array(), identity.length));
            for (int at = SLOT; current && at + SLOT <= bytes.limit(); at += SLOT) {
                long credit = bytes.getLong(at + CREDIT);
                long unreported = bytes.getLong(at + UNREPORTED);
                if (credit != 0 || unreported != 0) {
                    SumKey key = new SumKey(bytes.getLong(at), bytes.getLong(at + 8), bytes.getLong(at + 16));
                    left.add(new Left(key, credit, unreported));
                }
            }
        } catch (IOException e) {
            giveUp(e);
        }
        return left;
    }

    private byte[] identity() throws IOException {
        Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return Sha256.of((Files.readString(BOOT) + inode).getBytes(StandardCharsets.UTF_8));
    }

    private void giveUp(IOException cause) {
        unavailable = true;
        LOG.warn("{} cannot be used, so a crash would lose this node's credit of budgets: {}", file, cause.toString());
    }

    /** Blocks when the file grows. */
    SumCounter.Pair open(SumKey key) {
        for (Reference<?> gone = unused.poll(); gone != null; gone = unused.poll()) {
            free.add(Objects.requireNonNull(taken.remove(gone)));
        }
        if (free.isEmpty() && !unavailable) {
            grow();
        }
        Slot slot = free.poll();
        if (slot == null) {
            return SumCounter.Pair.inHeap();
        }
        Object owner = new Object();
        taken.put(new PhantomReference<>(owner, unused), slot);
        SumCounter.Pair pair = new SumCounter.Pair(
                new Mapped(slot.chunk, slot.offset + CREDIT, owner),
                new Mapped(slot.chunk, slot.offset + UNREPORTED, owner));
        pair.credit().getAndSet(0);
        pair.unreported().getAndSet(0);
        slot.chunk
                .putLong(slot.offset, key.high())
                .putLong(slot.offset + 8, key.low())
                .putLong(slot.offset + 16, key.endMillis());
        return pair;
    }

    /** All blocks are written now, because a full disk would fail a later store. */
    private void grow() {
        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, PrivateFiles.attributes(file))) {
            PrivateFiles.write(channel.position(length), ByteBuffer.allocate(CHUNK));
            ByteBuffer chunk =
                    channel.map(FileChannel.MapMode.READ_WRITE, length, CHUNK).order(ByteOrder.nativeOrder());
            if (length == 0) {
                chunk.put(0, identity());
            }
            for (int offset = length == 0 ? SLOT : 0; offset < CHUNK; offset += SLOT) {
                free.add(new Slot(chunk, offset));
            }
            length += CHUNK;
        } catch (IOException e) {
            giveUp(e);
        }
    }

    /** @param owner keeps the slot from being used again */
    private record Mapped(ByteBuffer chunk, int offset, Object owner) implements SumCounter {
        @Override
        public long get() {
            try {
                return (long) LONGS.getVolatile(chunk, offset);
            } finally {
                Reference.reachabilityFence(owner);
            }
        }

        @Override
        public long addAndGet(long amount) {
            try {
                return (long) LONGS.getAndAdd(chunk, offset, amount) + amount;
            } finally {
                Reference.reachabilityFence(owner);
            }
        }

        @Override
        public long getAndSet(long value) {
            try {
                return (long) LONGS.getAndSet(chunk, offset, value);
            } finally {
                Reference.reachabilityFence(owner);
            }
        }

        @Override
        public boolean compareAndSet(long expected, long value) {
            try {
                return LONGS.compareAndSet(chunk, offset, expected, value);
            } finally {
                Reference.reachabilityFence(owner);
            }
        }
    }
}
