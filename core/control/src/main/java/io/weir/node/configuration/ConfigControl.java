package io.weir.node.configuration;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.node.admin.BundleService;
import io.weir.node.admin.ConfigService;
import io.weir.node.bundle.ClusterBundles;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.RevisionGate;
import io.weir.node.secrets.NamedSecrets;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.Occasion;
import io.weir.node.support.FileCheck;
import io.weir.node.support.FilePoller;
import io.weir.node.support.OnDemandTask;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.bundle.BundleFolder;
import io.weir.protocol.cluster.ConfigMark;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part in the configuration: it follows the log, and proposes changes. */
public final class ConfigControl implements ConfigService {
    private static final String FOLDER = "config";
    private static final Duration LIST_WAIT = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ConfigControl.class);

    private final ActorSystem<?> system;
    private final RevisionGate gate;
    private final NodeCalls calls;
    private final Executor blocking;
    private final LiveConfigState liveState;
    private final RevisionStaging staging;
    private final ConfigFollower follower;
    private final ConfigProposer proposer;
    private final ClusterBundles bundles;
    private final Stager stager;
    private final RevisionWarnings warnings = new RevisionWarnings();
    private final Map<String, String> initialHashes;
    private final AppliedParts appliedParts;
    private final AtomicBoolean proposingInitial = new AtomicBoolean();
    private final AtomicBoolean reportedNone = new AtomicBoolean();
    private final CompletableFuture<String> initialRefusal = new CompletableFuture<>();
    private volatile String initialObstacle = "";

    private ConfigControl(
            ActorSystem<?> system, NodeCalls calls, Path dataDir, Stager stager, Optional<Configuration> initial)
            throws IOException {
        this.system = system;
        RevisionStore store = RevisionStore.open(dataDir.resolve(FOLDER));
        appliedParts = new AppliedParts(dataDir);
        initialHashes =
                initial.map(first -> StartFile.hashes(first.parts().contents())).orElse(Map.of());
        this.calls = calls;
        gate = ClusterLog.get(system).gate();
        blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        liveState = new LiveConfigState(initial.isPresent());
        this.stager = stager;
        bundles = new ClusterBundles(system, dataDir, () -> logged().forBundles(), liveState::live);
        staging = new RevisionStaging(
                system,
                store,
                stager,
                liveState,
                (text, occasion) -> bundles.prepare(text, occasion == Occasion.DECIDED),
                Runtime.getRuntime().maxMemory());
        ConfigMark stored = store.live().map(RevisionStore.Stored::mark).orElse(ConfigMark.NONE);
        follower = new ConfigFollower(system, calls, staging, liveState, stored);
        proposer = new ConfigProposer(
                ClusterLog.get(system), calls, follower, liveState, blocking, Periodic.scheduler(system));
    }

    /**
     * Blocks on disk reads.
     *
     * @param dataDir the history is stored in its {@code config} directory
     * @param initial proposed if the cluster has no configuration
     * @throws IOException if stored data is unreadable
     */
    public static ConfigControl start(
            ActorSystem<?> system, NodeCalls calls, Path dataDir, Stager stager, Optional<Configuration> initial)
            throws IOException {
        return start(system, calls, dataDir, stager, initial, List.of());
    }

    /** @param files those that {@code initial} bundles */
    public static ConfigControl start(
            ActorSystem<?> system,
            NodeCalls calls,
            Path dataDir,
            Stager stager,
            Optional<Configuration> initial,
            Collection<BundleFolder.Content> files)
            throws IOException {
        ConfigControl control = new ConfigControl(system, calls, dataDir, stager, initial);
        control.bundles.start();
        control.follower.start(() ->
                initial.ifPresentOrElse(first -> control.proposeInitial(first, files), control::reportNoConfiguration));
        control.liveState.onActivate(control.bundles::onChange);
        return control;
    }

    private LoggedRevision logged() {
        return follower.logged();
    }

    private void reportNoConfiguration() {
        if (!reportedNone.getAndSet(true)) {
            LOG.info(
                    "the cluster has no configuration, so this node is not ready. Start it as weir node FILE, or send one with weir apply FILE");
        }
    }

    /** The first proposal in the cluster wins. */
    private void proposeInitial(Configuration document, Collection<BundleFolder.Content> files) {
        if (proposingInitial.compareAndSet(false, true)) {
            CompletableFuture.supplyAsync(() -> StartFile.upload(files, bundles), blocking)
                    .thenCompose(problem -> problem.map(reason -> CompletableFuture.<Outcome>completedStage(
                                    new Outcome.Refused(calls.self(), reason)))
                            .orElseGet(() -> put(document, OptionalLong.of(0), false, "weir.node.document")))
                    .whenComplete((outcome, _) -> {
                        switch (outcome) {
                            case Outcome.Accepted _ ->
                                blocking.execute(() -> appliedParts.rememberFirst(initialHashes));
                            case Outcome.Refused refused -> {
                                String reason = "weir.node.document cannot be used on " + refused.node() + ": "
                                        + refused.reason();
                                LOG.error(reason);
                                liveState.initialRefused(reason);
                                // Only a running node can be given a secret.
                                if (!refused.reason().contains(NamedSecrets.NOT_SET)) {
                                    initialRefusal.complete(refused.reason());
                                }
                            }
                            case Outcome.Unavailable unavailable
                            when !unavailable.reason().equals(initialObstacle) -> {
                                initialObstacle = unavailable.reason();
                                LOG.info(
                                        "weir.node.document is not live yet, and is proposed again: {}",
                                        initialObstacle);
                            }
                            case null, default -> {}
                        }
                        proposingInitial.set(false);
                    });
        }
    }

    /** Starts the automatic rollback of pending changes, and the copying of revisions that this node has missed. */
    public void watch(ClusterUsage usage, Rollbacks rollbacks) {
        AutomaticRollback rollback = new AutomaticRollback(this, usage, calls, NodeScope.clock(system), rollbacks);
        liveState.onActivate(Periodic.onDemandBlocking(
                system, "automatic-rollback", AutomaticRollback.INTERVAL, rollback::poll)::wake);
        HistoryCopier copier = new HistoryCopier(staging.store(), calls, blocking);
        OnDemandTask copying = Periodic.onDemandBlocking(system, "history-copy", HistoryCopier.INTERVAL, copier::poll);
        liveState.onActivate(() -> copying.wakeAfter(Duration.ZERO));
        staging.store()
                .onDamage(() -> follower.storeAgain().whenComplete((_, _) -> {
                    copier.rewind();
                    copying.wakeAfter(Duration.ZERO);
                }));
    }

    /** Logs the warnings of the first revision that this node runs, and of those that it proposes. */
    public void logWarnings(Predicate<String> isStored) {
        AtomicBoolean due = new AtomicBoolean(true);
        liveState.onActivate(() -> {
            Live activated = liveState.live();
            if (liveState.proposed(activated.hash()).isPresent()) {
                due.set(true);
            }
            long revision = activated.revision();
            if (revision > 0 && due.get()) {
                // The change may still be under way, and others may follow at once.
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, blocking).execute(() -> {
                    Live live = liveState.live();
                    if (live.revision() == revision && due.getAndSet(false)) {
                        warnings(live.document(), isStored).forEach(LOG::warn);
                    }
                });
            }
        });
    }

    @Override
    public List<String> warnings(GatewayConfig document, Predicate<String> isStored) {
        return warnings.of(document, isStored);
    }

    /** Completes with the reason if a node cannot use the first configuration of the cluster. */
    public CompletionStage<String> whenInitialRefused() {
        return initialRefusal.minimalCompletionStage();
    }

    /** Runs the listener now and after each activation. It must not block. */
    public void onActivate(Runnable listener) {
        liveState.onActivate(listener);
    }

    /** Returns what begins to follow {@code weir.node.document}, if it is set. */
    public Runnable watchStartFile(NodeSettings settings, StartFiles all) {
        if (settings.document().isEmpty()) {
            return () -> {};
        }
        StartFile file = new StartFile(settings, appliedParts, this, NodeScope.clock(system));
        FileFollower following = new FileFollower(file, settings.documentMode(), initialHashes, this, all::consents);
        all.setOwn(following);
        system.getWhenTerminated().thenRun(file::close);
        return () -> Periodic.startBlocking(system, "start-file", FilePoller.INTERVAL, following::poll);
    }

    /**
     * The revision that was last live on this node. Blocks.
     *
     * @throws DamagedException and changes nothing
     */
    public static LoggedRevision storedRevision(Path dataDir) throws IOException {
        return logged(RevisionStore.readLive(dataDir.resolve(FOLDER)));
    }

    /** As {@link #storedRevision}; if that is damaged, the latest intact one. */
    public static LoggedRevision salvagedRevision(Path dataDir) throws IOException {
        return logged(RevisionStore.salvage(dataDir.resolve(FOLDER)));
    }

    private static LoggedRevision logged(Optional<RevisionStore.Stored> stored) {
        return stored.map(live -> new LoggedRevision(live.mark(), live.text())).orElse(LoggedRevision.NONE);
    }

    /** Whether the data directory has a revision, intact or not. Blocks. */
    public static boolean hasStoredRevision(Path dataDir) throws IOException {
        return !RevisionStore.files(dataDir.resolve(FOLDER)).isEmpty();
    }

    /** Reads the files of a stopped node. Blocks. */
    public static void verify(Path dataDir, FileCheck check) throws IOException {
        RevisionStore.verify(dataDir.resolve(FOLDER), check);
        new AppliedParts(dataDir).verify(check);
    }

    /** Reads this node's files, and gets the content of damaged ones again. Blocks. */
    public void verify(FileCheck check) throws IOException {
        staging.store().verify(check);
        appliedParts.verify(check);
    }

    @Override
    public ParseResult read(String text, String fileName) {
        return staging.read(text, fileName);
    }

    @Override
    public CompletionStage<Outcome> put(
            Configuration configuration, OptionalLong ifMatch, boolean dryRun, Origin origin) {
        return proposer.put(new ConfigProposer.Proposal(configuration, ifMatch, dryRun, origin));
    }

    @Override
    public void checkSecret(Configuration configuration, SecretRef secret) {
        bundles.prepare(configuration.text(), true);
        stager.checkSecret(configuration.document(), secret);
    }

    @Override
    public BundleService bundles() {
        return bundles;
    }

    @Override
    public void compileOnly(Configuration configuration) {
        bundles.prepare(configuration.text());
        stager.compileOnly(configuration.document());
    }

    @Override
    public void noteRollback(CompletionStage<?> done) {
        proposer.noteRollback(done);
    }

    @Override
    public Duration maxWait() {
        return proposer.maxWait();
    }

    @Override
    public Optional<String> compiling() {
        return liveState.compiling().map(LiveConfigState.Compiling::describe);
    }

    @Override
    public Live live() {
        return liveState.live();
    }

    @Override
    public Live newest() {
        Live live = liveState.live();
        LoggedRevision logged = follower.logged();
        return live.revision() > 0 || logged.mark().number() == 0
                ? live
                : new Live(
                        logged.mark().number(),
                        logged.mark().hash(),
                        new Configuration(logged.text(), live.document()));
    }

    @Override
    public CompletionStage<Map<String, Long>> revisions() {
        return calls.callAll(ConfigFollower.LIVE, true, LIST_WAIT).thenApply(NodeCalls.Replies::byNode);
    }

    /** Whether this node runs the revision that its copy of the log has. */
    public boolean isCurrent() {
        return follower.isCurrent();
    }

    @Override
    public CompletionStage<List<Revision>> history() {
        return staging.history();
    }

    @Override
    public CompletionStage<Optional<String>> revision(String id) {
        return staging.revision(id);
    }

    @Override
    public boolean hasController() {
        return Members.of(system).expected().stream().anyMatch(member -> member.hasRole(Members.KUBERNETES_ROLE));
    }

    @Override
    public boolean isFollowedOnlyByController(long revision) {
        ConfigMark mark = logged().mark();
        return mark.ancestry() != null && revision >= (mark.byController() ? mark.previousManual() : mark.number());
    }

    @Override
    public boolean ready() {
        return liveState.ready();
    }

    @Override
    public String failure() {
        String failure = liveState.failure();
        if (!rejectsCredentials()) {
            return failure;
        }
        return "credentials are rejected, because consumers may have changed and "
                + (failure.isEmpty() ? follower.logged() + " is not live on " + calls.self() + " yet" : failure);
    }

    @Override
    public boolean rejectsCredentials() {
        return gate.rejectsCredentials();
    }
}
