package io.weir.node.cluster.decide;

import io.weir.node.state.decide.Patience;
import io.weir.protocol.cluster.EdgeMessage;
import io.weir.protocol.cluster.EdgeMessage.Node;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An edge node's side of its membership. It finds a core node as its home, sends it a heartbeat each second, and receives the
 * members from it. It changes its home when that one fails, and so also follows core nodes that form a new cluster.
 *
 * <p>Without traffic it <em>rests</em>: it announces that in a heartbeat, and after the reply leaves out the next ones. Neither side
 * counts that time as silence.
 *
 * <p>With regions it prefers a home with a majority in its own region, then one in another, and then one in its own that is cut off.
 */
public final class LinkState {
    public static final Duration HEARTBEAT = Duration.ofSeconds(1);

    /** The heartbeats that one rest leaves out. */
    static final int REST_HEARTBEATS = 9;

    private static final long REST_AFTER_NANOS = Duration.ofSeconds(20).toNanos();

    /** After one heartbeat without a reply, the other core nodes are asked. */
    private static final long SEARCH_NANOS = Duration.ofMillis(1500).toNanos();

    /** More time for the first registration, which is slow on nodes that have just started. */
    private static final long FIRST_VIEW_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long ISOLATED_NANOS = Duration.ofMillis(3500).toNanos();

    /** Shorter than the silence after which changes no longer wait for an edge node. */
    private static final long AWAY_NANOS = Duration.ofMillis(2500).toNanos();

    /** The most by which late heartbeats extend the time until a node is unreachable. */
    static final Duration MAX_PATIENCE = Duration.ofSeconds(24);

    /** A starved node waits no longer for its turn: the others may be on other machines, with a low limit on CPU. */
    private static final long MAX_STARVED_NANOS = Duration.ofSeconds(75).toNanos();

    /** A search asks with each heartbeat at first, and then with every fifth. */
    private static final int EAGER_SEARCHES = 60;

    /** The same before the first home. Many edge nodes that start together must not keep the core nodes from forming a cluster. */
    private static final int FIRST_EAGER_SEARCHES = 2;

    /** Core nodes are named by their addresses. */
    public interface Effects {
        void send(String core, EdgeMessage message);

        /** Sends {@link EdgeMessage.Find} to the known core nodes and the seeds. */
        void search();

        /** The reachable core nodes of this node's region; none without regions. */
        List<String> nearCores();

        /** Whether the process of this member is known to be gone. */
        boolean hasEnded(String core);

        /** Whether silence counts as a failure, this long after its limit. */
        default boolean isMissed(long overdueNanos) {
            return true;
        }

        /** Whether this node serves already, so that requests wait for its first home. */
        default boolean isGuest() {
            return false;
        }

        /** Whether this node is starting, and short of CPU. */
        boolean isStarved();

        /** Whether this node has had no traffic since the last call. */
        boolean isIdle();

        /** Of the configuration that this node runs. */
        long revision();

        /** Whether this node has caught up with the log since it last had no majority, and runs the revision of the log. */
        default boolean isCurrent() {
            return true;
        }

        /** This node has a new home, or may have missed messages of its home. */
        void registered(String core);

        /** Changes may have gone on without this node, so it must catch up before it serves. */
        void reconnected();

        void setHomeRevision(long revision);

        /** Of all shared entries. */
        long entriesDigest();

        /** Fetches the entries that differ from those of the home. */
        void repairEntries();

        void publish(List<Node> members, @Nullable String leader, boolean cutOff);

        void setRoundTrips(String home, Map<String, Duration> fromHome);

        /** No core node with a majority replies. */
        void isolated();

        void left();

        void warn(String core, String reason);
    }

    private final Node self;
    private final Effects effects;
    private final long begunNanos;

    private final Set<String> logged = new HashSet<>();
    private final Patience patience = new Patience(MAX_PATIENCE);
    private final RepairSchedule repairs = new RepairSchedule();

    /** Gets the heartbeats. It is the home once it has replied with a view. */
    private @Nullable String chosen;

    private @Nullable String home;
    private boolean homeCutOff;

    /** From a cut of its region until it has caught up. */
    private boolean onItsOwn;

    private boolean joined;
    private long chosenNanos;
    private long viewNanos;
    private long tickNanos;

    private long registration;
    private long stay;
    private long version;
    private long revision;
    private int searches;
    private boolean leaving;

    private long busyNanos;
    private boolean restAnnounced;
    private int restLeft;

    /** Whether a heartbeat was left out since the last view. */
    private boolean rested;

    public LinkState(Node self, Effects effects, long now) {
        this.self = self;
        this.effects = effects;
        begunNanos = now;
        busyNanos = now;
        tickNanos = now;
    }

    /** Call once for each {@link #HEARTBEAT}. */
    public void tick(long now) {
        if (!effects.isIdle() || homeCutOff || chosen == null || !chosen.equals(home) || effects.hasEnded(chosen)) {
            busyNanos = now;
            restAnnounced = false;
            restLeft = 0;
        }
        // The silence of the home means nothing while this node was held up itself.
        long late = Math.max(0, now - tickNanos - HEARTBEAT.toNanos());
        restLeft = late < HEARTBEAT.toNanos() / 2 ? restLeft : 0;
        chosenNanos = Math.min(now, chosenNanos + late);
        viewNanos = Math.min(now, viewNanos + late);
        tickNanos = now;
        if (leaving) {
            return;
        }
        nearerHomes().forEach(core -> effects.send(core, new EdgeMessage.Find(self.address(), self.roles())));
        if (restLeft > 0) {
            restLeft--;
            rested = true;
            chosenNanos = now;
            viewNanos = now;
            return;
        }
        restAnnounced = isResting();
        heartbeat();
        if (home != null && exceeds(now - viewNanos, ISOLATED_NANOS)) {
            home = null;
            version = 0;
            effects.isolated();
        }
        if (needsHome(now) || homeCutOff) {
            // The nodes of a region must return together, or each part would have the regional limits for itself.
            if (homeCutOff
                    || searches < (joined || effects.isGuest() ? EAGER_SEARCHES : FIRST_EAGER_SEARCHES)
                    || searches % 5 == 0) {
                effects.search();
            }
            searches++;
        }
    }

    /** A change of the home is costly, so one that is only slow is kept. */
    private boolean needsHome(long now) {
        long extra = joined ? patience.extraNanos(now) : FIRST_VIEW_NANOS;
        return chosen == null
                || (effects.hasEnded(chosen)
                        ? now - chosenNanos > SEARCH_NANOS
                        : exceeds(now - chosenNanos, SEARCH_NANOS + extra));
    }

    private boolean exceeds(long silentNanos, long limitNanos) {
        return silentNanos > limitNanos && effects.isMissed(silentNanos - limitNanos);
    }

    private List<String> nearerHomes() {
        List<String> near = effects.nearCores();
        return home == null || near.contains(home) ? List.of() : near;
    }

    private boolean isBetter(EdgeMessage.Offer offer) {
        return home != null
                && home.equals(chosen)
                && !offer.cutOff()
                && (homeCutOff || nearerHomes().contains(offer.core()));
    }

    private void heartbeat() {
        if (chosen != null) {
            boolean starved = effects.isStarved() && tickNanos - begunNanos < MAX_STARVED_NANOS;
            effects.send(chosen, new EdgeMessage.Heartbeat(self, version, starved, restAnnounced));
        }
    }

    public void onMessage(EdgeMessage message, long now) {
        if (message instanceof EdgeMessage.Left) {
            effects.left();
        } else if (leaving) {
            return;
        } else if (message instanceof EdgeMessage.Offer offer && (needsHome(now) || isBetter(offer))) {
            chosen = offer.core();
            restAnnounced = false;
            restLeft = 0;
            chosenNanos = now;
            version = 0;
            heartbeat();
        } else if (message instanceof EdgeMessage.Rejected rejected) {
            rejected(rejected.core(), rejected.reason());
        } else if (message instanceof EdgeMessage.Orphaned orphaned) {
            if (registration == orphaned.registration() && chosen != null && chosen.equals(home)) {
                chosen = null;
                effects.search();
            }
        } else if (message instanceof EdgeMessage.View view && view.core().equals(chosen)) {
            hold(view, now);
        }
    }

    private void rejected(String core, String reason) {
        if (core.equals(chosen)) {
            chosen = null;
            effects.search();
        }
        if (home == null && searches > 2 && logged.add(core + reason)) {
            effects.warn(core, reason);
        }
    }

    private void hold(EdgeMessage.View view, long now) {
        boolean sameHome = view.core().equals(home);
        boolean wasSilent = now - viewNanos > AWAY_NANOS;
        if (sameHome) {
            patience.late(now - viewNanos - HEARTBEAT.toNanos(), now);
        }
        chosenNanos = now;
        viewNanos = now;
        List<Node> members = view.members();
        if (members == null && version != view.version()) {
            return; // the reply to a heartbeat from before the isolation
        }
        boolean isNew = !sameHome || registration != view.registration();
        // A change also goes on without a node that is merely late.
        boolean wasAway = home == null
                || stay != view.stay()
                || wasSilent && (isNew || revision != view.revision())
                || rested && view.revision() > effects.revision();
        rested = false;
        home = view.core();
        // A region that has served on its own goes on while it catches up, which can take long, and several changes of
        // the home.
        onItsOwn = homeCutOff || view.cutOff() || onItsOwn && !effects.isCurrent();
        homeCutOff = view.cutOff();
        registration = view.registration();
        revision = view.revision();
        stay = view.stay();
        // Before the members, so that a node that is up has a home, and serves nothing outdated.
        effects.setHomeRevision(revision);
        if (isNew) {
            effects.registered(view.core());
        }
        if (wasAway && !onItsOwn) {
            effects.reconnected();
        }
        boolean differs = view.entries() != effects.entriesDigest();
        // A view with members may be no reply.
        if (restAnnounced && members == null && !differs) {
            restAnnounced = false;
            restLeft = REST_HEARTBEATS;
        }
        if (repairs.isDue(differs, now)) {
            effects.repairEntries();
        }
        if (members != null) {
            joined = true;
            version = view.version();
            effects.publish(members, view.leader(), homeCutOff);
        }
        effects.setRoundTrips(view.core(), view.roundTrips());
        searches = homeCutOff ? searches : 0;
        logged.clear();
    }

    public boolean isResting() {
        return tickNanos - busyNanos > REST_AFTER_NANOS;
    }

    public void leave() {
        leaving = true;
        if (chosen == null || home == null) {
            effects.left();
        } else {
            effects.send(chosen, new EdgeMessage.Leave(self));
        }
    }
}
