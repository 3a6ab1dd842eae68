package io.weir.node.cluster;

import io.weir.node.cluster.decide.Absences;
import io.weir.node.cluster.decide.Absences.Absence;
import io.weir.node.cluster.decide.Absences.State;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Feeds the {@link Absences} of reports, and keeps them in the log. {@link CutOffNodes} lists the nodes that may lack a change, which a
 * node that has stopped does not. Thread-safe, never blocks.
 */
public final class AbsentNodes implements Extension {
    /** Part of the stored format: by the id of a member, the end of its absence and its name. */
    private static final String SET = "absent";

    private static final ExtensionId<AbsentNodes> ID = new ExtensionId<>() {
        @Override
        public AbsentNodes createExtension(ActorSystem<?> system) {
            return new AbsentNodes(system);
        }
    };

    private final ActorSystem<?> system;
    private final Absences absences = new Absences();
    private final SharedEntries entries;
    private volatile BiConsumer<String, String> onLost = (_, _) -> {};
    private boolean wasIsolated;

    private AbsentNodes(ActorSystem<?> system) {
        this.system = system;
        synchronized (this) { // the listener needs the entries
            entries = SharedEntries.start(system, SET, this::changed);
        }
        MemberSystem.fromBegin(system, member -> Members.onChange(member, this::update));
    }

    /** Not the last list of a removed node, by which it would delete newer entries. */
    private Members members() {
        return Members.of(MemberSystem.of(system));
    }

    /** The first call starts watching; make it before the node joins. */
    public static AbsentNodes get(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    /** The listener gets the name and the id of each member that is removed without having left. It must not block. */
    public void onLost(BiConsumer<String, String> listener) {
        onLost = listener;
    }

    /** The sorted names. */
    synchronized List<String> names() {
        follow(members()); // the listeners may not have run yet
        return absences.names(NodeScope.clock(system).millis());
    }

    /** The operator has confirmed that this node is gone. Returns whether the log had it. */
    synchronized boolean forget(String name) {
        List<String> ids = absences.forget(name);
        ids.forEach(absences::onDeleted);
        entries.forget(ids);
        return !ids.isEmpty();
    }

    /** Another node has taken the place of this core node. From now on it is listed as long as an edge node would be. */
    public synchronized void replaced(String name) {
        absences.forget(name).forEach(id -> publish(id, name, false));
    }

    private synchronized void changed(Map<String, String> texts) {
        texts.forEach((id, text) -> {
            if (text.isEmpty()) {
                absences.onDeleted(id);
            } else {
                String[] parts = text.split(" ", 2);
                absences.onLogged(id, new Absence(parts[1], Long.parseLong(parts[0])));
            }
        });
        update();
    }

    private synchronized void update() {
        Members members = members();
        follow(members);
        if (members.leads() && members.seesMajority()) {
            entries.forget(absences.obsolete(NodeScope.clock(system).millis()));
        }
    }

    private void follow(Members members) {
        // An edge node that returns cannot tell how a member has gone meanwhile.
        boolean witnessed = members.isUp() && (members.isCore() || !wasIsolated);
        wasIsolated = members.isIsolated();
        List<Absences.Node> others =
                members.others().stream().map(member -> node(members, member)).toList();
        for (Absences.Lost lost :
                absences.onMembers(others, witnessed, NodeScope.clock(system).millis())) {
            Absences.Node node = lost.node();
            onLost.accept(node.name(), node.id());
            if (!lost.crashed() && members.isCore()) {
                publish(node.id(), node.name(), node.core());
            }
        }
    }

    private void publish(String id, String name, boolean forGood) {
        long until =
                forGood ? Absences.FOR_GOOD : NodeScope.clock(system).millis() + CutOffNodes.EDGE_LISTED.toMillis();
        entries.publish(id, until + " " + name);
    }

    private static Absences.Node node(Members members, Member member) {
        String id = Members.id(member);
        return new Absences.Node(
                id,
                Members.name(member),
                Members.isCore(member),
                state(member.status(), members.isReachable(member)),
                members.ended().contains(id));
    }

    private static State state(MemberStatus status, boolean reachable) {
        if (status.equals(MemberStatus.up()) || status.equals(MemberStatus.leaving())) {
            return reachable ? State.PRESENT : State.UNREACHABLE;
        }
        if (status.equals(MemberStatus.exiting())) {
            return State.EXITING;
        }
        return status.equals(MemberStatus.down()) ? State.DOWN : State.JOINING;
    }
}
