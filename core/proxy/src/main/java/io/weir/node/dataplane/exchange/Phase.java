package io.weir.node.dataplane.exchange;

/** The phases of an exchange ({@code docs/dev/architecture.md}), and the changes between them. */
enum Phase {
    READ_HEAD,
    DECIDE,
    AWAIT,
    CONNECT,
    FORWARD,
    RESPOND,
    /** After an upgrade, such as a WebSocket: bytes in both directions. */
    TUNNEL,
    /** The response is sent; the rest of the request body is discarded. */
    DRAIN,
    DONE;

    /** Whether it is still open who responds. */
    boolean isUndecided() {
        return this == DECIDE || this == AWAIT;
    }

    boolean mayFollow(Phase before) {
        return switch (this) {
            case READ_HEAD -> before == DONE;
            // From CONNECT and FORWARD only in a failover or an internal redirect.
            case DECIDE -> before.compareTo(FORWARD) <= 0;
            case AWAIT -> before == DECIDE;
            case CONNECT -> before == DECIDE || before == CONNECT || before == FORWARD;
            case FORWARD -> before == CONNECT;
            case RESPOND, DRAIN -> before == DECIDE || before == AWAIT || before == CONNECT || before == FORWARD;
            case TUNNEL -> before == FORWARD;
            case DONE -> true;
        };
    }
}
