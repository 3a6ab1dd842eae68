package io.weir.node.state;

import java.time.Instant;
import java.util.List;

/** This node's counts of API version callers. Thread-safe. */
public interface VersionCallers {
    /** When counting started. */
    Instant since();

    /** A bounded list, most recent first. May take a millisecond. */
    List<Caller> callers();

    /** Where the name of a caller comes from. */
    enum Kind {
        CONSUMER,
        /** An unidentified caller, named by its network. */
        NETWORK,
        /** All callers beyond the tracking limit. */
        OTHER
    }

    /**
     * @param version {@code api/version}
     * @param hour requests in the last hour
     * @param day in the last 24 hours
     * @param total since counting started
     * @param seen the last request, accurate to a few seconds
     */
    record Caller(String version, Kind kind, String name, long hour, long day, long total, Instant seen) {}
}
