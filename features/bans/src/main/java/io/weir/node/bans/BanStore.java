package io.weir.node.bans;

import io.weir.node.bans.decide.Ban;
import io.weir.node.support.ReplicationResult;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The set {@code bans} of the replicated log. Changes are texts by id, and an empty text removes its entry. Thread-safe, never blocks. */
interface BanStore {
    /** Completes when this node has all that was acknowledged before. */
    CompletionStage<Void> catchUp();

    CompletionStage<ReplicationResult> put(Map<String, String> changes);

    /** Completes with whether the entries were still as in {@code before}. If so, this node has the changes. */
    CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes);

    /** Adds an entry to the audit log. */
    void audit(Ban ban);
}
