package io.weir.node.filter.coding;

/** The body is not valid in its declared content coding. */
final class BadCoding extends Exception {
    private static final long serialVersionUID = 1;

    /** @param what completes a sentence that starts with "the body" */
    BadCoding(String what) {
        super(what);
    }
}
