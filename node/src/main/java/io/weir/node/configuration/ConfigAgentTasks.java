package io.weir.node.configuration;

import io.weir.config.change.ConfigDiff;
import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.RevisionReader;
import io.weir.config.size.HeapGuard.HeapFullException;
import io.weir.config.size.MemoryEstimate;
import io.weir.node.admin.ConfigService;
import io.weir.policy.api.StagingException;
import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigAgentMessage.Chunk;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's background tasks: fetching, parsing, staging and persisting. The agent runs one at a time, so the store
 * has a single user.
 */
final class ConfigAgentTasks {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigAgentTasks.class);

    /** Artery's frame is 256 KiB. */
    static final int CHUNK_BYTES = 48 * 1024;

    private static final Duration CHUNK_WAIT = Duration.ofSeconds(3);
    private static final int MAX_LOGGED_CHANGES = 5;

    private final ActorSystem<?> system;
    private final Executor blocking;
    private final RevisionStore store;
    private final Stager stager;
    private final LiveConfigState liveState;
    private final long heapBytes;
    private final RevisionReader reader = new RevisionReader();
    private volatile MemoryEstimate liveNeed = MemoryEstimate.NONE;

    /** A parsed and staged revision. */
    record StagedRevision(ConfigMark mark, Configuration configuration, MemoryEstimate need, Stager.Staged staged) {}

    ConfigAgentTasks(ActorSystem<?> system, RevisionStore store, Stager stager, LiveConfigState liveState) {
        this(system, store, stager, liveState, Runtime.getRuntime().maxMemory());
    }

    /** @param heapBytes the maximum heap size */
    ConfigAgentTasks(
            ActorSystem<?> system, RevisionStore store, Stager stager, LiveConfigState liveState, long heapBytes) {
        this.heapBytes = heapBytes;
        this.system = system;
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.store = store;
        this.stager = stager;
        this.liveState = liveState;
    }

    RevisionStore store() {
        return store;
    }

    /** First phase. Starts by releasing {@code former}, the candidate of a round that ended without this node. */
    CompletionStage<StagedRevision> prepare(
            ConfigMark mark, ActorRef<ConfigAgentMessage> source, Optional<StagedRevision> former) {
        return fetchAndStage(mark, source, former, false)
                .thenApplyAsync(held -> kept(held, store::keepCandidate), blocking);
    }

    /** Second phase: persists, then activates. */
    CompletionStage<StagedRevision> commit(StagedRevision held) {
        return CompletableFuture.supplyAsync(
                () -> {
                    unchecked(() -> store.commit(held.mark().number()));
                    return use(held);
                },
                blocking);
    }

    /** Both phases at once, for a revision that is decided. */
    CompletionStage<StagedRevision> catchUp(
            ConfigMark mark, ActorRef<ConfigAgentMessage> source, Optional<StagedRevision> former) {
        return fetchAndStage(mark, source, former, true)
                .thenApplyAsync(held -> use(kept(held, store::adopt)), blocking);
    }

    /** Activates the revision stored on disk. */
    CompletionStage<StagedRevision> activateStored() {
        return CompletableFuture.supplyAsync(this::stored, blocking)
                .thenComposeAsync(stored -> stage(stored.mark(), stored.text(), true), blocking)
                .thenApplyAsync(this::use, blocking);
    }

    /** The stored revisions and their relation to the live one. */
    CompletionStage<List<ConfigService.Revision>> history() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        ConfigMark live =
                                store.live().map(RevisionStore.Stored::mark).orElse(ConfigMark.NONE);
                        return RevisionStore.ancestors(store.kept(), live);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                blocking);
    }

    CompletionStage<Optional<String>> revision(String id) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return store.read(id).map(RevisionStore.Stored::text);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                blocking);
    }

    /** Parses configurations one at a time, across all proposers. */
    ParseResult read(String text, String fileName) {
        return reader.read(text, fileName, liveState.live().document());
    }

    CompletionStage<Void> discard(Optional<StagedRevision> former, boolean burn) {
        return release(former).thenRunAsync(() -> unchecked(() -> store.discard(burn)), blocking);
    }

    CompletionStage<Void> burn(long highest) {
        return CompletableFuture.runAsync(() -> unchecked(() -> store.burn(highest)), blocking);
    }

    private CompletionStage<StagedRevision> fetchAndStage(
            ConfigMark mark, ActorRef<ConfigAgentMessage> source, Optional<StagedRevision> former, boolean decided) {
        return release(former)
                .thenCompose(nothing -> fetch(mark.hash(), source))
                .thenComposeAsync(text -> stage(mark, text, decided), blocking);
    }

    private CompletionStage<Void> release(Optional<StagedRevision> former) {
        return CompletableFuture.runAsync(
                () -> former.ifPresent(held -> held.staged().discard()), blocking);
    }

    private CompletionStage<String> fetch(String hash, ActorRef<ConfigAgentMessage> source) {
        Optional<Configuration> own = liveState.proposed(hash);
        return own.isPresent()
                ? CompletableFuture.completedStage(own.get().text())
                : transfer(hash, source).thenApplyAsync(text -> checked(text, hash), blocking);
    }

    /** Transfers only the difference from a large live revision, if the source has that one too. */
    private CompletionStage<byte[]> transfer(String hash, ActorRef<ConfigAgentMessage> source) {
        ConfigService.Live live = liveState.live();
        String base = live.configuration().text();
        if (base.length() <= CHUNK_BYTES) {
            return part(hash, source, 0, new ByteArrayOutputStream());
        }
        return chunk(TextDelta.id(live.hash(), hash), source, 0)
                .thenComposeAsync(
                        delta -> delta.count() == 1
                                ? CompletableFuture.completedStage(
                                        TextDelta.apply(base.getBytes(StandardCharsets.UTF_8), delta.bytes()))
                                : part(hash, source, 0, new ByteArrayOutputStream()),
                        blocking);
    }

    private CompletionStage<Chunk> chunk(String hash, ActorRef<ConfigAgentMessage> source, int index) {
        return AskPattern.ask(
                source, replyTo -> new ConfigAgentMessage.Fetch(hash, index, replyTo), CHUNK_WAIT, system.scheduler());
    }

    private CompletionStage<byte[]> part(
            String hash, ActorRef<ConfigAgentMessage> source, int index, ByteArrayOutputStream before) {
        return chunk(hash, source, index).thenCompose(chunk -> {
            if (chunk.count() == 0) {
                throw new IllegalStateException("the node that proposed it does not have it any more");
            }
            before.writeBytes(chunk.bytes());
            return index + 1 < chunk.count()
                    ? part(hash, source, index + 1, before)
                    : CompletableFuture.completedStage(before.toByteArray());
        });
    }

    private static String checked(byte[] text, String hash) {
        if (!Sha256.hex(text).equals(hash)) {
            throw new IllegalStateException("the configuration was corrupted in transit");
        }
        return new String(text, StandardCharsets.UTF_8);
    }

    private CompletionStage<StagedRevision> stage(ConfigMark mark, String text, boolean decided) {
        GatewayConfig document = read(mark, text);
        MemoryEstimate need = MemoryEstimate.of(document, text.length());
        need.rejectionReason(liveNeed, heapBytes).ifPresent(reason -> {
            throw new StagingException(reason);
        });
        return stager.stage(mark.number(), mark.hash(), document, decided)
                .thenApply(staged -> new StagedRevision(mark, new Configuration(text, document), need, staged));
    }

    private GatewayConfig read(ConfigMark mark, String text) {
        try {
            return liveState.proposed(mark.hash()).map(Configuration::document).orElseGet(() -> read(
                            text, "revision " + mark.number())
                    .orThrow());
        } catch (HeapFullException e) {
            throw new StagingException(e.reason());
        }
    }

    /** Persists a staged revision. On failure it is discarded, which releases its ports. */
    private static StagedRevision kept(StagedRevision held, Keeping keeping) {
        try {
            keeping.keep(held.mark(), held.configuration().text());
            return held;
        } catch (IOException e) {
            held.staged().discard();
            throw new UncheckedIOException("cannot be stored: " + e.getMessage(), e);
        }
    }

    private StagedRevision use(StagedRevision held) {
        ConfigService.Live before = liveState.live();
        held.staged().activate();
        liveNeed = held.need();
        liveState.activated(
                new ConfigService.Live(held.mark().number(), held.mark().hash(), held.configuration()));
        // Diffing large configurations is slow, and the cluster is waiting for this node.
        blocking.execute(() ->
                LOG.info(appliedLine(before, held.mark(), held.configuration().document())));
        return held;
    }

    private RevisionStore.Stored stored() {
        try {
            return store.live().orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void unchecked(Writing writing) {
        try {
            writing.run();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot be stored: " + e.getMessage(), e);
        }
    }

    /**
     * Formats the log line for an activated revision.
     *
     * @param before the previous live revision; none after startup, when the changes are unknown
     */
    static String appliedLine(ConfigService.Live before, ConfigMark mark, GatewayConfig document) {
        String applied = "revision " + mark.number() + " is live (by " + mark.author() + ")";
        if (before.revision() == 0) {
            return applied;
        }
        List<ResourceChange> changes = ConfigDiff.between(before.document(), document);
        String shown = changes.stream()
                .limit(MAX_LOGGED_CHANGES)
                .map(ResourceChange::toString)
                .collect(Collectors.joining("; "));
        int more = changes.size() - MAX_LOGGED_CHANGES;
        return applied + ": " + (shown.isEmpty() ? "no change" : shown) + (more > 0 ? "; and " + more + " more" : "");
    }

    private interface Keeping {
        void keep(ConfigMark mark, String text) throws IOException;
    }

    private interface Writing {
        void run() throws IOException;
    }
}
