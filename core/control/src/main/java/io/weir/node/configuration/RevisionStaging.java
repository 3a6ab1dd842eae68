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
import io.weir.node.cluster.Periodic;
import io.weir.node.state.Compilation;
import io.weir.node.state.Occasion;
import io.weir.node.support.OnDemandTask;
import io.weir.policy.api.StagingException;
import io.weir.protocol.cluster.ConfigMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses, stages and activates revisions on this node, and reads its history. */
final class RevisionStaging {
    private static final Logger LOG = LoggerFactory.getLogger(RevisionStaging.class);

    private static final int MAX_LOGGED_CHANGES = 5;
    private static final Duration FIRST_REPORT = Duration.ofSeconds(2);
    private static final Duration NEXT_REPORT = Duration.ofSeconds(10);

    private final Executor blocking;
    private final OnDemandTask.Scheduler scheduler;
    private final RevisionStore store;
    private final Stager stager;
    private final LiveConfigState liveState;
    private final BiConsumer<String, Occasion> files;
    private final long heapBytes;
    private final RevisionReader reader = new RevisionReader();
    private volatile MemoryEstimate liveNeed = MemoryEstimate.NONE;

    /** A parsed and staged revision. */
    record StagedRevision(ConfigMark mark, Configuration configuration, MemoryEstimate need, Stager.Staged staged) {}

    /**
     * @param files puts the bundled files of a revision on the disk
     * @param heapBytes the maximum heap size
     */
    RevisionStaging(
            ActorSystem<?> system,
            RevisionStore store,
            Stager stager,
            LiveConfigState liveState,
            BiConsumer<String, Occasion> files,
            long heapBytes) {
        this.files = files;
        this.heapBytes = heapBytes;

        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.scheduler = Periodic.scheduler(system);
        this.store = store;
        this.stager = stager;
        this.liveState = liveState;
    }

    RevisionStore store() {
        return store;
    }

    /** The stored revisions and their relation to the live one. */
    CompletionStage<List<ConfigService.Revision>> history() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        ConfigMark live = store.liveMark();
                        return RevisionHistory.ancestors(store.kept(), live);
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

    /** Blocks. One at a time. See {@link Stager#stage}. */
    CompletionStage<StagedRevision> stage(ConfigMark mark, String text, Occasion occasion, Compilation compilation) {
        return stage(mark, text, occasion, compilation, _ -> {});
    }

    /** @param onRead gets the configuration before it is compiled */
    CompletionStage<StagedRevision> stage(
            ConfigMark mark, String text, Occasion occasion, Compilation compilation, Consumer<GatewayConfig> onRead) {
        LiveConfigState.Compiling compiling = new LiveConfigState.Compiling(mark, occasion, compilation);
        liveState.beginCompiling(compiling);
        scheduler.schedule(() -> report(compiling), FIRST_REPORT);
        return CompletableFuture.completedFuture(text)
                .thenCompose(whole -> compile(mark, whole, occasion, compilation, onRead))
                .whenComplete((_, _) -> liveState.endCompiling());
    }

    private void report(LiveConfigState.Compiling compiling) {
        if (liveState.compiling().filter(compiling::equals).isPresent()) {
            LOG.info("waiting for {}", compiling.describe());
            scheduler.schedule(() -> report(compiling), NEXT_REPORT);
        }
    }

    private CompletionStage<StagedRevision> compile(
            ConfigMark mark, String text, Occasion occasion, Compilation compilation, Consumer<GatewayConfig> onRead) {
        compilation.workOn("its text");
        GatewayConfig document = read(mark, text);
        onRead.accept(document);
        MemoryEstimate need = MemoryEstimate.of(document, text.length());
        need.rejectionReason(liveNeed, heapBytes).ifPresent(reason -> {
            throw new StagingException(reason);
        });
        compilation.workOn("its bundled files");
        files.accept(text, occasion);
        compilation.workOn("");
        return stager.stage(mark.number(), mark.hash(), document, occasion, compilation)
                .thenApply(staged -> new StagedRevision(mark, new Configuration(text, document), need, staged));
    }

    private GatewayConfig read(ConfigMark mark, String text) {
        try {
            return liveState
                    .proposed(mark.hash())
                    .map(Configuration::document)
                    .orElseGet(() -> read(text, "revision " + mark.number()).orThrow());
        } catch (HeapFullException e) {
            throw new StagingException(e.reason());
        }
    }

    /** @param mark as the log has it */
    void activate(StagedRevision held, ConfigMark mark) {
        ConfigService.Live before = liveState.live();
        held.staged().activate();
        liveNeed = held.need();
        liveState.activated(
                new ConfigService.Live(held.mark().number(), held.mark().hash(), held.configuration()));
        // Diffing large configurations is slow, and the cluster is waiting for this node.
        blocking.execute(
                () -> LOG.info(appliedLine(before, mark, held.configuration().document())));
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
}
