package io.weir.config.parse;

/** A 1-based position in a text. */
record Position(int line, int column) {
    static final Position START = new Position(1, 1);
}
