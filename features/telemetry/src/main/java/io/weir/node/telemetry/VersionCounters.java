package io.weir.node.telemetry;

import io.netty.util.collection.LongObjectHashMap;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.telemetry.SeriesCounters.PaddedCounters;
import io.weir.node.telemetry.VersionCallerTracker.ClientNetwork;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.http.RequestHead;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One loop's caller counts for one version. */
final class VersionCounters {
    private static final String UNDECLARED = "(undeclared)";
    private static final String UNKNOWN = "(unknown)";

    private final String api;
    private final String version;
    private final VersionCallerTracker callerTracker;
    private final VersionCallerTracker.Page page;
    private final SeriesTable series;
    private final int loop;
    private final Map<String, CallerCounter> consumers = new HashMap<>();
    private final LongObjectHashMap<CallerCounter> networks = new LongObjectHashMap<>();
    private @Nullable CallerCounter otherConsumers;
    private @Nullable CallerCounter otherNetworks;

    /** @param name {@code api/version} */
    VersionCounters(
            String api, String version, String name, VersionCallerTracker callerTracker, SeriesTable series, int loop) {
        this.api = api;
        this.version = version;
        this.callerTracker = callerTracker;
        this.page = callerTracker.page(name);
        this.series = series;
        this.loop = loop;
    }

    boolean isRemoved() {
        return page.isRemoved();
    }

    void add(ExchangeRecord exchange) {
        ConsumerPlan consumer = exchange.consumer;
        if (consumer != null) {
            CallerCounter known = consumers.get(consumer.key());
            (known == null ? learn(consumer) : known).add();
            callerTracker.counted();
            return;
        }
        RequestHead head = exchange.head;
        if (head != null) {
            long network = ClientNetwork.of(head.clientAddress());
            CallerCounter known = networks.get(network);
            (known == null ? learn(network) : known).add();
            callerTracker.counted();
        }
    }

    private CallerCounter learn(ConsumerPlan consumer) {
        CallerStats caller = page.consumer(consumer.key());
        if (caller == null) {
            CallerCounter known = otherConsumers;
            CallerCounter other = known == null ? tally(SeriesTable.OTHER, page.otherConsumers()) : known;
            otherConsumers = other;
            return other;
        }
        String label = consumer.declared() ? consumer.name() : UNDECLARED;
        boolean own = series.find(
                        loop,
                        SeriesTable.Limit.VERSION_CALLERS,
                        SeriesCounters.Series.VERSION_CALLER,
                        api,
                        version,
                        label)
                != null;
        CallerCounter tally = tally(own ? label : SeriesTable.OTHER, caller);
        consumers.put(consumer.key(), tally);
        return tally;
    }

    private CallerCounter learn(long network) {
        CallerStats caller = page.network(network);
        if (caller == null) {
            CallerCounter known = otherNetworks;
            CallerCounter other = known == null ? tally(UNKNOWN, page.otherNetworks()) : known;
            otherNetworks = other;
            return other;
        }
        CallerCounter tally = tally(UNKNOWN, caller);
        networks.put(network, tally);
        return tally;
    }

    private CallerCounter tally(String label, CallerStats caller) {
        SeriesCounters metrics = series.of(loop, SeriesCounters.Series.VERSION_CALLER, api, version, label);
        CallerCounter tally = new CallerCounter(metrics);
        callerTracker.read(page, tally, caller);
        return tally;
    }

    /** One caller's requests to one version on one loop, counted separately for metrics and the {@link VersionCallerTracker}. */
    static final class CallerCounter {
        private final SeriesCounters metrics;
        private final PaddedCounters callers = new PaddedCounters(1);
        private long taken;

        CallerCounter(SeriesCounters metrics) {
            this.metrics = metrics;
        }

        void add() {
            metrics.add(Metric.VERSION_REQUESTS, 1);
            callers.add(0, 1);
        }

        /** The count since the last call. Only for the {@link VersionCallerTracker}. */
        long take() {
            long before = taken;
            taken = callers.get(0);
            return taken - before;
        }
    }
}
