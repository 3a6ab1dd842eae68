package io.weir.config.parse;

/** Where something stands: for people (position) and for programs (path). */
public record Place(Position at, Path path) {
    /** Of what was read before, from another text: a mistake there is found again by reading the whole text. */
    static final Place NOWHERE = new Place(Position.START, Path.ROOT);
}
