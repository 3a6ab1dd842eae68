package io.weir.node.telemetry;

import io.weir.node.telemetry.Instruments.MetricSource;
import io.weir.policy.api.Caches;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import kamon.tag.TagSet;

/** This node's cache metrics, labelled with configured policy names. */
final class CacheMetrics implements MetricSource {
    private final Supplier<List<Caches.Stats>> stats;

    /** Of the last scrape, by policy. */
    private Map<String, Misses> lastMisses = Map.of();

    /** @param fetches misses and revalidations together */
    private record Misses(long fetches, long reported) {}

    CacheMetrics(Supplier<List<Caches.Stats>> figures) {
        this.stats = figures;
    }

    @Override
    public void update(Instruments to) {
        Map<String, Misses> misses = new HashMap<>();
        for (Caches.Stats of : stats.get()) {
            Misses missed = misses(of);
            misses.put(of.policy(), missed);
            TagSet tags = TagSet.of("policy", of.policy());
            to.gauge(Metric.CACHE_BYTES, tags, (double) of.bytes());
            to.gauge(Metric.CACHE_ENTRIES, tags, (double) of.entries());
            requests(to, of, "hit", of.hits());
            requests(to, of, "stale", of.stale());
            requests(to, of, "miss", missed.reported);
            requests(to, of, "revalidated", of.revalidated());
            requests(to, of, "bypass", of.passed());
            to.count(Metric.CACHE_COALESCED, tags, of.coalesced());
            to.count(Metric.CACHE_STORED, tags, of.stored());
            to.count(Metric.CACHE_NO_ROOM, tags, of.noRoom());
            disk(to, of, tags);
            removed(to, of, "size", of.removed().size());
            removed(to, of, "expired", of.removed().expired());
            removed(to, of, "replaced", of.removed().replaced());
            removed(to, of, "invalidated", of.removed().invalidated());
            removed(to, of, "purged", of.removed().purged());
            peers(to, of, "hit", of.peerHits());
            peers(to, of, "miss", of.peerMisses());
            peers(to, of, "failure", of.peerFailures());
            to.count(Metric.CACHE_PEER_SERVED, tags, of.peerServed());
        }
        lastMisses = misses;
    }

    /**
     * A cache counts a revalidation as a miss until it has succeeded. The difference must not fall then, because Prometheus takes
     * that for a restart and adds the whole value again. Later misses make up for the excess.
     */
    private Misses misses(Caches.Stats of) {
        Misses last = lastMisses.get(of.policy());
        long floor = last == null || of.misses() < last.fetches ? 0 : last.reported;
        return new Misses(of.misses(), Math.max(floor, of.misses() - of.revalidated()));
    }

    private void requests(Instruments to, Caches.Stats of, String outcome, long total) {
        TagSet tags = TagSet.of("policy", of.policy()).withTag("outcome", outcome);
        to.count(Metric.CACHE_REQUESTS, tags, total);
    }

    private void disk(Instruments to, Caches.Stats of, TagSet tags) {
        if (of.disk().maxBytes() > 0) {
            to.gauge(Metric.CACHE_DISK_ON, tags, of.disk().on() ? 1 : 0);
            to.gauge(Metric.CACHE_DISK_BYTES, tags, (double) of.disk().bytes());
            to.gauge(Metric.CACHE_DISK_ENTRIES, tags, (double) of.disk().entries());
            to.count(Metric.CACHE_DISK_FOUND, tags, of.disk().found());
            to.count(Metric.CACHE_DISK_SPOILT, tags, of.disk().corrupt());
        }
    }

    private void removed(Instruments to, Caches.Stats of, String reason, long total) {
        TagSet tags = TagSet.of("policy", of.policy()).withTag("reason", reason);
        to.count(Metric.CACHE_REMOVED, tags, total);
    }

    private void peers(Instruments to, Caches.Stats of, String outcome, long total) {
        TagSet tags = TagSet.of("policy", of.policy()).withTag("outcome", outcome);
        to.count(Metric.CACHE_PEER_ASKED, tags, total);
    }
}
