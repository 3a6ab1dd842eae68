package io.weir.node.log;

import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replies to the requests of clients, or passes them on towards the leader. Confined to the loop, unless noted. */
final class ClientRequests {
    private static final Logger LOG = LoggerFactory.getLogger(ClientRequests.class);
    private static final int MAX_HOPS = 3;

    private final LocalPeer me;
    private final Network network;
    private final Peers peers;
    private final LogStore store;
    private final ServedState served;
    private final Leadership leadership;
    private final Random random;

    ClientRequests(LocalPeer me, ServedState served, Leadership leadership, Random random) {
        this.me = me;
        network = me.network;
        peers = me.peers;
        store = me.store;
        this.served = served;
        this.leadership = leadership;
        this.random = random;
    }

    /** Proposes a command of the server itself, whose reply nobody waits for. */
    void propose(Command command) {
        Frame.Propose call = new Frame.Propose(random.nextLong(), 1, Cbor.list(List.of(Cbor.encode(command))));
        serve(new Frame.Request(network.self(), 0, call));
    }

    static boolean isNearby(Frame.ToServer frame) {
        return frame instanceof Frame.Request request
                && (request.call() instanceof Frame.Watch
                        || request.call() instanceof Frame.Select select && select.atLeast() > 0);
    }

    /** Any thread. */
    boolean serveNearby(Frame.ToServer frame) {
        Tables applied = served.tables().orElse(null);
        if (applied == null || !isNearby(frame) || !(frame instanceof Frame.Request request)) {
            return false;
        }
        try {
            if (request.call() instanceof Frame.Watch watch) {
                reply(request, applied.feeds.read(applied, watch, random::nextLong));
                return true;
            }
            if (request.call() instanceof Frame.Select select && applied.index() >= select.atLeast()) {
                reply(request, LogState.select(applied, select));
                return true;
            }
        } catch (UncheckedIOException e) {
            LOG.debug("a table cannot be read", e); // it reports its damage, and the leader replies
        }
        return false;
    }

    void serve(Frame.Request request) {
        if (serveNearby(request) || request.call() instanceof Frame.Watch) {
            return;
        }
        Consumer<Frame> reply = frame -> reply(request, frame);
        Voter voter = store.voter().orElse(null);
        LogState provisional = served.provisional().orElse(null);
        Frame.Call call = request.call();
        boolean own = request.origin().equals(network.self());
        String source = own ? "" : network.self();
        if (call instanceof Frame.Sync sync && provisional != null) {
            if (!sync.from().history().exists()) {
                reply.accept(provisional.provisional(source));
            }
        } else if (call instanceof Frame.Sync sync
                && voter != null
                && (voter.leader().isPresent() || !own && me.host.servesRegionAlone())) {
            voter.state().since(sync.from(), source).ifPresent(reply);
        } else if (voter != null && voter.leads()) {
            lead(voter, call, reply);
        } else if (call instanceof Frame.Read read && read.set().isEmpty() && served.isAloneWithoutDisk()) {
            reply.accept(new Frame.Found(read.id(), served.delivered(), Map.of()));
        } else if (request.hops() < MAX_HOPS) {
            relay().ifPresent(next -> network.send(next.address(), request.passedOnBy(network.self())));
        }
    }

    private void lead(Voter voter, Frame.Call call, Consumer<Frame> reply) {
        switch (call) {
            case Frame.Propose batch -> voter.propose(batch, reply);
            case Frame.Read _, Frame.Select _ -> voter.read(call, reply);
            case Frame.Remove remove -> leadership.remove(voter, remove, reply);
            case Frame.Watch _, Frame.Sync _ -> {}
        }
    }

    private void reply(Frame.Request request, Frame reply) {
        String via = request.via();
        if (via == null || via.equals(request.origin())) {
            network.send(request.origin(), reply);
        } else {
            network.send(via, new Frame.Relay(request.origin(), reply));
        }
    }

    /** The leader, or else a node that hears it. */
    private Optional<Peer> relay() {
        return store.voter()
                .flatMap(Voter::leader)
                .flatMap(leader -> peers.get(leader.id()))
                .or(() -> peers.alive().stream()
                        .filter(peer -> peer.role() != Peer.Role.APART)
                        .filter(peer -> peer.history().equals(store.history())
                                || !store.history().exists() && me.isMember(peer))
                        .max(Comparator.comparing(Peer::role)));
    }
}
