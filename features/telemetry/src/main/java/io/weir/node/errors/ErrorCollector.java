package io.weir.node.errors;

import io.weir.node.errors.ErrorGroup.Seen;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.ExchangeRecord.Reset;
import io.weir.node.state.NodeResources;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.RuleMatches;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.ErrorsReport.Sample;
import io.weir.protocol.grpc.GrpcCode;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts the errors of one event loop. A repeated error costs two look-ups and no allocation. Another thread takes the counts of the cells that have changed. */
final class ErrorCollector implements Consumer<ExchangeRecord> {
    private static final int MAX_CELLS = 512;
    private static final String UPSTREAM_RESPONSE = "upstream-response";
    private static final long CLEAR_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String node;
    private final InstantSource clock;
    private final LongSupplier revision;
    private final Consumer<Cell> changed;
    private final Table failures = new Table(false);
    private final Table rejections = new Table(true);

    ErrorCollector(String node, InstantSource clock, LongSupplier revision, Consumer<Cell> changed) {
        this.node = node;
        this.clock = clock;
        this.revision = revision;
        this.changed = changed;
    }

    @Override
    public void accept(ExchangeRecord exchange) {
        Reset reset = exchange.reset;
        GrpcCode code = exchange.grpcCode;
        RuleMatches matches = exchange.ruleMatches;
        if (matches != null && matches.outcome().endsWith("denied")) {
            count(exchange, true, "waf-denied", exchange.effectiveStatus(), rulesCause(matches));
            return;
        }
        if (matches != null && matches.outcome().endsWith("detected")) {
            count(exchange, true, "waf-detected", 0, rulesCause(matches));
        } else if (matches != null && matches.outcome().equals("too-large") && exchange.problemType == null) {
            count(exchange, true, "waf-detected", 0, "the body exceeds max-body");
        }
        if (exchange.problemType != null) {
            int status = exchange.problem == null ? exchange.status : exchange.problem.status();
            count(exchange, status < 500, exchange.problemType, status, problemCause(exchange));
        } else if (exchange.status >= 500) {
            count(exchange, false, responseType(exchange), exchange.status, code == null ? "" : code.name());
        } else if (reset != null) {
            count(
                    exchange,
                    reset == Reset.CLIENT_CLOSED || reset == Reset.CLIENT_STALLED || reset == Reset.CREDENTIAL_ENDED,
                    "reset",
                    0,
                    exchange.stalled
                            ? "The client left while the upstream had stalled in its response"
                            : resetCause(reset));
        } else if (code != null && code.httpStatus() >= 500) {
            count(exchange, false, responseType(exchange), code.httpStatus(), code.name());
        } else if (exchange.upstreamHeadNanos != 0 && exchange.effectiveStatus() >= 400) {
            count(exchange, true, UPSTREAM_RESPONSE, exchange.effectiveStatus(), code == null ? "" : code.name());
        }
    }

    /** Without the variables, whose names a client could vary to make any number of groups. */
    private static String rulesCause(RuleMatches matches) {
        String rules = matches.rules();
        return rules == null ? "A limit of the rules" : "Rules " + rules;
    }

    private static String responseType(ExchangeRecord exchange) {
        return exchange.endpoint == null ? "local-response" : UPSTREAM_RESPONSE;
    }

    private static String problemCause(ExchangeRecord exchange) {
        if (exchange.denialReason != null) {
            return exchange.denialReason.word();
        }
        if (exchange.policy != null) {
            return exchange.policy;
        }
        if (exchange.headFault != null) {
            return exchange.headFault;
        }
        return exchange.problem == null ? "" : exchange.problem.title();
    }

    private static String resetCause(Reset reset) {
        return switch (reset) {
            case UPSTREAM_CLOSED -> "The upstream ended the response before it was complete";
            case UPSTREAM_TIMEOUT -> "The response body timed out";
            case GATEWAY -> "The gateway could not complete the response";
            case CREDENTIAL_ENDED -> "The credential is no longer valid";
            case CLIENT_STALLED -> "The client stopped reading";
            case CLIENT_CLOSED -> "The client's connection or stream was closed";
        };
    }

    private static String upstream(ExchangeRecord exchange) {
        if (exchange.endpoint != null) {
            return exchange.endpoint.upstream();
        }
        RoutePlan route = exchange.route;
        return route != null && route.targets().upstreams().length == 1
                ? route.targets().upstreams()[0].model().name()
                : "";
    }

    /** Empty if the node itself is the cause, so that the group does not point at a healthy backend. */
    private static String endpoint(ExchangeRecord exchange) {
        boolean byNode = NodeResources.LOW_MEMORY.equals(exchange.problem)
                || NodeResources.LOW_SOCKETS.equals(exchange.problem)
                || exchange.reset == Reset.GATEWAY && exchange.problemType == null && exchange.status < 500;
        return exchange.endpoint == null || byNode ? "" : exchange.endpoint.id();
    }

    private void count(ExchangeRecord exchange, boolean byClient, String type, int status, String cause) {
        Table table = byClient ? rejections : failures;
        Cell cell = table.cell(exchange, type, status, cause);
        long now = clock.millis();
        String consumer = exchange.consumer == null ? "" : ErrorSamples.shortened(exchange.consumer.name());
        boolean isNew = !cell.counts.containsKey(consumer) && cell.counts.size() <= ErrorGroup.MAX_CONSUMERS;
        if ((isNew || cell.sampling.take(now))
                && table.sampling.take(now)
                && cell.samples.size() < (isNew ? ErrorGroup.MAX_ALL_SAMPLES : ErrorGroup.MAX_SAMPLES)) {
            cell.samples.add(ErrorSamples.of(exchange, node, consumer, now));
        }
        cell.last.lazySet(now);
        cell.counter(consumer).incrementAndGet();
        if (!cell.queued) {
            cell.first = new Seen(now, revision.getAsLong());
            cell.queued = true;
            changed.accept(cell);
        }
    }

    /** Open addressing, so that a look-up needs no key object. */
    private final class Table {
        private final @Nullable Cell[] cells = new Cell[2 * MAX_CELLS];
        private final Allowance sampling = new Allowance(20, 200);
        private final Cell overflow;
        private int size;
        private long sinceNanos;
        private long sinceRevision;

        Table(boolean byClient) {
            overflow = new Cell(new ErrorGroup.Key(
                    ClusterUsage.OTHER, byClient ? 400 : 500, "", "", "", "Too many different errors", byClient));
        }

        Cell cell(ExchangeRecord exchange, String type, int status, String cause) {
            // After a change, cells may belong to routes that are gone.
            if (size > 0
                    && exchange.endNanos - sinceNanos > CLEAR_NANOS
                    && (size == MAX_CELLS || revision.getAsLong() != sinceRevision)) {
                Arrays.fill(cells, null);
                size = 0;
            }
            String route = exchange.route == null ? "" : exchange.route.name();
            String upstream = upstream(exchange);
            // A backend's 4xx concern the request, and a group for each endpoint would displace other rejections.
            String endpoint = status < 500 && type.equals(UPSTREAM_RESPONSE) ? "" : endpoint(exchange);
            int hash = ((type.hashCode() + status) * 31 + route.hashCode()) * 8191
                    + endpoint.hashCode()
                    + cause.hashCode();
            int slot = ((hash * 0x9e3779b9) >>> 16) % cells.length;
            for (Cell cell = cells[slot]; cell != null; cell = cells[slot]) {
                ErrorGroup.Key key = cell.key;
                if (key.status() == status
                        && key.route().equals(route)
                        && key.type().equals(type)
                        && key.endpoint().equals(endpoint)
                        && key.upstream().equals(upstream)
                        && key.cause().equals(cause)) {
                    return cell;
                }
                slot = (slot + 1) % cells.length;
            }
            if (size == MAX_CELLS) {
                return overflow;
            }
            if (size++ == 0) {
                sinceNanos = exchange.endNanos;
                sinceRevision = revision.getAsLong();
            }
            Cell added = new Cell(
                    new ErrorGroup.Key(type, status, route, upstream, endpoint, cause, overflow.key.byClient()));
            cells[slot] = added;
            return added;
        }
    }

    /** A token bucket. */
    private static final class Allowance {
        private final long intervalMillis;
        private final long burstMillis;
        private long emptyAt;

        Allowance(long intervalMillis, int burst) {
            this.intervalMillis = intervalMillis;
            this.burstMillis = intervalMillis * burst;
        }

        boolean take(long now) {
            emptyAt = Math.max(Math.min(emptyAt, now), now - burstMillis);
            if (now - emptyAt < intervalMillis) {
                return false;
            }
            emptyAt += intervalMillis;
            return true;
        }
    }

    /** @param counts by consumer */
    record Batch(ErrorGroup.Key key, Seen first, Seen last, Map<String, Long> counts, List<Sample> samples) {}

    /** One group on one loop. Only the loop adds consumers, so it never waits for the map. */
    static final class Cell {
        private final ErrorGroup.Key key;
        private final Allowance sampling = new Allowance(1000, ErrorGroup.MAX_SAMPLES);
        private final Map<String, AtomicLong> counts = new ConcurrentHashMap<>();
        private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
        private final AtomicLong last = new AtomicLong();
        private volatile Seen first = new Seen(0, 0);
        private volatile boolean queued;

        private Cell(ErrorGroup.Key key) {
            this.key = key;
            counts.put("", new AtomicLong());
        }

        private AtomicLong counter(String consumer) {
            AtomicLong counter = counts.get(consumer);
            if (counter != null) {
                return counter;
            }
            if (counts.size() > ErrorGroup.MAX_CONSUMERS && !consumer.equals(ClusterUsage.OTHER)) {
                return counter(ClusterUsage.OTHER);
            }
            return counts.computeIfAbsent(consumer, _ -> new AtomicLong());
        }

        /** An error that is counted meanwhile is in this batch, or queues the cell again. */
        Batch take() {
            Seen since = first;
            queued = false;
            Map<String, Long> taken = new HashMap<>();
            counts.forEach((consumer, counter) -> {
                if (counter.get() > 0) {
                    taken.put(consumer, counter.getAndSet(0));
                }
            });
            return new Batch(
                    key,
                    since,
                    new Seen(last.get(), since.revision()),
                    taken,
                    Stream.generate(samples::poll).takeWhile(Objects::nonNull).toList());
        }
    }
}
