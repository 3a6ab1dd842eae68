package io.weir.node.log;

import static io.weir.node.log.LocalPeer.RETRY_MILLIS;
import static io.weir.node.log.LocalPeer.TICK_MILLIS;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the other core nodes, and greets them with what is new about this one. Confined to the loop. */
final class Discovery {
    private final LocalPeer me;
    private final Loop loop;
    private final Peers peers;
    private final LogStore store;
    private final LogHost host;
    private final Network network;
    private final Links links;
    private final Summaries summaries;
    private final Digests digests;

    /** The members that have been asked who they are. */
    private final Set<Long> greeted = new HashSet<>();

    private @Nullable Peer announced;
    private long announcedGroup;
    private long searchedMillis = Long.MIN_VALUE / 2;
    private long linksCheckedMillis = Long.MIN_VALUE / 2;

    Discovery(LocalPeer me, Summaries summaries, Digests digests) {
        this.me = me;
        loop = me.loop;
        peers = me.peers;
        store = me.store;
        host = me.host;
        network = me.network;
        links = me.links;
        this.summaries = summaries;
        this.digests = digests;
    }

    boolean hasHeardAllMembers() {
        return host.members().keySet().stream().allMatch(this::isHeard);
    }

    boolean maySearchAgain() {
        return loop.millis() - searchedMillis >= RETRY_MILLIS;
    }

    void meet(List<String> addresses) {
        addresses.stream().filter(address -> peers.at(address).isEmpty()).forEach(address -> greet(address, true));
    }

    /** Tells the others what is new about this node. */
    void announce() {
        Peer now = me.self();
        Peer before = announced;
        long group = me.ledGroup().map(Group::index).orElse(announcedGroup);
        if (before == null || !before.id().equals(now.id()) || !Peers.isSame(before, now) || group != announcedGroup) {
            announced = now;
            announcedGroup = group;
            peers.all().forEach(peer -> greet(peer.address(), false));
        }
        host.members().forEach((uid, address) -> {
            if (!isHeard(uid) && greeted.add(uid)) {
                greet(address, true);
            }
        });
        greeted.retainAll(host.members().keySet());
    }

    private boolean isHeard(long uid) {
        return uid == host.presence().uid()
                || peers.all().stream().anyMatch(peer -> peer.presence().uid() == uid);
    }

    /** Nodes that start ask only the seeds. If none of those is with the leader, it has to find them. */
    boolean isHidden() {
        if (!me.leads()) {
            return false;
        }
        List<String> contacts = host.contacts();
        return !contacts.isEmpty()
                && !contacts.contains(network.self())
                && !host.hasEdgeContact()
                && peers.alive().stream()
                        .noneMatch(peer -> contacts.contains(peer.address())
                                && store.group().has(peer.id()));
    }

    void search() {
        searchedMillis = loop.millis();
        peers.prune(store.group());
        links.prune();
        Stream.of(
                        host.contacts().stream(),
                        host.members().values().stream(),
                        peers.all().stream().map(Peer::address))
                .flatMap(addresses -> addresses)
                .distinct()
                .filter(address -> !peers.isInTouch(address))
                .forEach(address -> greet(address, true));
    }

    void greet(String address, boolean asks) {
        if (!address.equals(network.self())) {
            peers.greeted(address);
            if (asks) {
                links.asked(address, () -> network.reconnect(address));
            }
            Frame.Seen you = peers.seen(peers.at(address).map(Peer::id).orElse(""));
            Group group = me.ledGroup().orElse(null);
            String summary = peers.at(address)
                    .filter(peer -> peer.history().isForeignTo(store.history()))
                    .map(_ -> summaries.own(me.self()))
                    .orElse(null);
            network.send(
                    address,
                    new Frame.Hello(
                            me.self(),
                            you,
                            asks,
                            peers.alive().stream().map(Peer::address).toList(),
                            group,
                            store.voter().map(Voter::finalTerm).orElse(0),
                            digests.own(),
                            new Frame.Reach(
                                    host.members().values().stream().sorted().toList(), links.working()),
                            summary));
        }
    }

    /** Asked with each message to any voter, because the library sends ever fewer to one that does not reply. */
    boolean lacksLink() {
        if (loop.millis() - linksCheckedMillis < TICK_MILLIS) {
            return false;
        }
        linksCheckedMillis = loop.millis();
        return store.group().voters().stream()
                .flatMap(voter -> peers.get(voter.id()).stream())
                .anyMatch(peer -> !links.works(peer.address()));
    }
}
