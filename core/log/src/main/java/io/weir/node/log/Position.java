package io.weir.node.log;

/** @param index of the last entry that changed a followed set. Two copies at the same position are equal. */
public record Position(History history, long index) {
    static final Position NONE = new Position(History.NONE, 0);

    boolean includes(Position other) {
        return history.equals(other.history) && index >= other.index;
    }

    /** The position as one number. */
    public long digest() {
        return ((long) history.hashCode() << Integer.SIZE) + index;
    }
}
