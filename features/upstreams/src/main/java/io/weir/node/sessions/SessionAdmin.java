package io.weir.node.sessions;

import io.weir.node.sessions.decide.Assignment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** What operators can do with sessions. Thread-safe, never blocks. */
public interface SessionAdmin {
    /**
     * @param endpoint empty for all
     * @param from the lowest id, without sign
     * @param max of the listed sessions. The counts are of all
     */
    record Selection(String upstream, String endpoint, long from, int max) {}

    /** @param key empty if it is secret or not known */
    record Session(long id, String key, String endpoint) {}

    /** @param sessions in the order of their ids */
    record Page(Map<String, Long> byEndpoint, List<Session> sessions) {}

    CompletionStage<Page> list(Selection selection);

    /** Needs release 0.8.0 on all members. */
    CompletionStage<Optional<Session>> find(String upstream, long id);

    /** @param onlyUsable whether to leave out those that would not keep a session now */
    List<String> endpoints(String upstream, boolean onlyUsable);

    /** False while this node cannot reach the owners, or a member has release 0.7.0. */
    boolean mayChange(String upstream);

    /**
     * Moves a session, unless it has another endpoint by now. The result is its endpoint; empty if no owner has replied in time.
     *
     * @param to {@link Assignment#NOWHERE} ends it
     */
    CompletionStage<Optional<String>> move(String upstream, Session session, String to);
}
