package io.weir.node.dataplane.upstream;

/**
 * Requests an upstream connection. Each request has a ticket, to distinguish late results from current ones. Called on
 * the loop.
 */
public interface ConnectionTaker {
    /** False once that request has been abandoned. */
    boolean wantsConnection(long ticket);

    void onConnection(UpstreamStream stream);

    /** Connecting failed and nothing was sent. Not called for abandoned requests. */
    void onNoConnection(Failure failure);
}
