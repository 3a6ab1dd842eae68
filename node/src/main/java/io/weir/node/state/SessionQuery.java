package io.weir.node.state;

import io.weir.protocol.admin.SessionsView;
import java.util.concurrent.CompletionStage;

/** Learned session inspection for the admin API. Thread-safe. */
public interface SessionQuery {
    /** @param most limits the listed assignments, but not the total count */
    CompletionStage<SessionsView> sessions(String upstream, int most);
}
