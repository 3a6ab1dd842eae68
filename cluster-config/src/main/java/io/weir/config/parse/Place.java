package io.weir.config.parse;

/** A location in the configuration: text position and field path. */
public record Place(Position at, Path path) {
    /** For items reused from an earlier text. An error there is located by a full parse. */
    static final Place NOWHERE = new Place(Position.START, Path.ROOT);
}
