package io.weir.node.log;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The links between core nodes that work in both directions: those of this node, and those that others have reported. Two nodes learn of
 * their link only while one of them greets the other, or leads it. Nodes are named by their addresses. Confined to one loop.
 */
final class Links {
    /** Longer than two heartbeats, and than the pause between two greetings of a search. */
    private static final long WORKS_MILLIS = 3_000;

    /** When a voter fails or returns, the others notice that within this time of each other. */
    private static final long CONFIRM_MILLIS = 2_000;

    /** With several broken links, each voter may lack one that another has. Short, because an election can bring the lead back. */
    private static final long HAND_OVER_PAUSE_MILLIS = 10_000;

    /** Longer than the pause between two searches of a leader for a silent voter. */
    private static final long UNHEARD_MILLIS = 5_000;

    private static final long FORGET_MILLIS = 60_000;

    private final Loop loop;
    private final Map<String, Long> repliedMillis = new HashMap<>();
    /** The time of the first greeting that has had no reply. */
    private final Map<String, Long> askedMillis = new HashMap<>();

    private final Map<String, Report> reports = new HashMap<>();
    private OptionalLong betterLeaderSince = OptionalLong.empty();
    private long nextHandOverMillis = Long.MIN_VALUE;
    private long unheardMillis = Long.MIN_VALUE / 2;

    private record Report(Frame.Reach reach, long atMillis) {}

    Links(Loop loop) {
        this.loop = loop;
    }

    /** Returns whether anything may have changed. */
    boolean onHello(Frame.Hello hello, String self) {
        String from = hello.from().address();
        boolean hearsMe = hello.addresses().contains(self);
        boolean news = hearsMe != works(from);
        if (hearsMe) {
            replied(from);
            if (hello.from().role() == Peer.Role.LEADER) {
                unheardMillis = Long.MIN_VALUE / 2;
            }
        } else {
            repliedMillis.remove(from);
            if (hello.from().role() == Peer.Role.LEADER) {
                news |= !isUnheardByLeader();
                unheardMillis = loop.millis();
            }
        }
        // A node that is too old reports nothing. It must not keep this one from joining, and from naming it as the
        // cause.
        Frame.Reach reach = Objects.requireNonNullElse(hello.reach(), new Frame.Reach(List.of(from), List.of()));
        Report before = reports.put(from, new Report(reach, loop.millis()));
        return news || before == null || !isFresh(before.atMillis) || !reach.equals(before.reach);
    }

    /** The node has received a message of this one, and this one has its reply. */
    void replied(String address) {
        repliedMillis.put(address, loop.millis());
        askedMillis.remove(address);
    }

    /** This node has asked for a reply. The task runs if none comes, because the connection may be one that TCP retries only rarely. */
    void asked(String address, Runnable onSilence) {
        long now = loop.millis();
        if (askedMillis.putIfAbsent(address, now) == null) {
            loop.schedule(
                    () -> {
                        if (askedMillis.remove(address, now)) {
                            onSilence.run();
                        }
                    },
                    Network.STALLED_AFTER.toMillis());
        }
    }

    boolean works(String address) {
        Long at = repliedMillis.get(address);
        return at != null && isFresh(at);
    }

    private boolean isFresh(long atMillis) {
        return loop.millis() - atMillis < WORKS_MILLIS;
    }

    /** Sorted. */
    List<String> working() {
        return repliedMillis.keySet().stream().filter(this::works).sorted().toList();
    }

    /** The recent reports of the nodes that are alive. A leader is alive by its entries, and may have greeted last when it had other members. */
    Map<String, Frame.Reach> reported(List<Peer> alive) {
        Set<String> addresses = alive.stream().map(Peer::address).collect(Collectors.toSet());
        return reports.entrySet().stream()
                .filter(report -> addresses.contains(report.getKey()) && isFresh(report.getValue().atMillis))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, report -> report.getValue().reach));
    }

    void prune() {
        repliedMillis.values().removeIf(at -> loop.millis() - at > FORGET_MILLIS);
        reports.values().removeIf(report -> loop.millis() - report.atMillis > FORGET_MILLIS);
    }

    /** Whether this node has to greet the others, so that they learn of their links to it, or report them. */
    boolean needsGreetings() {
        return isUnheardByLeader() || betterLeaderSince.isPresent();
    }

    /** A follower whose messages to the leader are lost would notice nothing else. */
    private boolean isUnheardByLeader() {
        return loop.millis() - unheardMillis < UNHEARD_MILLIS;
    }

    /**
     * The voter that should lead in this node's place: it has a link to this node, and to a voter that this node has none to. Call after
     * each change, because the result must have lasted.
     *
     * @param voters the others that run or ran; empty unless this node leads
     */
    Optional<String> betterLeader(Set<String> voters) {
        Optional<Map.Entry<String, Report>> best = reports.entrySet().stream()
                .filter(one -> voters.contains(one.getKey()) && works(one.getKey()))
                .filter(one -> isFresh(one.getValue().atMillis) && gain(one.getValue(), voters) > 0)
                .max(Comparator.comparingLong((Map.Entry<String, Report> one) -> gain(one.getValue(), voters))
                        .thenComparing(Map.Entry.comparingByKey()));
        if (best.isEmpty() || loop.millis() < nextHandOverMillis) {
            betterLeaderSince = OptionalLong.empty();
            return Optional.empty();
        }
        long since = betterLeaderSince.orElse(loop.millis());
        betterLeaderSince = OptionalLong.of(since);
        return best.filter(one -> one.getValue().atMillis - since >= CONFIRM_MILLIS)
                .map(Map.Entry::getKey);
    }

    private long gain(Report report, Set<String> voters) {
        return report.reach.links().stream()
                .filter(address -> voters.contains(address) && !works(address))
                .count();
    }

    /** The leader accepts no writes during an attempt, so the next one waits if it fails. */
    void handingOver() {
        nextHandOverMillis = loop.millis() + CONFIRM_MILLIS;
    }

    void handedOver() {
        nextHandOverMillis = loop.millis() + HAND_OVER_PAUSE_MILLIS;
    }
}
