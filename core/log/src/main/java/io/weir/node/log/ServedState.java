package io.weir.node.log;

import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state that clients get from this voter, and its delivery to the client of this node. Confined to the loop. */
final class ServedState {
    private final LocalPeer me;
    private final LogStore store;
    private final Runnable onDelivered;

    private volatile Optional<Tables> tables = Optional.empty();
    private @Nullable LogState provisional;
    private @Nullable LogState undelivered;

    /** The position of this node's client, as far as this server has moved it. */
    private Position delivered = Position.NONE;

    /** The last entry that was stored at the start, or that {@link #provisional} has. */
    private long replayIndex;

    /** As a leader, this node has applied all entries. */
    private boolean hasLed;

    ServedState(LocalPeer me, Runnable onDelivered) {
        this.me = me;
        this.onDelivered = onDelivered;
        store = me.store;
        replayIndex = store.stored();
    }

    /** Any thread. Empty until the voter has applied an entry. */
    Optional<Tables> tables() {
        return tables;
    }

    /** The result of entries that may never become final. */
    Optional<LogState> provisional() {
        return Optional.ofNullable(provisional);
    }

    Position delivered() {
        return delivered;
    }

    void dropTables() {
        tables = Optional.empty();
    }

    /** The client needs the tables of the next voter, also if nothing changes. */
    void forget() {
        provisional = null;
        delivered = Position.NONE;
    }

    /** See {@link LogServer#serveStored}. */
    boolean serveStored() {
        if (provisional == null && !hasReplayed()) {
            provisional = store.replayIntact().orElse(null);
            if (provisional != null) {
                replayIndex = store.stored();
                provisional.tables().markProvisional();
                tables = Optional.of(provisional.tables());
            }
        }
        return store.isIntactVoter() && (provisional != null || hasReplayed());
    }

    /** A leader may have replaced the last of these entries by fewer ones. */
    private boolean hasReplayed() {
        return store.voter()
                .filter(voter -> voter.committed() >= Math.min(replayIndex, store.stored()))
                .isPresent();
    }

    /** A voter without a majority has applied only its snapshot, which could make the real data look empty. */
    String summarize() {
        try {
            return (hasReplayed() ? store.voter().map(Voter::state) : store.replayIntact())
                    .map(state -> me.host.summarize(state.entries()::set, state.tables()::table))
                    .orElse("");
        } catch (UncheckedIOException _) {
            return ""; // the table reports its damage
        }
    }

    /** Nothing can have changed since this node could last write. */
    boolean isAloneWithoutDisk() {
        return hasLed && !store.failure().isEmpty() && store.group().members().size() == 1;
    }

    void applied(LogState state) {
        hasLed = hasLed || me.leads();
        if (provisional != null) {
            if (!hasReplayed()) {
                return; // requests still use the later state
            }
            provisional = null;
            delivered = Position.NONE;
        }
        tables = Optional.of(state.tables());
        // Entries that become final together make one update, so the listeners run once.
        if (undelivered == null) {
            me.loop.execute(this::deliver);
        }
        undelivered = state;
    }

    private void deliver() {
        if (store.voter().filter(voter -> voter.state().equals(undelivered)).isEmpty() && tables.isEmpty()) {
            undelivered = null;
            return;
        }
        Objects.requireNonNull(undelivered).since(delivered, "").ifPresent(update -> {
            delivered = update.to();
            me.network.send(me.network.self(), update);
        });
        undelivered = null;
        onDelivered.run();
    }
}
