package io.weir.node.auth;

import io.weir.node.consumers.StoredConsumers;
import java.security.MessageDigest;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what is compiled for the busiest API keys of stored consumers, so that their requests parse and allocate nothing. A key gets a
 * place only if it comes twice before another one for that place does. So a million rare keys leave no garbage in the old generation.
 * Thread-safe, without locks.
 */
final class StoredKeys<T> {
    private static final int PLACES = 1 << 14;

    private final StoredConsumers consumers;
    private final Compiler<T> compiler;

    /** Made for the first stored key. Threads may race for it. */
    private volatile @Nullable Places<T> places;

    interface Compiler<T> {
        /** Null if no consumer has the key. */
        @Nullable
        T compile(byte[] sha256);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Kept<T>(long version, byte[] sha256, T value) {}

    /** @param candidates a part of the hash that last missed each place */
    private record Places<T>(AtomicReferenceArray<@Nullable Kept<T>> kept, AtomicIntegerArray candidates) {}

    StoredKeys(StoredConsumers consumers, Compiler<T> compiler) {
        this.consumers = consumers;
        this.compiler = compiler;
    }

    /** @param sha256 may change afterwards */
    @Nullable
    T find(byte[] sha256) {
        Places<T> all = places;
        if (all == null) {
            all = new Places<>(new AtomicReferenceArray<>(PLACES), new AtomicIntegerArray(PLACES));
            places = all;
        }
        long version = consumers.version();
        int place = number(sha256, 0) & (PLACES - 1);
        Kept<T> kept = all.kept.get(place);
        if (kept != null && kept.version == version && MessageDigest.isEqual(kept.sha256, sha256)) {
            return kept.value;
        }
        byte[] copy = sha256.clone();
        T value = compiler.compile(copy);
        int candidate = number(sha256, Integer.BYTES) + (int) version;
        if (value != null && all.candidates.getAndSet(place, candidate) == candidate) {
            all.kept.set(place, new Kept<>(version, copy, value));
        }
        return value;
    }

    private static int number(byte[] bytes, int at) {
        return bytes[at] << 24 | (bytes[at + 1] & 0xff) << 16 | (bytes[at + 2] & 0xff) << 8 | bytes[at + 3] & 0xff;
    }
}
