package io.weir.node.secrets;

import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The cluster's secret store: encrypted, replicated records of at most {@link #MAX_BYTES}. The last write wins.
 * Thread-safe, never blocks.
 */
public interface Vault {
    /** In base64 it stays below the 64 KiB that an entry of distributed data may have. */
    int MAX_BYTES = 45 * 1024;

    /** The limit across all kinds. */
    int MAX_RECORDS = 2_000;

    /**
     * Identifies a record.
     *
     * @param kind a constant such as {@code uploaded-certificate}
     * @param name unique within its kind
     */
    record RecordId(String kind, String name) {
        static RecordId parse(String text) {
            int slash = text.indexOf('/');
            return new RecordId(text.substring(0, slash), text.substring(slash + 1));
        }

        @Override
        public String toString() {
            return kind + "/" + name;
        }
    }

    /** Whether this node has the cluster secret required by {@link #put}. */
    boolean isAvailable();

    /** The local copy. Must not be modified. */
    Optional<byte[]> get(RecordId id);

    /** Whether the record exists but was encrypted with another secret or tampered with. */
    boolean isUnreadable(RecordId id);

    /** The names of a kind in the local replica, sorted. */
    Set<String> names(String kind);

    /** Calls {@code listener} on any thread for each later change or removal. It must not block. */
    void onChange(Consumer<RecordId> listener);

    /** Like {@link #get}, but reads from a majority first. For newly joined nodes. */
    CompletionStage<Optional<byte[]>> fetch(RecordId id);

    /** Like {@link #fetch}, but fails with {@link NotReplicatedException} if no majority replies. */
    CompletionStage<Optional<byte[]>> fetchAgreed(RecordId id);

    /**
     * Stores or replaces a record. Completes when the nodes have it on disk, or fails with {@link NotReplicatedException} if no
     * majority confirms.
     *
     * @throws IllegalStateException unless {@link #isAvailable}
     * @throws IllegalArgumentException if the record is too large or the vault is full
     */
    CompletionStage<WriteQuorum> put(RecordId id, byte[] content);

    /**
     * As {@link #put}, if the record is still as {@link #get} returned it. Completes with whether it was.
     *
     * @param before empty if there must be no such record
     */
    CompletionStage<Boolean> replace(RecordId id, Optional<byte[]> before, byte[] content);

    CompletionStage<WriteQuorum> remove(RecordId id);
}
