package io.weir.node.errors;

import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.admin.ErrorsReport.Detail;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The error groups of all nodes. Thread-safe, never blocks. */
public interface ErrorService {
    enum Action {
        RESOLVE,
        MUTE,
        REOPEN,
        COMMENT
    }

    /** Selects groups. An empty set or text selects all.
     *
     * @param statuses {@code 4xx}, {@code 5xx} or {@code reset} */
    record Query(
            Set<String> states,
            Set<String> statuses,
            String route,
            String upstream,
            String consumer,
            Instant from,
            Instant to,
            int limit) {}

    /** Includes every request that had ended before the call, on all nodes that are not missing. */
    CompletionStage<ErrorsReport> list(Query query);

    CompletionStage<Optional<Detail>> find(String id);

    /** Completes when all nodes that are not missing have stored the change. Empty for an unknown group.
     *
     * @param length of a mute; zero for no end */
    CompletionStage<Optional<Detail>> change(String id, Action action, String by, String text, Duration length);
}
