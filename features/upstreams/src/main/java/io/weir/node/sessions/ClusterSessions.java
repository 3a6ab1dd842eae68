package io.weir.node.sessions;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Release;
import io.weir.node.control.session.PartitionEnvelope;
import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Proposal;
import io.weir.node.sessions.decide.SessionTable;
import io.weir.node.sessions.former.FormerSessions;
import io.weir.node.state.Eligibility;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.Snapshots;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The sticky sessions of a node: those of the whole gateway, and if it has a region, those of that. While a member has release 0.7.0, its
 * protocol runs in their place. Each of them takes over the assignments of the others. Thread-safe; never blocks, except where noted.
 */
public final class ClusterSessions implements SessionService {
    private static final String FILE = "session-tables";
    private static final String REGION = "-region";

    private final ActorSystem<?> system;
    private final SessionTerms terms;
    private final FormerSessions former;
    private final SessionShards shards;
    private final SessionCircle gateway;
    private final Optional<SessionCircle> region;
    private final SessionLists lists;

    private volatile SessionService inUse;
    private volatile Optional<SessionService> regionInUse = Optional.empty();

    private ClusterSessions(ActorSystem<?> system, NodeCalls calls, SessionTerms terms, Path dataDir, int capacity) {
        this.system = system;
        this.terms = terms;
        boolean hasRegion = Members.of(system).hasOwnRegion();
        int each = hasRegion ? capacity / 2 : capacity;
        gateway = new SessionCircle(system, terms, false, dataDir.resolve(FILE), each, new Scope(false));
        region = hasRegion
                ? Optional.of(
                        new SessionCircle(system, terms, true, dataDir.resolve(FILE + REGION), each, new Scope(true)))
                : Optional.empty();
        former = new FormerSessions(system, calls, terms, dataDir, this::owners, this::successorOf);
        shards = new SessionShards(system, former::partition, gateway::place);
        lists = new SessionLists(system, calls, this::circleOf);
        inUse = gateway;
        former.start();
        circles().forEach(SessionCircle::start);
        Members.onChange(system, this::onMembers);
    }

    /** Call before the node joins. Blocks. */
    public static ClusterSessions start(ActorSystem<?> system, NodeCalls calls, SessionTerms terms, Path dataDir) {
        long room = Runtime.getRuntime().maxMemory() * 3 / 8 / SessionTable.MAX_BYTES_PER_SESSION;
        return new ClusterSessions(system, calls, terms, dataDir, Math.clamp(room, 1, 50_000_000));
    }

    /** Unlike {@link Members#allAtLeast}, also before this node has joined. */
    static boolean haveAllThisRelease(Members members) {
        return members.all().stream().allMatch(Release.V0_8_0::isReachedBy);
    }

    private synchronized void onMembers() {
        Members members = Members.of(system);
        boolean isCurrent = haveAllThisRelease(members);
        inUse = isCurrent ? gateway : former;
        regionInUse = !members.hasRegions()
                ? Optional.empty()
                : isCurrent ? region.map(circle -> circle) : former.ofOwnRegion();
    }

    private ActorRef<PartitionEnvelope> owners() {
        return shards.ref();
    }

    private Stream<SessionCircle> circles() {
        return Stream.concat(Stream.of(gateway), region.stream());
    }

    private SessionCircle circleOf(String upstream) {
        return regionInUse.isPresent() && terms.isRegional(upstream) ? region.orElse(gateway) : gateway;
    }

    private @Nullable Assignment successorOf(boolean isRegional, String upstream, String key) {
        SessionCircle circle = isRegional ? region.orElseThrow() : gateway;
        return circle.tables.live(upstream, SessionTerms.id(terms.of(upstream), key), System.nanoTime());
    }

    private final class Scope implements SessionCircle.Surroundings {
        private final boolean isRegional;

        Scope(boolean isRegional) {
            this.isRegional = isRegional;
        }

        /** Sharding needs the other regions, so within a region the first keeper becomes the owner. */
        @Override
        public void wake(int group) {
            if (!isRegional) {
                shards.wake(group);
            }
        }

        /** Sessions keep their endpoints when regions take effect, and when they cease to. */
        @Override
        public @Nullable String former(Proposal proposal) {
            Assignment other = region.isPresent() && terms.isRegional(proposal.upstream())
                    ? (isRegional ? gateway : region.get())
                            .tables.live(proposal.upstream(), proposal.id(), System.nanoTime())
                    : null;
            return other != null
                    ? other.lastEndpoint()
                    : former.stored(isRegional, proposal.upstream(), proposal.key());
        }
    }

    @Override
    public Optional<SessionService> ofRegion() {
        return regionInUse;
    }

    @Override
    public @Nullable String cached(String upstream, String key) {
        return inUse.cached(upstream, key);
    }

    @Override
    public boolean followsHash(String upstream) {
        return inUse.followsHash(upstream);
    }

    @Override
    public void assign(
            String upstream, String key, String proposed, @Nullable String lost, Executor loop, Consumer<String> then) {
        inUse.assign(upstream, key, proposed, lost, loop, then);
    }

    @Override
    public void learn(String upstream, String key, String endpoint, Executor loop, Runnable then) {
        inUse.learn(upstream, key, endpoint, loop, then);
    }

    @Override
    public void moveIfNew(String upstream, String key, String from, String to, Executor loop, Runnable then) {
        inUse.moveIfNew(upstream, key, from, to, loop, then);
    }

    @Override
    public void release(String upstream, String key, String endpoint) {
        inUse.release(upstream, key, endpoint);
    }

    @Override
    public long idleNanos(String upstream) {
        return gateway.idleNanos(upstream);
    }

    /** Called when an endpoint that had lost its clients becomes usable again. */
    public void returning(EndpointStatus endpoint) {
        former.returning(endpoint);
    }

    CompletionStage<SessionAdmin.Page> list(SessionAdmin.Selection selection) {
        return inUse.equals(former) ? former.list(selection) : lists.list(selection);
    }

    long owned() {
        return inUse.equals(former)
                ? former.owned()
                : circles().mapToLong(SessionCircle::owned).sum();
    }

    /** For the admin API. */
    public SessionAdmin admin(Snapshots snapshots) {
        return new SessionAdmin() {
            @Override
            public List<String> endpoints(String upstream, boolean onlyUsable) {
                return Stream.ofNullable(snapshots.current().upstreams().get(upstream))
                        .flatMap(plan -> Stream.of(plan.endpoints())
                                .map(EndpointPlan::id)
                                .filter(id -> !onlyUsable || Eligibility.keepsSession(plan, id)))
                        .toList();
            }

            @Override
            public CompletionStage<Page> list(Selection selection) {
                return ClusterSessions.this.list(selection);
            }

            @Override
            public CompletionStage<Optional<Session>> find(String upstream, long id) {
                return lists.find(upstream, id);
            }

            @Override
            public boolean mayChange(String upstream) {
                return !circleOf(upstream).view().isolated();
            }

            @Override
            public CompletionStage<Optional<String>> move(String upstream, Session session, String to) {
                CompletableFuture<Optional<String>> result = new CompletableFuture<>();
                circleOf(upstream)
                        .propose(
                                new Proposal(
                                        upstream, session.id(), session.key(), to, session.endpoint(), Basis.MEMORY),
                                (endpoint, outcome) ->
                                        result.complete(Optional.of(endpoint).filter(_ -> outcome == Outcome.FOUND)));
                return result;
            }
        };
    }

    /** Reads the files of a stopped node. Blocks. */
    public static void verify(Path dataDir, FileCheck check) throws IOException {
        for (String name : List.of(FILE, FILE + REGION)) {
            new SessionTablesFile(dataDir.resolve(name)).verify(check);
        }
        FormerSessions.verify(dataDir, check);
    }

    /** Reads this node's files, and writes the damaged ones again. Blocks. */
    public void verify(FileCheck check) throws IOException {
        for (SessionCircle circle : circles().toList()) {
            circle.verify(check);
        }
        former.verify(check);
    }

    /** Also runs every minute while sessions change, in case the node is killed. Blocks. */
    public void save() {
        circles().forEach(SessionCircle::save);
        former.save();
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauge("weir.sessions.owned", "Learned sessions that this node owns", this::owned);
        metrics.gauge(
                "weir.sessions.cached",
                "Learned sessions cached on this node",
                () -> inUse.equals(former)
                        ? former.cached()
                        : circles().mapToLong(circle -> circle.tables.size()).sum());
        metrics.counter(
                "weir.sessions.refused",
                "New keys of sessions that had no room",
                () -> former.capacity().refusals()
                        + circles()
                                .mapToLong(circle -> circle.tables.refusals())
                                .sum());
    }

    List<String> warnings() {
        Stream<String> full = circles()
                .filter(circle -> circle.view().keepers().contains(circle.view().self()))
                .flatMap(circle -> circle.tables.nearlyFull().entrySet().stream())
                .map(table -> "low on memory: the sticky sessions of upstream " + table.getKey()
                        + (table.getValue() < 100
                                ? " use " + table.getValue() + " % of their part of the heap"
                                : " fill their part of the heap, so its new keys follow a hash"));
        return Stream.concat(full, former.capacity().warning("learned sessions").stream())
                .sorted()
                .toList();
    }
}
