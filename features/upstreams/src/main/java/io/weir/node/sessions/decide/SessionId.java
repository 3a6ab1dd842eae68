package io.weir.node.sessions.decide;

/** A session among those of all upstreams. Chosen keys cannot make a map of them slow, because they are comparable. */
public record SessionId(String upstream, long id) implements Comparable<SessionId> {
    @Override
    public int compareTo(SessionId other) {
        return id != other.id ? Long.compare(id, other.id) : upstream.compareTo(other.upstream);
    }
}
