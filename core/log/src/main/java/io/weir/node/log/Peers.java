package io.weir.node.log;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The last word of each other core node. Addresses are learned here, and never stored in the log. Confined to one loop. */
final class Peers {
    /** Longer than two heartbeats. */
    private static final long ALIVE_MILLIS = 3_000;

    private static final long FORGET_MILLIS = 600_000;

    /** For each peer beyond two, a search leaves a peer alone for this long. All would otherwise ask all, twice a second. */
    private static final long REST_MILLIS = 250;

    private static final long MAX_REST_MILLIS = 1_200;

    private final Loop loop;
    private final Map<String, Long> greetedMillis = new HashMap<>();
    private final Map<String, Word> byId = new LinkedHashMap<>();

    /**
     * @param committed the highest value that it has reported
     * @param displaced another node has its address now
     */
    private record Word(Peer peer, long atMillis, long committed, boolean displaced) {}

    Peers(Loop loop) {
        this.loop = loop;
    }

    /** Returns whether it says more than that the node is still there. */
    boolean heard(Peer peer) {
        Word before = byId.get(peer.id());
        if (before != null && isOvertaken(peer, before.peer())) {
            return false;
        }
        boolean news = before == null || !isAlive(before) || !isSame(before.peer(), peer);
        if (news) {
            byId.replaceAll((_, word) -> word.peer().address().equals(peer.address())
                    ? new Word(word.peer(), word.atMillis(), word.committed(), true)
                    : word);
        }
        byId.put(
                peer.id(),
                new Word(
                        peer,
                        loop.millis(),
                        Math.max(peer.committed(), before == null ? 0 : before.committed()),
                        false));
        return news;
    }

    /** The phases of one process only go forward. */
    private static boolean isOvertaken(Peer late, Peer known) {
        return late.presence().uid() == known.presence().uid() && late.phase().compareTo(known.phase()) < 0;
    }

    static boolean isSame(Peer one, Peer other) {
        return one.address().equals(other.address())
                && one.history().equals(other.history())
                && one.presence().equals(other.presence())
                && one.phase() == other.phase()
                && one.role() == other.role();
    }

    void greeted(String address) {
        greetedMillis.put(address, loop.millis());
    }

    /** Whether the node there and this one have both spoken lately. */
    boolean isInTouch(String address) {
        long since = loop.millis() - Math.min(MAX_REST_MILLIS, REST_MILLIS * (alive().size() - 2));
        return greetedMillis.getOrDefault(address, Long.MIN_VALUE) > since
                && byId.values().stream()
                        .anyMatch(word ->
                                !word.displaced() && word.peer().address().equals(address) && word.atMillis() > since);
    }

    /** Forgets nodes that have long been silent, unless they are in the group. */
    void prune(Group group) {
        greetedMillis.values().removeIf(millis -> loop.millis() - millis > MAX_REST_MILLIS);
        byId.values()
                .removeIf(word -> loop.millis() - word.atMillis() > FORGET_MILLIS
                        && !group.has(word.peer().id()));
    }

    Optional<Peer> get(String id) {
        return Optional.ofNullable(byId.get(id))
                .filter(word -> !word.displaced())
                .map(Word::peer);
    }

    /** Without those whose address another node has now. */
    List<Peer> all() {
        return byId.values().stream()
                .filter(word -> !word.displaced())
                .map(Word::peer)
                .toList();
    }

    List<Peer> alive() {
        return byId.values().stream().filter(this::isAlive).map(Word::peer).toList();
    }

    boolean isAlive(String id) {
        Word word = byId.get(id);
        return word != null && isAlive(word);
    }

    private boolean isAlive(Word word) {
        return !word.displaced() && loop.millis() - word.atMillis() < ALIVE_MILLIS;
    }

    Frame.Seen seen(String id) {
        Word word = byId.get(id);
        return new Frame.Seen(id, word == null ? 0 : word.committed());
    }

    Optional<Peer> at(String address) {
        return all().stream().filter(peer -> peer.address().equals(address)).findFirst();
    }
}
