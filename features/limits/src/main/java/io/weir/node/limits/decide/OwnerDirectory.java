package io.weir.node.limits.decide;

import io.weir.node.limits.decide.MemberMessage.Claim;
import io.weir.node.limits.decide.MemberMessage.Claimed;
import io.weir.node.limits.decide.MemberMessage.Pings;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which member owns each partition, according to their pings. Not thread-safe. */
final class OwnerDirectory {

    private final Map<String, Sender> senders = new HashMap<>();
    private final @Nullable String[] hosts = new String[BucketKey.PARTITIONS];
    private final long[] incarnations = new long[BucketKey.PARTITIONS];
    /** Partitions whose newest known owner is gone. */
    private final BitSet orphans = new BitSet();
    /** For those of them that their member has given up: a time by which the owner had stopped. */
    private final Map<Integer, Long> stopped = new HashMap<>();

    private final BitSet learned = new BitSet();
    private LimitMembers members = LimitMembers.NONE;

    private static final class Sender {
        long pingSent;
        long version;
        Claim claim = new Claim(List.of(), List.of());
    }

    /** Whether later pings of the member have arrived before these. */
    boolean isOvertaken(String member, Pings pings) {
        Sender sender = senders.get(member);
        return sender != null && pings.pingSent() - sender.pingSent <= 0;
    }

    /** Returns the claim that the pings stand for; null if they refer to one that this node does not have. */
    @Nullable
    Claim onPings(String member, Pings pings, long nowNanos) {
        Sender sender = senders.computeIfAbsent(member, _ -> new Sender());
        sender.pingSent = pings.pingSent();
        learned.clear();
        Claim claim = pings.claim();
        if (claim != null) {
            replace(member, sender.claim, claim, nowNanos);
            sender.claim = claim;
            sender.version = pings.version();
        }
        return sender.version == pings.version() ? sender.claim : null;
    }

    private void replace(String member, Claim before, Claim next, long nowNanos) {
        BitSet kept = new BitSet();
        for (Claimed one : next.partitions()) {
            int partition = one.partition();
            kept.set(partition);
            if (one.incarnation() > incarnations[partition]
                    || one.incarnation() == incarnations[partition]
                            && members.serving().contains(member)) {
                learned.set(partition, one.incarnation() > incarnations[partition] || orphans.get(partition));
                incarnations[partition] = one.incarnation();
                hosts[partition] = member;
                orphans.set(partition, isGone(member));
                stopped.remove(partition);
            }
        }
        for (Claimed one : before.partitions()) {
            int partition = one.partition();
            if (!kept.get(partition) && one.incarnation() == incarnations[partition]) {
                orphans.set(partition);
                stopped.put(partition, nowNanos);
            }
        }
    }

    private boolean isGone(String member) {
        return members.joined().contains(member) && !members.serving().contains(member);
    }

    void members(LimitMembers current) {
        Set<String> before = members.all();
        members = current;
        senders.keySet()
                .removeIf(member -> before.contains(member) && !current.all().contains(member));
        for (int partition = 0; partition < hosts.length; partition++) {
            String host = hosts[partition];
            if (host != null && (isGone(host) || !senders.containsKey(host))) {
                orphans.set(partition);
            }
        }
    }

    /** Null if the partition has no known owner. */
    @Nullable
    String host(int partition) {
        String host = hosts[partition];
        return host == null || orphans.get(partition) || !members.serving().contains(host) ? null : host;
    }

    /** The partitions whose owner became known through the last pings. */
    BitSet learned() {
        return learned;
    }

    boolean hasOrphans() {
        return !orphans.isEmpty();
    }

    List<Integer> orphans() {
        return orphans.stream().boxed().toList();
    }

    /** A time by which that owner had stopped, or {@code otherwise} if unknown. */
    long whenStopped(int partition, long incarnation, long otherwise) {
        return incarnations[partition] == incarnation ? stopped.getOrDefault(partition, otherwise) : otherwise;
    }
}
