package io.weir.node.log;

/** @param index of the last entry that changed a followed set. Two copies at the same position are equal. */
public record Position(History history, long index) {
    public static final Position NONE = new Position(History.NONE, 0);

    /** Of a copy with entries that may not be final. It precedes all others, so only a whole update can follow it, and none of its rows are stored. */
    static Position provisional(History history) {
        return new Position(history, 0);
    }

    boolean isProvisional() {
        return history.exists() && index == 0;
    }

    public boolean includes(Position other) {
        return history.equals(other.history) && index >= other.index;
    }

    /** The position as one number. */
    public long digest() {
        return ((long) history.hashCode() << Integer.SIZE) + index;
    }
}
