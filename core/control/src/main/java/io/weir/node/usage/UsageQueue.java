package io.weir.node.usage;

import static io.weir.node.usage.ClusterUsage.OTHER;

import io.weir.config.model.Route.Action;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.RoutePlan;
import io.weir.node.usage.ClusterUsage.Outcome;
import io.weir.protocol.http.RequestHead;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes ended requests from one event loop to one reader. It allocates only while the reader falls behind. */
final class UsageQueue implements Consumer<ExchangeRecord> {
    private static final int CHUNK = 1024;

    /** About 25 MB, and seconds of the highest load. */
    static final int MAX_WAITING = 256 * CHUNK;

    private static final int MAX_SPARE = 16;
    private static final int MAX_CONSUMER_LENGTH = 256;
    private static final Set<String> FROM_CACHE = Set.of("hit", "stale", "peer");
    private static final String[] CLASSES = {"", "1xx", "2xx", "3xx", "4xx", "5xx"};

    private final Queue<Chunk> spare = new ConcurrentLinkedQueue<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private Chunk writing = new Chunk();
    private Chunk reading = writing;
    private volatile long read;

    private final Runnable onWork;
    final DailyUsage.@Nullable Billing billing;

    /** The position in the journal of the request that {@link #drain} passes on; 0 if it is not there. */
    long recorded;

    /** @param onWork called on the loop after each request */
    UsageQueue(Runnable onWork, DailyUsage.@Nullable Billing billing) {
        this.onWork = onWork;
        this.billing = billing;
    }

    interface Reader {
        /** @param plan that the request is billed under, or empty */
        void add(UsageTable.Key key, String plan, long units, long bytesIn, long bytesOut, long micros, long cost);
    }

    private static final class Chunk {
        static final int TEXTS = 12;
        static final int NUMBERS = 6;

        final String[] texts = new String[CHUNK * TEXTS];
        final long[] numbers = new long[CHUNK * NUMBERS];
        Chunk next = this;
    }

    @Override
    public void accept(ExchangeRecord exchange) {
        long position = written.getPlain();
        if (position - read >= MAX_WAITING) {
            dropped.incrementAndGet();
            return;
        }
        int slot = (int) (position % CHUNK);
        Outcome outcome = outcome(exchange);
        writeKey(exchange, outcome, writing.texts, slot * Chunk.TEXTS);
        int at = slot * Chunk.NUMBERS;
        writing.numbers[at] = exchange.bytesIn;
        writing.numbers[at + 1] = exchange.bytesOut;
        writing.numbers[at + 2] = exchange.startNanos == 0 ? 0 : exchange.latencyNanos();
        writing.numbers[at + 3] = isRejected(exchange, outcome) ? 0 : Math.max(1, exchange.cost);
        writing.numbers[at + 4] = exchange.units < 0 ? 1 : exchange.units;
        writing.numbers[at + 5] = bill(writing.texts, slot * Chunk.TEXTS, writing.numbers[at + 4]);
        if (slot == CHUNK - 1) {
            Chunk free = spare.poll();
            writing.next = free == null ? new Chunk() : free;
            writing = writing.next;
        }
        written.setRelease(position + 1);
        onWork.run();
    }

    private long bill(String[] texts, int at, long units) {
        if (billing == null || texts[at + 9].isEmpty()) {
            return 0;
        }
        texts[at + 9] = billing.withPrice(texts[at + 9]);
        return billing.record(isTooLong(texts[at + 4]) ? OTHER : texts[at + 4], texts[at + 9], units);
    }

    /** A 503 is a rejection if a policy has sent it, or if the node had no time for the request or for one of its policies. */
    private static boolean isRejected(ExchangeRecord exchange, Outcome outcome) {
        return outcome == Outcome.DENIED
                || outcome == Outcome.UNROUTED
                || (outcome == Outcome.FAILED
                        && (exchange.policy != null
                                || "overloaded".equals(exchange.problemType)
                                || "undecided".equals(exchange.problemType)));
    }

    private static Outcome outcome(ExchangeRecord exchange) {
        if (exchange.upstreamStartNanos != 0) {
            return Outcome.FORWARDED;
        }
        if (exchange.cache != null && FROM_CACHE.contains(exchange.cache)) {
            return Outcome.CACHED;
        }
        if (exchange.formerRoute != null) {
            return Outcome.UNROUTED;
        }
        int status = exchange.effectiveStatus();
        if (status == 0 || status >= 500) {
            return Outcome.FAILED;
        }
        return status >= 400 || exchange.isTurnedAway() ? Outcome.DENIED : Outcome.LOCAL;
    }

    private static void writeKey(ExchangeRecord exchange, Outcome outcome, String[] texts, int at) {
        RoutePlan route = exchange.route;
        EndpointPlan endpoint = exchange.endpoint;
        int status = exchange.effectiveStatus();
        FormerRoutes.Former former = exchange.formerRoute;
        texts[at] = route != null ? Objects.requireNonNullElse(route.api(), "") : former == null ? "" : former.api();
        texts[at + 1] = route != null ? route.name() : former == null ? "" : former.route();
        texts[at + 2] = endpoint != null
                ? endpoint.upstream()
                : route != null && status >= 500 && route.targets().upstreams().length == 1
                        ? route.targets().upstreams()[0].name()
                        : status >= 500 && exchange.upstream != null ? exchange.upstream : "";
        texts[at + 3] = endpoint == null ? "" : endpoint.id();
        texts[at + 4] = exchange.consumer == null ? "" : exchange.consumer.key();
        texts[at + 5] = exchange.head == null ? "" : exchange.head.method().name();
        texts[at + 6] = exchange.stalled ? "" : CLASSES[Math.min(5, status / 100)];
        texts[at + 7] = exchange.apiKey == null ? "" : exchange.apiKey;
        texts[at + 8] = outcome.word;
        RequestHead head = exchange.head;
        texts[at + 10] = head != null && exchange.geo.countsCountries()
                ? head.clientLocation().countryText()
                : "";
        texts[at + 11] = head != null && exchange.geo.countsNetworks()
                ? head.clientLocation().asnText()
                : "";
        texts[at + 9] = route != null && route.billed() && exchange.consumer != null && isServed(outcome, route)
                ? exchange.consumer.plan()
                : "";
    }

    /** A response of the gateway in the place of a backend's, such as the replay for an idempotency key, is no new work. */
    private static boolean isServed(Outcome outcome, RoutePlan route) {
        return outcome == Outcome.FORWARDED
                || outcome == Outcome.CACHED
                || outcome == Outcome.LOCAL && !(route.action() instanceof Action.Forward);
    }

    /** One thread at a time. */
    void drain(Reader to) {
        long end = written.getAcquire();
        for (long position = read; position < end; position++) {
            int slot = (int) (position % CHUNK);
            String[] texts = reading.texts;
            int at = slot * Chunk.TEXTS;
            String consumer = isTooLong(texts[at + 4]) ? OTHER : texts[at + 4];
            UsageTable.Key key = new UsageTable.Key(
                    texts[at],
                    texts[at + 1],
                    texts[at + 2],
                    texts[at + 3],
                    consumer,
                    texts[at + 5],
                    texts[at + 6],
                    texts[at + 7],
                    texts[at + 8],
                    texts[at + 10],
                    texts[at + 11]);
            String plan = texts[at + 9];
            at = slot * Chunk.NUMBERS;
            recorded = reading.numbers[at + 5];
            to.add(
                    key,
                    plan,
                    reading.numbers[at + 4],
                    reading.numbers[at],
                    reading.numbers[at + 1],
                    Math.max(0, reading.numbers[at + 2] / 1000),
                    reading.numbers[at + 3]);
            if (slot == CHUNK - 1) {
                Chunk done = reading;
                reading = done.next;
                done.next = done;
                read = position + 1;
                if (spare.size() < MAX_SPARE) {
                    spare.add(done);
                }
            }
        }
        read = end;
    }

    private static boolean isTooLong(String consumer) {
        return consumer.length() > MAX_CONSUMER_LENGTH
                && io.weir.config.model.Consumer.nameOf(consumer).length() > MAX_CONSUMER_LENGTH;
    }

    long dropped() {
        return dropped.get();
    }
}
