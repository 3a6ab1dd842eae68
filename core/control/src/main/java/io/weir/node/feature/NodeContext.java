package io.weir.node.feature;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.SecretRef;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.NodeScope;
import io.weir.node.membership.Membership;
import io.weir.node.state.ExchangeObservers;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Occasion;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.StagingException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** What a {@link NodeModule} gets of the node, and where it leaves its services. Changed only by the thread that starts the node. */
public final class NodeContext {
    private final NodeSettings settings;
    private final Membership membership;
    private final List<BooleanSupplier> readiness = new CopyOnWriteArrayList<>();
    private final List<Supplier<CompletionStage<?>>> beforeFirstRevision = new CopyOnWriteArrayList<>();
    private final List<Supplier<CompletionStage<?>>> beforePromotion = new CopyOnWriteArrayList<>();
    private final List<RevisionCheck> revisionChecks = new CopyOnWriteArrayList<>();
    private final List<Supplier<List<String>>> warnings = new CopyOnWriteArrayList<>();
    private volatile NodeServices services;

    /** Examines what a revision needs outside of its snapshot. May block. */
    public interface RevisionCheck {
        /**
         * @param decided whether the cluster has the revision already, so that this node should serve it if at all possible
         * @throws io.weir.policy.api.StagingException to reject it
         */
        void check(GatewayConfig document, boolean decided);
    }

    public NodeContext(NodeSettings settings, Membership membership, NodeServices services) {
        this.settings = settings;
        this.membership = membership;
        this.services = services;
    }

    public NodeSettings settings() {
        return settings;
    }

    public Membership membership() {
        return membership;
    }

    /** The process system, which runs until the node stops. It has no cluster: see {@link io.weir.node.cluster.MemberSystem}. */
    public ActorSystem<Void> system() {
        return membership.system();
    }

    public NodeClock clock() {
        return NodeScope.clock(system());
    }

    public Executor blocking() {
        return system().dispatchers().lookup(DispatcherSelector.blocking());
    }

    public Snapshots snapshots() {
        return get(Snapshots.class);
    }

    public ClusterCalls calls() {
        return get(ClusterCalls.class);
    }

    public Metrics metrics() {
        return get(Metrics.class);
    }

    public ExchangeObservers observers() {
        return get(ExchangeObservers.class);
    }

    /** Reads all but the Secrets of Kubernetes. Named secrets and bundled files are there once the node has joined. */
    public LocalSecrets localSecrets() {
        return new LocalSecrets(
                LocalSecrets.folder(settings),
                NodeScope.of(system()).environment().variables(),
                ref -> (ref.kind() == SecretRef.Kind.SECRET ? LocalSecrets.NO_CLUSTER : get(Secrets.class)).read(ref));
    }

    public NodeServices services() {
        return services;
    }

    public <T> T get(Class<T> type) {
        return services.get(type);
    }

    /** Replaces an earlier service of the type. */
    public <T> T provide(Class<T> type, T service) {
        services = services.with(type, service);
        return service;
    }

    /** The node is not ready before the condition holds. */
    public void readyWhen(BooleanSupplier condition) {
        readiness.add(condition);
    }

    public boolean isReady() {
        return readiness.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    /** For something that is wrong with this node. {@code weir status} shows it on all nodes. */
    public void addWarning(Supplier<Optional<String>> warning) {
        addWarnings(() -> warning.get().stream().toList());
    }

    public void addWarnings(Supplier<List<String>> several) {
        warnings.add(several);
    }

    public List<String> warnings() {
        return warnings.stream().flatMap(warning -> warning.get().stream()).toList();
    }

    /** The node waits for this, but not for long, before it compiles a revision and binds its listeners. */
    public void beforeFirstRevision(Supplier<CompletionStage<?>> caughtUp) {
        beforeFirstRevision.add(caughtUp);
    }

    public CompletionStage<?> whenCaughtUp() {
        return inTurn(beforeFirstRevision);
    }

    /** An edge node runs this before it becomes a core node, to fetch what those keep outside of the log. */
    public void beforePromotion(Supplier<CompletionStage<?>> catchUp) {
        beforePromotion.add(catchUp);
    }

    public CompletionStage<?> catchUpAsCore() {
        return inTurn(beforePromotion);
    }

    private static CompletionStage<?> inTurn(List<Supplier<CompletionStage<?>>> tasks) {
        CompletionStage<?> all = CompletableFuture.completedFuture(true);
        for (Supplier<CompletionStage<?>> task : tasks) {
            all = all.thenCompose(_ -> task.get());
        }
        return all;
    }

    public void checkRevisions(RevisionCheck check) {
        revisionChecks.add(check);
    }

    /** What fails in the same way for the live revision lies outside the change, and does not reject it. */
    public void checkRevision(GatewayConfig document, GatewayConfig live, Occasion occasion) {
        for (RevisionCheck check : revisionChecks) {
            try {
                check.check(document, occasion == Occasion.DECIDED);
            } catch (StagingException e) {
                if (!failsAlike(check, live, e)) {
                    throw e;
                }
                check.check(document, true);
            }
        }
    }

    /** Throws the first failure, which {@link #checkRevision} would tolerate. */
    public void checkLiveRevision(GatewayConfig live) {
        revisionChecks.forEach(check -> check.check(live, false));
    }

    private static boolean failsAlike(RevisionCheck check, GatewayConfig live, StagingException failure) {
        try {
            check.check(live, false);
            return false;
        } catch (StagingException e) {
            return Objects.equals(e.getMessage(), failure.getMessage());
        }
    }

    /** Runs the task when the node stops, after its last request and while it is still a member. It has 5 s. */
    public void handOver(String name, Supplier<CompletionStage<?>> task) {
        membership.afterDraining(name, () -> task.get().thenApply(_ -> Done.getInstance()));
    }
}
