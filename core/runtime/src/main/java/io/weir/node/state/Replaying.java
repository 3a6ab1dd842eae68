package io.weir.node.state;

import io.weir.protocol.http.RequestHead;

/** A policy that answers the repetition of a request with the first response. A repetition is no new work, and uses no quota. */
public interface Replaying {
    /** Whether the request may turn out to be a repetition. */
    boolean mayReplay(RequestHead head);
}
