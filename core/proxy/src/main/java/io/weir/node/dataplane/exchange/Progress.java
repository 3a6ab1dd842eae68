package io.weir.node.dataplane.exchange;

/** What has happened to a request so far, beside its {@link Phase}. Reused; confined to its loop. */
final class Progress {
    private int nextFilter;
    private boolean hasHead;
    private boolean hadTurn;
    private boolean passedPolicies;
    private boolean mirrored;
    private boolean callbackPending;
    private boolean ownTraffic;

    void clear() {
        hasHead = false;
        hadTurn = false;
        callbackPending = false;
        ownTraffic = false;
        onNewRoute();
    }

    void onHeadParsed() {
        hasHead = true;
    }

    /** Whether the head is complete and well-formed. */
    boolean hasHead() {
        return hasHead;
    }

    void onTurn() {
        hadTurn = true;
    }

    /** Whether the loop has had time for the request, so that its policies have begun. */
    boolean hadTurn() {
        return hadTurn;
    }

    /** The index of the filter that runs next. */
    int nextFilter() {
        return nextFilter;
    }

    /** Returns the index of the filter that begins. */
    int onFilter() {
        return nextFilter++;
    }

    /** The request goes on with this filter, and then enters the queue of its upstream anew. */
    void continueAt(int filter) {
        nextFilter = filter;
        passedPolicies = false;
    }

    void onNewRoute() {
        continueAt(0);
        mirrored = false;
    }

    void onPoliciesPassed() {
        passedPolicies = true;
    }

    /** Whether all policies have passed the request, and it has entered or passed the queue of its upstream. */
    boolean hasPassedPolicies() {
        return passedPolicies;
    }

    /** Returns true only once for a route, so that a failover sends no second copy. */
    boolean takeMirrors() {
        boolean first = !mirrored;
        mirrored = true;
        return first;
    }

    void onSuspended() {
        callbackPending = true;
    }

    void onResumed() {
        callbackPending = false;
    }

    /** Whether something may still call back, so that the exchange must not be reused. */
    boolean isCallbackPending() {
        return callbackPending;
    }

    void markAsOwnTraffic() {
        ownTraffic = true;
    }

    /** Whether the gateway itself has made the request, which is then not logged. */
    boolean isOwnTraffic() {
        return ownTraffic;
    }
}
