package io.weir.node.admin;

import io.weir.protocol.admin.AuditReport.Entry;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The append-only log of admin API actions and attempts. Thread-safe, never blocks. */
public interface AuditLog {
    /** The role in the events of a portal's customers. */
    String CUSTOMER = "customer";

    /** The role in the events that a policy causes, such as bans. Any client can cause them, so they stay out of the journal. */
    String POLICY = "policy";

    /** Completes when the event is recorded. */
    CompletionStage<Receipt> append(Event event);

    /**
     * The replicated entries of all nodes. They are loaded as the stream is read.
     *
     * @param after an entry id or its time prefix, e.g. {@code 2027-01-31T00:00:00.000Z}
     */
    Stream<Entry> oldestFirst(String after);

    /** @param before an entry id; empty for the newest entry */
    Stream<Entry> newestFirst(String after, String before);

    /**
     * @param who the caller's name; empty if unknown
     * @param role empty if none
     * @param address the client address
     * @param resource path and query
     * @param outcome the response status
     * @param problem the problem name; empty if none
     * @param before the live revision at the start
     * @param after the live revision at the end
     * @param changes one line per change
     */
    record Event(
            String who,
            String role,
            String address,
            String method,
            String resource,
            int outcome,
            String problem,
            long before,
            long after,
            List<String> changes) {
        public Event {
            changes = List.copyOf(changes);
        }
    }

    /**
     * @param id the entry id; empty if the entry is lost
     * @param replicated whether a majority has it on disk
     */
    record Receipt(String id, boolean replicated) {}
}
