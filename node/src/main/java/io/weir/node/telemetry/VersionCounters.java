package io.weir.node.telemetry;

import io.netty.util.collection.LongObjectHashMap;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.telemetry.SeriesCounters.PaddedCounters;
import io.weir.node.telemetry.VersionCallerTracker.ClientNetwork;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.http.RequestHead;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** One loop's caller counts for one version. */
final class VersionCounters {
    private static final String UNDECLARED = "(undeclared)";
    private static final String UNKNOWN = "(unknown)";

    private final String api;
    private final String version;
    private final VersionCallerTracker callerTracker;
    private final VersionCallerTracker.Page page;
    private final Queue<SeriesCounters> all;
    private final Map<String, CallerCounter> consumers = new HashMap<>();
    private final LongObjectHashMap<CallerCounter> networks = new LongObjectHashMap<>();
    private @Nullable CallerCounter otherConsumers;
    private @Nullable CallerCounter otherNetworks;

    /** @param name {@code api/version} */
    VersionCounters(
            String api, String version, String name, VersionCallerTracker callerTracker, Queue<SeriesCounters> all) {
        this.api = api;
        this.version = version;
        this.callerTracker = callerTracker;
        this.page = callerTracker.page(name);
        this.all = all;
    }

    void add(ExchangeRecord exchange) {
        ConsumerPlan consumer = exchange.consumer;
        if (consumer != null) {
            CallerCounter known = consumers.get(consumer.name());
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
        CallerStats caller = page.consumer(consumer.name());
        if (caller == null) {
            CallerCounter known = otherConsumers;
            CallerCounter other = known == null ? tally(CardinalityLimit.OTHER, page.otherConsumers()) : known;
            otherConsumers = other;
            return other;
        }
        String label = consumer.declared() ? consumer.name() : UNDECLARED;
        boolean own = callerTracker.labels().admits(api + '/' + version + ' ' + label);
        CallerCounter tally = tally(own ? label : CardinalityLimit.OTHER, caller);
        consumers.put(consumer.name(), tally);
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
        SeriesCounters metrics = new SeriesCounters(SeriesCounters.Series.VERSION_CALLER, api, version, label);
        CallerCounter tally = new CallerCounter(metrics, new PaddedCounters(1));
        callerTracker.read(tally, caller);
        all.add(metrics);
        return tally;
    }

    /** One caller's requests to one version on one loop, counted separately for metrics and the {@link VersionCallerTracker}. */
    record CallerCounter(SeriesCounters metrics, PaddedCounters callers) {
        void add() {
            metrics.add(Metric.VERSION_REQUESTS, 1);
            callers.add(0, 1);
        }

        /** The count since the last call. Only for the {@link VersionCallerTracker}. */
        long take() {
            return callers.take(0);
        }
    }
}
