package io.weir.node.dataplane.exchange;

/** How far a request has come, within its {@link Phase}. Reused; confined to its loop. */
final class Progress {
    int nextFilter;
    boolean expectsContinue;
    boolean keepAlive;

    /** The head is complete and well-formed. */
    boolean decided;

    /** The node itself had room for the request. */
    boolean accepted;

    /** Something may still call back, so the exchange must not be reused. */
    boolean awaited;

    /** The admission of the upstream has run. */
    boolean admitted;

    /** The request is the gateway's own, and is not logged. */
    boolean background;

    void clear() {
        nextFilter = 0;
        expectsContinue = false;
        keepAlive = false;
        decided = false;
        accepted = false;
        awaited = false;
        admitted = false;
        background = false;
    }
}
