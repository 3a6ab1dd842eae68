package io.weir.node.membership;

import io.weir.config.model.HostPort;
import io.weir.node.cluster.PortProbe;
import io.weir.node.cluster.SystemActors;
import io.weir.protocol.cluster.SeedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * For a node without a log: joins the cluster of the configured seeds, or forms it with a majority of them ({@link ClusterFormation}, {@link Vote}). Keeps
 * running afterwards to report membership to seeds that start later.
 */
final class SeedBootstrap extends AbstractBehavior<SeedBootstrap.Command> {
    private static final String NAME = "weir-seeds";
    private static final Duration LOOK = Duration.ofMillis(500);
    private static final Duration REPLY_BOUND = Duration.ofSeconds(5);

    /** A seed's state is outdated after this long without a reply. */
    private static final long FORGOTTEN_NANOS = Duration.ofSeconds(6).toNanos();

    /** A seed that has replied before may have formed the cluster since. It counts as absent only after this long. */
    private static final long SLOW_NANOS = Duration.ofSeconds(60).toNanos();

    private static final Logger LOG = LoggerFactory.getLogger(SeedBootstrap.class);

    private final Cluster cluster;
    private final Contacts contacts;
    private final Runnable onElected;
    private final HostPort self;
    private final List<HostPort> seeds;
    private final List<HostPort> others;
    private final Duration formAfter;
    private final ActorRef<SeedMessage.Reply> replies;
    private final Map<HostPort, Heard> heard = new HashMap<>();
    private final Set<String> votes = new HashSet<>();
    /** The nodes to tell when this one forms the cluster. */
    private final Set<ActorRef<SeedMessage.Reply>> searching = new HashSet<>();

    private final TimerScheduler<Command> timers;
    private final Executor blocking;
    private long begun;
    private Vote vote = Vote.NONE;
    private long askedNanos;
    private boolean candidate;
    private boolean formed;
    private boolean mayJoin;
    private boolean looking;
    private List<Address> joining = List.of();
    private boolean warned;

    record Heard(ClusterFormation.Seed state, long atNanos) {
        ClusterFormation.Seed at(long nowNanos) {
            long age = nowNanos - atNanos;
            if (age <= FORGOTTEN_NANOS) {
                return state;
            }
            return age <= SLOW_NANOS && state != ClusterFormation.Seed.ENDED
                    ? ClusterFormation.Seed.SLOW
                    : ClusterFormation.Seed.SILENT;
        }
    }

    sealed interface Command {
        record Wire(SeedMessage message) implements Command {}

        record Replied(SeedMessage.Reply reply) implements Command {}

        /** @param state waiting if the seed supports {@link SeedMessage} */
        record Identified(HostPort seed, ClusterFormation.Seed state) implements Command {}

        /** The result of checking whether a silent seed has stopped. */
        record Looked(HostPort seed, boolean ended) implements Command {}

        enum Own implements Command {
            /** The node has no role yet. It takes part in choosing the founder, and joins nothing. */
            ELECT,
            /** The node is ready to join. */
            BEGIN,
            /** The node is an edge node. */
            END,
            LOOK
        }
    }

    private SeedBootstrap(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            HostPort self,
            List<HostPort> seeds,
            Duration formAfter,
            Contacts contacts,
            Runnable onElected) {
        super(context);
        this.timers = timers;
        this.contacts = contacts;
        this.onElected = onElected;
        this.cluster = Cluster.get(context.getSystem());
        this.blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
        this.self = self;
        this.seeds = seeds.stream().distinct().toList();
        this.others = this.seeds.stream().filter(seed -> !seed.equals(self)).toList();
        this.formAfter = formAfter;
        this.replies = context.messageAdapter(SeedMessage.Reply.class, Command.Replied::new);
    }

    /**
     * Start as soon as the node is reachable, since other seeds query it from then on. {@link Command.Own#BEGIN} starts
     * the search for a cluster.
     *
     * @param self this node's advertised address
     * @param onElected runs when this node is to form the cluster
     */
    static ActorRef<Command> start(
            ActorSystem<?> system,
            HostPort self,
            List<HostPort> seeds,
            Duration formAfter,
            Contacts contacts,
            Runnable onElected) {
        ActorRef<Command> forming = system.systemActorOf(
                Behaviors.setup(context -> Behaviors.withTimers(
                        timers -> new SeedBootstrap(context, timers, self, seeds, formAfter, contacts, onElected))),
                "weir-forming",
                Props.empty());
        Behavior<SeedMessage> wire = SystemActors.forwarding(forming, Command.Wire::new);
        system.systemActorOf(wire, NAME, Props.empty());
        return forming;
    }

    private void elect() {
        if (seeds.contains(self)) {
            look();
        }
    }

    private void begin() {
        mayJoin = true;
        if (formed) {
            joinSelf();
        } else {
            look();
        }
    }

    private void look() {
        begun = looking ? begun : System.nanoTime();
        looking = true;
        timers.startTimerWithFixedDelay(Command.Own.LOOK, Duration.ZERO, LOOK);
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Command.Own.BEGIN, () -> then(this::begin))
                .onMessageEquals(Command.Own.ELECT, () -> then(this::elect))
                .onMessageEquals(Command.Own.END, () -> then(timers::cancelAll))
                .onMessageEquals(Command.Own.LOOK, () -> then(this::poll))
                .onMessage(Command.Wire.class, wire -> then(() -> onQuery(wire.message())))
                .onMessage(Command.Identified.class, identified -> then(() -> identified(identified)))
                .onMessage(Command.Looked.class, looked -> then(() -> looked(looked)))
                .onMessage(Command.Replied.class, replied -> then(() -> replied(replied.reply())))
                .build();
    }

    private Behavior<Command> then(Runnable effect) {
        effect.run();
        return this;
    }

    private boolean isMember() {
        return formed || !cluster.selfMember().status().equals(MemberStatus.removed());
    }

    private void onQuery(SeedMessage message) {
        if (message instanceof SeedMessage.Ask ask) {
            boolean clusterExists = isMember() || contacts.knowsCluster();
            boolean asksForVote = !ask.candidate().isEmpty() && !clusterExists;
            vote = asksForVote ? vote.ask(ask.candidate(), System.nanoTime()) : vote;
            String given = asksForVote && vote.candidate().equals(ask.candidate()) ? ask.candidate() : "";
            others.stream()
                    .filter(seed -> seed.toString().equals(given))
                    .forEach(seed -> heard.put(seed, new Heard(ClusterFormation.Seed.WAITING, System.nanoTime())));
            ask.replyTo().tell(new SeedMessage.Reply(self.toString(), clusterExists, given));
            if (!isMember()) {
                searching.add(ask.replyTo());
            }
        }
    }

    private void poll() {
        if (isMember()) {
            timers.cancel(Command.Own.LOOK); // never search again, even after leaving
            return;
        }
        for (HostPort seed : others) {
            Heard known = heard.get(seed);
            if (known != null && known.at(System.nanoTime()) == ClusterFormation.Seed.WAITING) {
                ask(seed, "");
            } else {
                identify(seed);
            }
        }
        decide();
    }

    /** Checks that the seed supports {@link SeedMessage} before sending it one. */
    private void identify(HostPort seed) {
        ActorSelection there = Adapter.toClassic(getContext().getSystem())
                .actorSelection(SystemActors.path(Membership.addressOf(seed), NAME));
        getContext()
                .pipeToSelf(
                        SystemActors.identify(getContext().getSystem(), there, seed.toString(), REPLY_BOUND),
                        (reply, _) -> reply instanceof ActorIdentity identity
                                ? new Command.Identified(
                                        seed,
                                        identity.getActorRef().isPresent()
                                                ? ClusterFormation.Seed.WAITING
                                                : ClusterFormation.Seed.SOLITARY)
                                : new Command.Identified(seed, ClusterFormation.Seed.SILENT));
    }

    private void identified(Command.Identified identified) {
        if (identified.state() == ClusterFormation.Seed.WAITING) {
            ask(identified.seed(), "");
        } else if (identified.state() != ClusterFormation.Seed.SILENT) {
            heard.put(identified.seed(), new Heard(identified.state(), System.nanoTime()));
        } else if (seeds.getFirst().equals(self) || heard.containsKey(identified.seed())) {
            checkIfStopped(identified.seed());
        }
    }

    private void checkIfStopped(HostPort seed) {
        getContext()
                .pipeToSelf(
                        CompletableFuture.supplyAsync(() -> PortProbe.hasEnded(seed), blocking),
                        (ended, failure) -> new Command.Looked(seed, failure == null && ended));
    }

    private void looked(Command.Looked looked) {
        Heard known = heard.get(looked.seed());
        if (looked.ended()
                && (known == null
                        || known.state == ClusterFormation.Seed.ENDED
                        || known.at(System.nanoTime()) != known.state)) {
            heard.put(looked.seed(), new Heard(ClusterFormation.Seed.ENDED, System.nanoTime()));
        }
    }

    private void ask(HostPort seed, String forWhom) {
        SystemActors.<SeedMessage>on(getContext().getSystem(), Membership.addressOf(seed), NAME)
                .tell(new SeedMessage.Ask(forWhom, replies));
    }

    private void replied(SeedMessage.Reply reply) {
        long now = System.nanoTime();
        for (HostPort seed : seeds) {
            if (seed.toString().equals(reply.seed())) {
                heard.put(
                        seed,
                        new Heard(reply.member() ? ClusterFormation.Seed.MEMBER : ClusterFormation.Seed.WAITING, now));
            }
        }
        if (candidate && reply.candidate().equals(self.toString())) {
            votes.add(reply.seed());
            if (now - askedNanos < Vote.HOLDS_NANOS / 4 && ClusterFormation.isMajority(votes.size(), seeds.size())) {
                form();
            }
        } else {
            decide();
        }
    }

    private void decide() {
        long now = System.nanoTime();
        heard.values().removeIf(one -> one.at(now) == ClusterFormation.Seed.SILENT);
        if (isMember() || candidate && now - askedNanos < Vote.HOLDS_NANOS / 4) {
            return;
        }
        Map<HostPort, ClusterFormation.Seed> known = heard.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, one -> one.getValue().at(now)));
        Duration waited = Duration.ofNanos(now - begun);
        candidate = false;
        if (!contacts.referred().isEmpty()
                || known.containsValue(ClusterFormation.Seed.MEMBER)
                || known.containsValue(ClusterFormation.Seed.SOLITARY)) {
            join();
        }
        switch (ClusterFormation.step(self, seeds, known, waited, formAfter)) {
            case FORM -> form();
            case ASK_FOR_VOTES -> askForVotes(now);
            case WAIT -> warn(known, waited);
        }
    }

    /** Not before there is a cluster: Pekko's attempts are costly, and seconds apart. It repeats them by itself. */
    private void join() {
        List<Address> members = Stream.concat(
                        contacts.referred().stream(), others.stream().map(Membership::addressOf))
                .filter(member -> !member.equals(Membership.addressOf(self)))
                .distinct()
                .toList();
        if (mayJoin && !joining.containsAll(members)) {
            joining = members;
            cluster.manager().tell(new JoinSeedNodes(members));
        }
    }

    private void askForVotes(long now) {
        vote = vote.ask(self.toString(), now);
        if (!vote.candidate().equals(self.toString())) {
            return; // already voted for another candidate
        }
        candidate = true;
        askedNanos = now;
        votes.clear();
        votes.add(self.toString());
        heard.forEach((seed, one) -> {
            if (one.state == ClusterFormation.Seed.WAITING) {
                ask(seed, self.toString());
            }
        });
    }

    private void form() {
        if (!isMember() && !contacts.knowsCluster()) {
            formed = true;
            LOG.info("{} forms the cluster", self);
            onElected.run();
            if (mayJoin) {
                joinSelf();
            }
        }
    }

    private void joinSelf() {
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        searching.forEach(node -> node.tell(new SeedMessage.Reply(self.toString(), true, "")));
    }

    private boolean hasMajority(Map<HostPort, ClusterFormation.Seed> known) {
        long there = known.values().stream()
                .filter(state -> state != ClusterFormation.Seed.ENDED)
                .count();
        return ClusterFormation.isMajority(there + (seeds.contains(self) ? 1 : 0), seeds.size());
    }

    private void warn(Map<HostPort, ClusterFormation.Seed> known, Duration waited) {
        boolean late = waited.compareTo(formAfter) >= 0;
        if (!warned
                && late
                && !contacts.knowsCluster()
                && !known.containsValue(ClusterFormation.Seed.MEMBER)
                && !hasMajority(known)) {
            warned = true;
            ClusterTls.warnOfWait(
                    getContext().getSystem(),
                    LOG,
                    "too few of the other seeds ("
                            + others.stream().map(HostPort::toString).collect(Collectors.joining(", "))
                            + ") can be reached: this node waits until a majority of weir.cluster.seeds can"
                            + " form a cluster. If no other node runs, and none will, start it with --form-cluster");
        }
    }

    /**
     * A seed's vote for the candidate that may form a cluster. Majorities overlap, so only one candidate can win. Pure.
     *
     * @param candidate empty if none yet
     * @param untilNanos when the vote expires; by then the candidate has formed the cluster or never will
     */
    record Vote(String candidate, long untilNanos) {
        static final Vote NONE = new Vote("", 0);

        /** A candidate uses votes for no longer than a quarter of this. */
        static final long HOLDS_NANOS = 12_000_000_000L;

        /** The vote after a request from {@code asking}. */
        Vote ask(String asking, long nowNanos) {
            boolean free = candidate.isEmpty() || candidate.equals(asking) || nowNanos - untilNanos > 0;
            return free ? new Vote(asking, nowNanos + HOLDS_NANOS) : this;
        }
    }

    /** Decides which node forms a new cluster. Pure. */
    static final class ClusterFormation {
        private ClusterFormation() {}

        /** The observed state of another seed. */
        enum Seed {
            /** It does not reply. */
            SILENT,
            /** It has replied, but not lately. */
            SLOW,
            /** Its machine refuses the connection. */
            ENDED,
            /** It looks for a cluster as well. */
            WAITING,
            /** It is a cluster member. */
            MEMBER,
            /** It runs but does not vote: it was started without seeds. */
            SOLITARY
        }

        /** The next step of a seed that has not found a cluster. */
        enum Step {
            WAIT,
            /** It forms the cluster if a majority votes for it. */
            ASK_FOR_VOTES,
            FORM
        }

        /**
         * For configured seeds. Given a majority, the first waiting seed in the list forms the cluster. If all are waiting,
         * no cluster can exist and there is no delay. The first seed needs no majority if every other is waiting or
         * stopped, since any that starts later will find it.
         *
         * @param seeds the same list on every node
         * @param heard the states of the others; absent means silent
         * @param waited time since this node began searching
         */
        static Step step(
                HostPort self, List<HostPort> seeds, Map<HostPort, Seed> heard, Duration waited, Duration formAfter) {
            boolean patient = waited.compareTo(formAfter) >= 0;
            if (!seeds.contains(self) || heard.containsValue(Seed.MEMBER) || heard.containsValue(Seed.SLOW)) {
                return Step.WAIT;
            }
            if (seeds.stream().allMatch(self::equals)) {
                // It has nobody to ask. But if it has lost its disk, the leader of its cluster looks for it every 2 s.
                return waited.compareTo(formAfter.dividedBy(2)) >= 0 ? Step.FORM : Step.WAIT;
            }
            if (heard.containsValue(Seed.SOLITARY)) {
                return seeds.getFirst().equals(self) && patient ? Step.FORM : Step.WAIT;
            }
            if (patient
                    && seeds.getFirst().equals(self)
                    && heard.containsValue(Seed.ENDED)
                    && isNobodySilent(self, seeds, heard)) {
                return Step.FORM;
            }
            List<HostPort> waiting = seeds.stream()
                    .distinct()
                    .filter(seed -> seed.equals(self) || heard.get(seed) == Seed.WAITING)
                    .toList();
            long all = seeds.stream().distinct().count();
            boolean enough = waiting.size() == all || patient && isMajority(waiting.size(), all);
            return enough && waiting.getFirst().equals(self) ? Step.ASK_FOR_VOTES : Step.WAIT;
        }

        private static boolean isNobodySilent(HostPort self, List<HostPort> seeds, Map<HostPort, Seed> heard) {
            return seeds.stream()
                    .allMatch(seed -> seed.equals(self) || heard.getOrDefault(seed, Seed.SILENT) != Seed.SILENT);
        }

        static boolean isMajority(long some, long all) {
            return some * 2 > all;
        }

        /**
         * For DNS discovery. Each node contacts all others. Only the lowest address may form a cluster, and only after a
         * period without replies, so that a restarted node finds the existing one.
         *
         * @param found distinct addresses of all nodes, lowest first
         * @param waited time since this node began searching
         * @return Pekko seed nodes (this node may form a cluster if it is first); empty to retry
         */
        static List<HostPort> seeds(HostPort self, List<HostPort> found, Duration waited, Duration formAfter) {
            List<HostPort> others = new ArrayList<>(found);
            // A node not yet listed in DNS must not form a cluster that the others cannot find.
            boolean listed = others.remove(self);
            boolean lowest = listed && found.getFirst().equals(self);
            if (lowest && waited.compareTo(formAfter) >= 0) {
                others.add(0, self);
            }
            return others;
        }
    }
}
