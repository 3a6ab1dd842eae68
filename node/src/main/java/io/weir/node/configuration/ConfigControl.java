package io.weir.node.configuration;

import io.weir.config.change.ConfigDiff;
import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.formation.NodeSettings;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.node.admin.ConfigService;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeCalls;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Placement;
import io.weir.node.cluster.RecentMembers;
import io.weir.node.cluster.SystemActors;
import io.weir.node.configuration.ConfigWriter.WriterView;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.WatchedFiles;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.cluster.ConfigWriterMessage;
import io.weir.protocol.cluster.ConfigWriterMessage.Decided;
import io.weir.protocol.cluster.ConfigWriterMessage.Propose;
import io.weir.protocol.cluster.ConfigWriterMessage.Verdict;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part in replicating the configuration: its agent and its proxy to the writer. */
public final class ConfigControl implements ConfigService {

    /** The name under which other nodes reach the agent. */
    static final String SOURCE = "weir-config-source";
    /** Time allowed to decide a change. The proposer gets a reply at most {@link #REPLY_GRACE} later. */
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration TIMEOUT_PER_MEBIBYTE = Duration.ofSeconds(2);
    private static final Duration PATIENCE_PER_CERTIFICATE = Duration.ofMillis(2);
    private static final Duration REPLY_GRACE = Duration.ofMillis(800);
    private static final Duration REPEAT = Duration.ofMillis(500);
    private static final Duration LIST_WAIT = Duration.ofSeconds(5);
    private static final Duration CONFIRM_WAIT = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ConfigControl.class);

    private final ActorSystem<?> system;
    private final Executor blocking;
    private final LiveConfigState liveState;
    private final ActorRef<ConfigWriterMessage> writer;
    private final ActorRef<AgentCommand> agent;
    private final ActorRef<ConfigAgentMessage> source;
    private final ConfigAgentTasks work;

    private ConfigControl(ActorSystem<?> system, Components parts) {
        this.system = system;
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.liveState = parts.liveState();
        this.writer = parts.writer();
        this.agent = parts.agent();
        this.source = parts.source();
        this.work = parts.work();
    }

    private record Components(
            LiveConfigState liveState,
            ActorRef<ConfigWriterMessage> writer,
            ActorRef<AgentCommand> agent,
            ActorRef<ConfigAgentMessage> source,
            ConfigAgentTasks work) {}

    /**
     * Starts the agent, and the writer if this member hosts it. Blocks on disk reads.
     *
     * @param dataDir revisions are stored in its {@code config} directory
     * @param initial proposed if the cluster has no configuration
     * @throws IOException with a remedy, if stored data is unreadable or corrupt
     */
    public static ConfigControl start(
            ActorSystem<?> system, String nodeName, Path dataDir, Stager stager, Optional<Configuration> initial)
            throws IOException {
        RevisionStore store = RevisionStore.open(dataDir.resolve("config"));
        Optional<RevisionStore.Stored> onDisk = store.live();
        LiveConfigState liveState = new LiveConfigState(initial.isPresent());
        for (Map.Entry<String, ConfigMark> kept : store.kept().entrySet()) {
            if (kept.getKey().equals(Long.toString(kept.getValue().number()))) {
                liveState.addAncestor(kept.getValue().number(), kept.getValue().hash());
            }
        }
        ActorRef<ConfigWriterMessage> writer = Placement.singleton(
                system, SingletonActor.of(writer(liveState, RecentMembers.get(system)), "weir-config-writer"));
        InitialDocument proposer = new InitialDocument(liveState, initial);
        AgentCommand.Dependencies around = new AgentCommand.Dependencies(
                Members.id(Members.of(system).self()), nodeName, writer, liveState, proposer::propose);
        ConfigAgentTasks work = new ConfigAgentTasks(system, store, stager, liveState);
        ActorRef<AgentCommand> agent =
                system.systemActorOf(ConfigAgent.create(around, work, store, onDisk), "weir-config", Props.empty());
        ActorRef<ConfigAgentMessage> source =
                system.systemActorOf(SystemActors.forwarding(agent, AgentCommand.Wire::new), SOURCE, Props.empty());
        ConfigControl control = new ConfigControl(system, new Components(liveState, writer, agent, source, work));
        proposer.configControl.complete(control);
        return control;
    }

    /** Starts the automatic rollback of pending changes, and the copying of revisions that this node has missed. */
    public void watch(NodeCalls calls, ClusterUsage usage) {
        AutomaticRollback rollback = new AutomaticRollback(this, usage, calls, InstantSource.system());
        liveState.onActivate(Periodic.onDemandBlocking(
                system, "automatic-rollback", AutomaticRollback.INTERVAL, rollback::poll)::wake);
        HistoryCopier copier = new HistoryCopier(work.store(), calls, blocking);
        OnDemandTask copying = Periodic.onDemandBlocking(system, "history-copy", HistoryCopier.INTERVAL, copier::poll);
        liveState.onActivate(() -> copying.wakeAfter(Duration.ZERO));
    }

    /** Runs the listener now and after each activation. It must not block. */
    public void onActivate(Runnable listener) {
        liveState.onActivate(listener);
    }

    /** Follows {@code weir.node.document}, if it is set. */
    public void watchStartFile(NodeSettings settings) {
        settings.document()
                .ifPresent(file -> Periodic.startBlocking(
                        system, "start-file", WatchedFiles.INTERVAL, new StartFile(file, settings, this)::poll));
    }

    /** Whether the data directory has a live revision. Blocks. */
    public static boolean hasStoredRevision(Path dataDir) throws IOException {
        Path folder = dataDir.resolve("config");
        return Files.isDirectory(folder) && RevisionStore.open(folder).state().live() > 0;
    }

    private static Behavior<ConfigWriterMessage> writer(LiveConfigState liveState, RecentMembers recent) {
        AtomicLong restarts = new AtomicLong();
        return Behaviors.setup(context -> {
            Behavior<WriterCommand> inner = Behaviors.setup(own -> new ConfigWriter(
                    own, new WriterView(own.getSystem(), restarts.getAndIncrement()), recent, liveState::hashOf));
            ActorRef<WriterCommand> child =
                    context.spawn(Behaviors.supervise(inner).onFailure(SupervisorStrategy.restart()), "writer");
            Members.onChange(context.getSystem(), () -> child.tell(WriterCommand.Own.MEMBERS_CHANGED));
            return SystemActors.forwarding(child, WriterCommand.Wire::new);
        });
    }

    @Override
    public ParseResult read(String text, String fileName) {
        return work.read(text, fileName);
    }

    @Override
    public CompletionStage<Outcome> put(
            Configuration configuration, OptionalLong ifMatch, boolean dryRun, Origin origin) {
        return put(configuration, ifMatch.orElse(-1), dryRun, false, origin);
    }

    private CompletionStage<Outcome> put(
            Configuration configuration, long ifMatch, boolean dryRun, boolean initial, Origin origin) {
        GatewayConfig document = configuration.document();
        return CompletableFuture.supplyAsync(configuration::text, blocking).thenCompose(text -> {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            String hash = Sha256.hex(bytes);
            Live before = liveState.live();
            long until = System.nanoTime()
                    + decisionTimeout(text, document).minus(origin.waited()).toNanos();
            if (until - System.nanoTime() <= 0) {
                return CompletableFuture.<Outcome>completedStage(
                        new Outcome.Unavailable("the change timed out in the queue"));
            }
            liveState.propose(hash, configuration);
            agent.tell(new AgentCommand.Offer(hash, bytes));
            List<ResourceChange> changes = ConfigDiff.between(before.document(), document);
            ConfigMark.Note note = new ConfigMark.Note(
                    origin.message(),
                    changes.stream()
                            .limit(ConfigMark.Note.MAX_OBJECTS)
                            .map(ResourceChange::report)
                            .toList(),
                    changes.size());
            Proposal proposal = new Proposal(hash, dryRun, initial, origin, note, until);
            CompletionStage<Decided> decided =
                    ifMatch < 0 ? decide(proposal, before.revision(), true) : decide(proposal, ifMatch, false);
            return decided.whenComplete((done, error) -> {
                        liveState.withdraw(hash);
                        agent.tell(new AgentCommand.Withdraw(hash));
                    })
                    .thenApplyAsync(done -> outcome(done, hash, before), blocking)
                    .exceptionally(error -> new Outcome.Unknown(
                            before.revision(), "the node that writes the configuration has not replied in time"));
        });
    }

    /** The timeout grows with size, because nodes must parse, compile and store the configuration. */
    private static Duration decisionTimeout(String text, GatewayConfig document) {
        return DECISION_TIMEOUT
                .plus(TIMEOUT_PER_MEBIBYTE.multipliedBy(text.length() >> 20))
                .plus(PATIENCE_PER_CERTIFICATE.multipliedBy(
                        document.certificates().size()));
    }

    /** The parts of a proposal that stay the same across retries. */
    private record Proposal(
            String hash, boolean dryRun, boolean initial, Origin origin, ConfigMark.Note note, long untilNanos) {
        long leftMillis() {
            return Math.max(1, (untilNanos - System.nanoTime()) / 1_000_000);
        }
    }

    /**
     * A proposal always names its base revision, so a late duplicate at another writer changes nothing.
     *
     * @param rebases if another change wins, retry on top of it, replacing whatever is live
     */
    private CompletionStage<Decided> decide(Proposal proposal, long base, boolean rebases) {
        return ask(proposal, base).thenCompose(decided -> {
            boolean again = rebases && decided.verdict() == Verdict.STALE && proposal.leftMillis() > 1;
            return again ? decide(proposal, decided.revision(), true) : CompletableFuture.completedStage(decided);
        });
    }

    /** Resends the proposal until there is a reply, since the writer may die. Writers ignore duplicates. */
    private CompletionStage<Decided> ask(Proposal proposal, long base) {
        CompletableFuture<Propose> sent = new CompletableFuture<>();
        CompletionStage<Decided> decided = AskPattern.ask(
                writer,
                (ActorRef<Decided> replyTo) -> {
                    Propose propose = new Propose(
                            proposal.hash,
                            base,
                            proposal.dryRun,
                            proposal.initial,
                            false,
                            proposal.origin.author(),
                            proposal.leftMillis(),
                            source,
                            replyTo,
                            proposal.origin.retries(),
                            proposal.note);
                    sent.complete(propose);
                    return propose;
                },
                Duration.ofMillis(proposal.leftMillis()).plus(REPLY_GRACE),
                system.scheduler());
        Runnable again = () -> sent.thenAccept(propose -> writer.tell(propose.again(proposal.leftMillis())));
        Cancellable repeating =
                system.scheduler().scheduleWithFixedDelay(REPEAT, REPEAT, again, system.executionContext());
        return decided.whenComplete((done, error) -> repeating.cancel());
    }

    private static Outcome outcome(Decided decided, String hash, Live before) {
        return switch (decided.verdict()) {
            case ACCEPTED ->
                new Outcome.Accepted(
                        decided.revision(),
                        hash,
                        decided.reason().isEmpty()
                                ? List.of()
                                : List.of(decided.reason().split(" ")));
            case STALE -> new Outcome.Stale(decided.revision());
            case REFUSED -> new Outcome.Refused(decided.node(), decided.reason());
            case UNAVAILABLE ->
                decided.base() == ProposalQueue.UNKNOWN
                        ? new Outcome.Unknown(before.revision(), decided.reason())
                        : new Outcome.Unavailable(decided.reason());
        };
    }

    @Override
    public Live live() {
        return liveState.live();
    }

    @Override
    public Live newest() {
        Live live = liveState.live();
        if (live.revision() > 0) {
            return live;
        }
        try {
            return work.store()
                    .live()
                    .map(stored -> new Live(
                            stored.mark().number(),
                            stored.mark().hash(),
                            new Configuration(stored.text(), live.document())))
                    .orElse(live);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletionStage<Map<String, Long>> revisions() {
        CompletionStage<ConfigWriterMessage.Revisions> asked =
                AskPattern.ask(writer, ConfigWriterMessage.ListRevisions::new, LIST_WAIT, system.scheduler());
        return asked.thenApply(ConfigWriterMessage.Revisions::byNode).exceptionally(error -> Map.of());
    }

    /** Checks with the writer whether this node runs the cluster's live revision. Empty if no writer knows that now. */
    public CompletionStage<Optional<Boolean>> isCurrent() {
        CompletionStage<ConfigWriterMessage.Revisions> asked =
                AskPattern.ask(writer, ConfigWriterMessage.ListRevisions::new, CONFIRM_WAIT, system.scheduler());
        return asked.thenApply(
                        known -> Optional.of(known.byNode().values().stream().reduce(known.live(), Math::max))
                                .filter(newest -> known.live() >= 0)
                                .map(newest -> liveState.live().revision() >= newest))
                .exceptionally(error -> Optional.empty());
    }

    @Override
    public CompletionStage<List<Revision>> history() {
        return work.history();
    }

    @Override
    public CompletionStage<Optional<String>> revision(String id) {
        return work.revision(id);
    }

    @Override
    public boolean ready() {
        return liveState.ready();
    }

    @Override
    public String failure() {
        return liveState.failure();
    }

    /** Proposes the node's own configuration while the cluster has none. The first proposal wins. */
    private static final class InitialDocument {
        private final LiveConfigState liveState;
        private final Optional<Configuration> document;
        private final CompletableFuture<ConfigControl> configControl = new CompletableFuture<>();
        private final AtomicBoolean underWay = new AtomicBoolean();

        InitialDocument(LiveConfigState liveState, Optional<Configuration> document) {
            this.liveState = liveState;
            this.document = document;
        }

        void propose() {
            if (document.isPresent() && underWay.compareAndSet(false, true)) {
                configControl
                        .thenCompose(control -> control.put(
                                document.get(), 0, false, true, new Origin("weir.node.document", "", false)))
                        .whenComplete(this::ended);
            }
        }

        private void ended(Outcome outcome, Throwable error) {
            if (outcome instanceof Outcome.Refused refused) {
                String reason = "weir.node.document cannot be used on " + refused.node() + ": " + refused.reason();
                LOG.error(reason);
                liveState.initialRefused(reason);
            } else {
                underWay.set(false);
            }
        }
    }
}
