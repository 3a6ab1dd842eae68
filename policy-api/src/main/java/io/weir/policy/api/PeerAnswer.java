package io.weir.policy.api;

import io.weir.protocol.http.ParsedResponse;

/** Receives a peer cache's reply, on the requesting loop. */
public interface PeerAnswer {
    /** @param head valid during the call only */
    void onHead(ParsedResponse head);

    /** The peer reported progress; the timeout restarts. */
    default void onSign() {}

    /** Receives body data; the callee owns the array. */
    void onData(byte[] data);

    /** Called after each second without body data. Returns whether to keep waiting. */
    boolean onSilence();

    /** The reply is complete. No further calls follow. */
    void onEnd();

    /** The peer was unreachable, timed out or sent an incomplete reply. No further calls follow. */
    void onFailure();

    /** The request was not sent, because no connection became available in time. No further calls follow. */
    default void onNotAsked() {
        onFailure();
    }
}
