package io.weir.node.invitations;

import static io.weir.node.support.Waits.await;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ExpiredEntries;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.invitations.decide.Invitation;
import io.weir.node.invitations.decide.InvitedNode;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Position;
import io.weir.node.membership.RevokedNodes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** This node's copy of the three sets of the log that invitations use. Thread-safe. */
final class InvitationStore {
    static final String INVITATIONS = "invitations";
    static final String NODES = "invited-nodes";
    static final String REVOKED = "revoked-nodes";

    /** For the entry of an autoscaled node that has never joined. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    private final ClusterLog log;
    private final Map<String, String> invitations = new ConcurrentHashMap<>();
    private final Map<String, String> nodes = new ConcurrentHashMap<>();
    private final Map<String, String> revoked = new ConcurrentHashMap<>();
    private volatile Runnable onChange = () -> {};

    InvitationStore(ActorSystem<?> system) {
        log = ClusterLog.get(system);
        ExpiredEntries expiry = ExpiredEntries.of(system);
        expiry.watch(follow(system, INVITATIONS, invitations), now -> ids(invitations(), now, Invitation::obsoleteAt));
        expiry.watch(follow(system, NODES, nodes), now -> ids(nodes(), now, InvitationStore::isAbandoned));
        follow(system, REVOKED, revoked);
    }

    private SharedEntries follow(ActorSystem<?> system, String set, Map<String, String> copy) {
        return SharedEntries.start(system, set, texts -> {
            texts.forEach((id, text) -> copy.compute(id, (_, _) -> text.isEmpty() ? null : text));
            if (!texts.isEmpty()) {
                onChange.run();
            }
        });
    }

    private static boolean isAbandoned(InvitedNode node, Instant now) {
        return node.reusable() && now.toEpochMilli() - node.since() > ABANDONED.toMillis();
    }

    private static <T> List<String> ids(Map<String, T> all, Instant now, BiPredicate<T, Instant> obsolete) {
        return all.entrySet().stream()
                .filter(entry -> obsolete.test(entry.getValue(), now))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The listener must not block. */
    void onChange(Runnable listener) {
        onChange = listener;
    }

    SortedMap<String, Invitation> invitations() {
        return decode(invitations, Invitation.class);
    }

    /** @param key see {@link Invitation#key} */
    Optional<Invitation> invitation(String key) {
        return decode(invitations.get(Invitation.idOf(key)), Invitation.class)
                .filter(found -> found.key().equals(key));
    }

    SortedMap<String, InvitedNode> nodes() {
        return decode(nodes, InvitedNode.class);
    }

    RevokedNodes addRevoked(RevokedNodes known) {
        return known.with(revoked);
    }

    private static <T> SortedMap<String, T> decode(Map<String, String> texts, Class<T> type) {
        SortedMap<String, T> all = new TreeMap<>();
        texts.forEach((id, text) -> decode(text, type).ifPresent(value -> all.put(id, value)));
        return all;
    }

    private static <T> Optional<T> decode(@Nullable String text, Class<T> type) {
        try {
            return text == null ? Optional.empty() : Optional.of(JoinMessages.read(text, type));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Begins a change, with all that was acknowledged before this call. Blocks, and fails without a majority. */
    Edit edit() {
        await(log.catchUp(ClusterLog.TIMEOUT));
        return new Edit();
    }

    /** Takes effect only if the entries that it has read or changes are still the same. */
    final class Edit {
        private final Map<List<String>, String> read = new ConcurrentHashMap<>();
        private final List<Change> changes = new ArrayList<>();

        Optional<Invitation> invitation(String id) {
            return decode(text(INVITATIONS, invitations, id), Invitation.class);
        }

        Optional<InvitedNode> node(String name) {
            return decode(text(NODES, nodes, name), InvitedNode.class);
        }

        /** @param known what this node has stored, which may be more after the loss of the log */
        long generation(String name, RevokedNodes known) {
            String id = RevokedNodes.ofNode(name);
            return known.with(Map.of(id, text(REVOKED, revoked, id))).generation(name);
        }

        private String text(String set, Map<String, String> copy, String id) {
            return read.computeIfAbsent(List.of(set, id), _ -> copy.getOrDefault(id, ""));
        }

        Edit put(Invitation invitation) {
            return change(INVITATIONS, invitation.id(), JoinMessages.write(invitation));
        }

        Edit put(String name, InvitedNode node) {
            return change(NODES, name, JoinMessages.write(node));
        }

        /** An empty text removes the entry. */
        Edit change(String set, String id, String text) {
            changes.add(Change.put(set, id, text));
            return this;
        }

        /** Returns false if another change came first. Blocks until the members have it, or a moment longer. */
        boolean commit() {
            List<Change> conditions = read.entrySet().stream()
                    .map(entry ->
                            Change.put(entry.getKey().get(0), entry.getKey().get(1), entry.getValue()))
                    .toList();
            Optional<Position> position = await(log.write(new Command(conditions, changes), ClusterLog.TIMEOUT));
            position.ifPresent(written -> await(log.report(written)));
            return position.isPresent();
        }
    }
}
