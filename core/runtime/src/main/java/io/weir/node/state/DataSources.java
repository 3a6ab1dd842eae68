package io.weir.node.state;

import io.weir.config.model.GatewayConfig;
import io.weir.protocol.hash.Sha256;
import java.io.File;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The {@link DataSource}s of a node. Policies and revisions that name the same one share it. Thread-safe. */
public final class DataSources {
    /** A dry run, a replay and the change itself follow each other. Within this time they load their sources once. */
    public static final Duration STAGED_FOR = Duration.ofMinutes(1);

    private final Path folder;
    private final boolean replays;

    /** By id. Weak, so that the sources of a discarded revision take no memory. */
    private final Map<String, WeakReference<DataSource>> known = new HashMap<>();

    private final SourceCopies copies = new SourceCopies();

    private volatile Map<String, Used> live = Map.of();

    /** Until the first revision is live, it is not known which copies it needs. */
    private boolean activated;

    private volatile WeakReference<GatewayConfig> decided = new WeakReference<>(null);

    /** @param refresh the shortest that a policy asks for */
    public record Used(DataSource source, Duration refresh) {}

    /** @param folder for the last good copies; it is created when the first one is written */
    public DataSources(Path folder) {
        this(folder, false);
    }

    private DataSources(Path folder, boolean replays) {
        this.folder = folder;
        this.replays = replays;
    }

    /** Shares the live and the staged sources, and keeps further ones apart from those of revisions. */
    public synchronized DataSources forReplays() {
        DataSources other = new DataSources(folder, true);
        other.live = live;
        other.known.putAll(known);
        return other;
    }

    /** Whether the compilation that has these only serves replays. It must then call no server, and change nothing that is live. */
    public boolean isForReplays() {
        return replays;
    }

    /** Lets other nodes fetch the copies of this one. */
    public void shareOver(NodeCalls calls, Executor blocking) {
        copies.serve(calls, blocking, folder, this::named);
    }

    private synchronized Optional<DataSource> named(String id) {
        return Optional.ofNullable(live.get(id))
                .map(Used::source)
                .or(() -> Optional.ofNullable(known.get(id)).map(WeakReference::get));
    }

    /** Marks the configuration that is compiled next as one that the cluster has already. */
    public void decided(GatewayConfig document) {
        decided = new WeakReference<>(document);
    }

    public OfRevision of(GatewayConfig document) {
        return new OfRevision(document);
    }

    /** Collects the sources of one compilation. Not thread-safe. */
    public final class OfRevision {
        private final boolean isDecided;
        private final Map<String, Used> used = new HashMap<>();

        @SuppressWarnings("ReferenceEquality") // an equal configuration may be a new change
        private OfRevision(GatewayConfig document) {
            isDecided = decided.get() == document;
        }

        /**
         * Blocks.
         *
         * @param key identifies the data among those of its type
         * @param create gets the path for its last good copy. It may also use that path with a suffix after a dot
         */
        public <S extends DataSource> S open(Class<S> type, String key, Duration refresh, Function<Path, S> create) {
            String id = HexFormat.of().formatHex(Sha256.of(key), 0, 16) + "-" + type.getSimpleName();
            Used before = used.get(id);
            DataSource source = before == null ? opened(id, create) : before.source;
            if (before == null || refresh.compareTo(before.refresh) < 0) {
                used.put(id, new Used(source, refresh));
            }
            return type.cast(source);
        }

        @SuppressWarnings("ReachabilityFenceUsage") // the delayed task only holds the source
        private DataSource opened(String id, Function<Path, ? extends DataSource> create) {
            Used current = live.get(id);
            if (current != null) {
                current.source.reopen();
                return current.source;
            }
            DataSource source = find(id, create);
            source.open(
                    replays
                            ? DataSource.Purpose.REPLAY
                            : isDecided ? DataSource.Purpose.DECIDED : DataSource.Purpose.CHANGE);
            CompletableFuture.delayedExecutor(STAGED_FOR.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> Reference.reachabilityFence(source));
            return source;
        }

        /** Whether a change begins to use the source, and can still be rejected. */
        public boolean isNew(DataSource source) {
            return !isDecided && !replays && live.values().stream().noneMatch(one -> one.source.equals(source));
        }

        public SourceCopies copies() {
            return copies;
        }

        public Map<String, Used> used() {
            return Map.copyOf(used);
        }
    }

    private synchronized DataSource find(String id, Function<Path, ? extends DataSource> create) {
        WeakReference<DataSource> reference = known.get(id);
        DataSource source = reference == null ? null : reference.get();
        if (source == null) {
            source = create.apply(folder.resolve(replays ? "replay-" + id : id));
            known.put(id, new WeakReference<>(source));
        }
        return source;
    }

    public synchronized void activate(Snapshot snapshot) {
        known.keySet().removeAll(live.keySet());
        live = snapshot.sources();
        activated = true;
    }

    /** Blocks. Returns whether there are sources. */
    public boolean poll(Instant now) {
        live.values().forEach(used -> used.source.poll(now, used.refresh));
        return !live.isEmpty();
    }

    public boolean isComplete() {
        return live.values().stream().allMatch(used -> used.source.isComplete());
    }

    public Stream<DataSource.Status> statuses() {
        return live.values().stream().map(used -> used.source.status());
    }

    /** Deletes the copies that neither the live revision nor a staged one uses. Blocks. */
    public synchronized void deleteUnusedCopies() {
        known.values().removeIf(reference -> reference.get() == null);
        File[] files = activated ? folder.toFile().listFiles() : null;
        for (File copy : files == null ? new File[0] : files) {
            String id = copy.getName().split("\\.", 2)[0];
            if (!live.containsKey(id) && !known.containsKey(id) && !copy.delete()) {
                LoggerFactory.getLogger(DataSources.class).warn("{} is no longer used, and cannot be deleted", copy);
            }
        }
    }
}
