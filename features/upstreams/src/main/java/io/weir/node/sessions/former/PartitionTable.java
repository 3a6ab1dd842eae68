package io.weir.node.sessions.former;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The assignments of one session partition, with compare-and-set and an idle timeout.
 *
 * <p>The first proposal for a key wins, and all proposers receive it. An assignment moves only if a proposer reports
 * its current endpoint as lost, so a second proposer that lost the same endpoint gets the new one.
 *
 * <p>Synchronized because the admin API reads from another thread; there is no other contention.
 */
public final class PartitionTable {

    private final LinkedHashMap<SessionKey, Assignment> byUse = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * Returns the assignment after this proposal.
     *
     * @param lost the endpoint that the proposer can no longer use, or null
     * @param idleNanos the idle timeout
     * @param user the {@link #bit} of the proposer
     */
    public synchronized Result propose(
            SessionKey key, String proposed, @Nullable String lost, long idleNanos, long user, long nowNanos) {
        Assignment current = live(key, nowNanos);
        if (current != null && !current.endpoint.equals(lost)) {
            current.users |= user;
            return new Result(current.endpoint, current.use(idleNanos, nowNanos), 0);
        }
        long users = current == null ? 0 : current.users;
        put(key, proposed, idleNanos, nowNanos).users = users | user;
        return new Result(proposed, true, users);
    }

    /** Stands for a node in a set of users. Nodes can share a bit, which only causes needless messages. */
    public static long bit(Object node) {
        return 1L << (node.hashCode() * 0x9E3779B1 >>> 26);
    }

    /** Refreshes an assignment that a node used, or adopts it if unknown, which is how a new owner recovers. */
    public synchronized Result refresh(SessionKey key, String endpoint, long idleNanos, long user, long nowNanos) {
        return propose(key, endpoint, null, idleNanos, user, nowNanos);
    }

    public synchronized boolean has(SessionKey key, long nowNanos) {
        return live(key, nowNanos) != null;
    }

    /** Removes idle assignments. */
    public synchronized void expire(long nowNanos) {
        byUse.values().removeIf(assignment -> assignment.isIdle(nowNanos));
    }

    public synchronized int size() {
        return byUse.size();
    }

    /** How many assignments the upstream has. */
    public synchronized int count(String upstream) {
        int count = 0;
        for (Map.Entry<SessionKey, Assignment> entry : byUse.entrySet()) {
            if (isAt(entry, upstream)) {
                count++;
            }
        }
        return count;
    }

    /** At most {@code max} assignments of the upstream, most recently used last. */
    public synchronized List<Map.Entry<String, String>> list(String upstream, int max) {
        List<Map.Entry<String, String>> found = new ArrayList<>();
        for (Map.Entry<SessionKey, Assignment> entry : byUse.entrySet()) {
            if (found.size() < max && isAt(entry, upstream)) {
                found.add(Map.entry(entry.getKey().key(), entry.getValue().endpoint));
            }
        }
        return found;
    }

    private static boolean isAt(Map.Entry<SessionKey, Assignment> entry, String upstream) {
        return entry.getKey().upstream().equals(upstream)
                && !entry.getValue().endpoint.equals(io.weir.node.sessions.decide.Assignment.NOWHERE);
    }

    private @Nullable Assignment live(SessionKey key, long nowNanos) {
        Assignment current = byUse.get(key);
        if (current != null && current.isIdle(nowNanos)) {
            byUse.remove(key);
            return null;
        }
        return current;
    }

    private Assignment put(SessionKey key, String endpoint, long idleNanos, long nowNanos) {
        Assignment assignment = new Assignment(endpoint, idleNanos, nowNanos);
        byUse.put(key, assignment);
        return assignment;
    }

    /**
     * A key's current assignment.
     *
     * @param needsReplication whether to replicate it: it is new, changed, or was last replicated a quarter of its idle timeout ago
     * @param outdated the nodes that may have cached a former endpoint, as a set of {@link #bit bits}
     */
    public record Result(String endpoint, boolean needsReplication, long outdated) {}

    private static final class Assignment {
        private final String endpoint;
        private long idleNanos;
        private long usedNanos;
        private long reportedNanos;
        private long users;

        Assignment(String endpoint, long idleNanos, long nowNanos) {
            this.endpoint = endpoint;
            this.idleNanos = idleNanos;
            this.usedNanos = nowNanos;
            this.reportedNanos = nowNanos;
        }

        /** Records a use and returns whether to replicate it. */
        boolean use(long newIdleNanos, long nowNanos) {
            idleNanos = newIdleNanos;
            usedNanos = nowNanos;
            boolean news = nowNanos - reportedNanos > newIdleNanos / 4;
            if (news) {
                reportedNanos = nowNanos;
            }
            return news;
        }

        boolean isIdle(long nowNanos) {
            return nowNanos - usedNanos > idleNanos;
        }
    }

    /** A learned key within its upstream. */
    public record SessionKey(String upstream, String key) implements Comparable<SessionKey> {
        /** So that keys whose hashes collide do not make a map slow. */
        @Override
        public int compareTo(SessionKey other) {
            int order = key.compareTo(other.key);
            return order != 0 ? order : upstream.compareTo(other.upstream);
        }

        /** Part of the wire protocol; must be the same on all nodes. */
        public static final int PARTITIONS = 256;

        /** The keys of one partition would otherwise share the low bits, which choose their place in a hash table. */
        @Override
        public int hashCode() {
            return (31 * upstream.hashCode() + key.hashCode()) * 0x85EBCA6B;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof SessionKey that && key.equals(that.key) && upstream.equals(that.upstream);
        }

        /** The partition that owns the key, 0 to {@link #PARTITIONS} - 1; the same on every node. */
        public int partition() {
            int hash = 31 * upstream.hashCode() + key.hashCode();
            hash ^= hash >>> 16;
            return Math.floorMod(hash * 0x9E3779B1, PARTITIONS);
        }
    }
}
