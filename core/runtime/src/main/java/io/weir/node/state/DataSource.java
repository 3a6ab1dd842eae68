package io.weir.node.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Large data that changes without a revision, such as a list of networks. When it cannot be read again, the last good contents stay in
 * use. Reading blocks; what requests call must not. Thread-safe.
 */
public interface DataSource {
    /** Why a revision is compiled. */
    enum Purpose {
        /** A change, which can still be rejected. */
        CHANGE,
        /** The cluster has the revision, so this node serves it if at all possible. */
        DECIDED,
        /** Only for replays, which call no server. */
        REPLAY
    }

    /**
     * Reads the data for a revision that begins to use it.
     *
     * @throws io.weir.policy.api.StagingException if it cannot be used
     */
    void open(Purpose purpose);

    /** Called instead of {@link #open} if the live revision uses the data too. */
    default void reopen() {}

    /** Called every second while the live revision uses the data. */
    void poll(Instant now, Duration refresh);

    Status status();

    /** A node is not ready while this is false. */
    default boolean isComplete() {
        return true;
    }

    /** What other nodes can take from this one, after a download that is under way. Does not block. */
    default CompletionStage<SourceCopies.Offer> offer() {
        return CompletableFuture.completedFuture(SourceCopies.Offer.NONE);
    }

    /** What {@code weir status}, the log and the metrics report of a source. Thread-safe. */
    final class Status {
        private static final Logger LOG = LoggerFactory.getLogger(DataSource.class);

        private final String name;
        private volatile String problem = "";
        private volatile Instant date = Instant.EPOCH;
        private volatile long entries;
        private volatile boolean loaded;

        /** @param name without secrets */
        public Status(String name) {
            this.name = name;
        }

        /** @param asOf when the contents were made, or last known to be current */
        public void succeeded(long size, Instant asOf) {
            LOG.info("{} is in use; entries: {}", name, size);
            entries = size;
            loaded = true;
            confirmed(asOf);
        }

        /** The contents in use are still current. */
        public void confirmed(Instant asOf) {
            date = asOf;
            problem = "";
        }

        /** @param reason begins with the name */
        public void failed(@Nullable String reason) {
            warn(reason + (loaded ? "; the last good contents stay in use" : "; this node has no earlier contents"));
        }

        public void warn(String text) {
            if (!text.equals(problem)) {
                LOG.warn("{}", text);
            }
            problem = text;
        }

        public String name() {
            return name;
        }

        public Optional<String> problem() {
            return Optional.of(problem).filter(text -> !text.isEmpty());
        }

        public long entries() {
            return entries;
        }

        public Instant date() {
            return date;
        }
    }
}
