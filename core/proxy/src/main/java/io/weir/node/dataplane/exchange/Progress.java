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

    /** A policy has rejected it for lack of time, and the response waits for the deadline. */
    boolean rejectionDelayed;

    /** Something may still call back, so the exchange must not be reused. */
    boolean awaited;

    /** The admission of the upstream has run. */
    boolean admitted;

    /** The version of the revocations and the revision against which its credential was checked; -1 if they are not known. */
    long checkedVersion;

    long checkedRevision;

    /** Its mirrors have been drawn. */
    boolean mirrored;

    /** The request is the gateway's own, and is not logged. */
    boolean background;

    void clear() {
        nextFilter = 0;
        expectsContinue = false;
        keepAlive = false;
        decided = false;
        accepted = false;
        rejectionDelayed = false;
        awaited = false;
        admitted = false;
        checkedVersion = -1;
        checkedRevision = -1;
        mirrored = false;
        background = false;
    }
}
