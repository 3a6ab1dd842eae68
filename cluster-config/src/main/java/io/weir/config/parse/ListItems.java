package io.weir.config.parse;

/**
 * Receives the items of top-level lists one by one during parsing. A tree of the whole text would need several times
 * the memory of the model.
 */
interface ListItems {
    /** Streams nothing; all items stay in the tree. */
    ListItems NONE = new ListItems() {
        @Override
        public boolean takes(String field) {
            return false;
        }

        @Override
        public void take(String field, Tree item, Path path, int offset) {
            throw new IllegalStateException(field);
        }
    };

    /** Signals a YAML anchor, which makes one part of the text depend on another. */
    default void anchor() {}

    /** Whether the list under {@code field} is streamed. The tree then has an empty list in its place. */
    boolean takes(String field);

    /**
     * In the order of the text.
     *
     * @param offset where the item begins in the text, in characters
     */
    void take(String field, Tree item, Path path, int offset);
}
