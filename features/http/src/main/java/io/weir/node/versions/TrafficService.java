package io.weir.node.versions;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The callers of each API version across the cluster. Thread-safe. */
public interface TrafficService {
    /** Queries all members, waiting at most a second. */
    CompletionStage<Traffic> traffic();

    /** @param missing members that did not reply in time */
    record Traffic(List<NodeTraffic> nodes, List<String> missing) {
        public Traffic {
            nodes = List.copyOf(nodes);
            missing = List.copyOf(missing);
        }
    }

    /**
     * A node's latest report.
     *
     * @param since when it started counting
     * @param member false if it has left the cluster
     */
    record NodeTraffic(String node, Instant since, boolean member, List<VersionCallers.Caller> callers) {
        public NodeTraffic {
            callers = List.copyOf(callers);
        }
    }

    /** This node's counts of API version callers. Thread-safe. */
    interface VersionCallers {
        /** When counting started. */
        Instant since();

        /** A bounded list, most recent first. May take a millisecond. */
        List<Caller> callers();

        /** Collects the loops' counts, and returns whether there were any since the last call. Its interval sets the precision of {@code seen}. */
        boolean read();

        /** The listener is called on a loop after each request that is counted. */
        void onRequest(Runnable listener);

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
}
