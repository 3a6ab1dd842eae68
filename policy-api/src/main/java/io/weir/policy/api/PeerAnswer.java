package io.weir.policy.api;

import io.weir.protocol.http.ParsedResponse;

/** Whom another node's answer is for. Only on the loop on which it was asked. */
public interface PeerAnswer {
    /** @param head valid during the call only */
    void onHead(ParsedResponse head);

    /** There is no answer yet, but it is being worked on: the patience begins anew. */
    default void onSign() {}

    /** More of the body; the array is the callee's own. */
    void onData(byte[] data);

    /** Nothing more of the body has come for a second. Answers whether it is still wanted; asked again after another. */
    boolean onSilence();

    /** All of it has come. Nothing is told afterwards. */
    void onEnd();

    /** It cannot be reached, or has not answered in time, or not completely. Nothing is told afterwards. */
    void onFailure();

    /** It was not asked, as there was no connection in time: maybe all are in use. Nothing is told afterwards. */
    default void onNotAsked() {
        onFailure();
    }
}
