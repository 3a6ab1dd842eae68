package io.weir.node.usage;

import io.weir.protocol.admin.UsageReport;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The requests of all nodes over time. Thread-safe, never blocks. */
public interface UsageService {
    /** Stands for the rarest values of a dimension when there are too many. */
    String OTHER = "(other)";

    /** {@code STATUS} is the class, such as {@code 5xx}. {@code ENDPOINT} is only known to {@link #live}. */
    enum Dimension {
        API,
        VERSION,
        ROUTE,
        UPSTREAM,
        ENDPOINT,
        CONSUMER,
        METHOD,
        STATUS
    }

    enum Sort {
        REQUESTS,
        ERRORS,
        BYTES,
        P99
    }

    /** The resolutions, in UTC. */
    enum Step {
        MINUTE(60),
        HOUR(3_600),
        DAY(86_400);

        public final long seconds;

        Step(long seconds) {
            this.seconds = seconds;
        }

        public long floor(long epochSecond) {
            return epochSecond - Math.floorMod(epochSecond, seconds);
        }

        public long ceiling(long epochSecond) {
            return floor(epochSecond + seconds - 1);
        }

        /** The start of the step that has this time. Only days depend on the zone. */
        public Instant start(Instant time, ZoneId zone) {
            return this == DAY
                    ? LocalDate.ofInstant(time, zone).atStartOfDay(zone).toInstant()
                    : Instant.ofEpochSecond(floor(time.getEpochSecond()));
        }

        /** The start of the step after it. */
        public Instant next(Instant time, ZoneId zone) {
            return this == DAY
                    ? LocalDate.ofInstant(time, zone)
                            .plusDays(1)
                            .atStartOfDay(zone)
                            .toInstant()
                    : start(time, zone).plusSeconds(seconds);
        }
    }

    /** @param top the number of keys to return */
    record Selection(List<Dimension> by, Map<Dimension, String> where, Sort sort, int top) {
        public static Selection of(Map<Dimension, String> where, Dimension... by) {
            return new Selection(List.of(by), where, Sort.REQUESTS, Integer.MAX_VALUE);
        }

        public boolean uses(Dimension dimension) {
            return by.contains(dimension) || where.containsKey(dimension);
        }
    }

    /**
     * The period is widened to the resolution that is kept. Reports that must not overlap {@link #round} it first.
     *
     * @param compare also count the period before
     * @param zone in which the steps of a day begin
     */
    record Query(Instant from, Instant to, Selection selection, Optional<Step> step, boolean compare, ZoneId zone) {
        public Query(Instant from, Instant to, Selection selection, Optional<Step> step, boolean compare) {
            this(from, to, selection, step, compare, ZoneOffset.UTC);
        }
    }

    /** Includes every request that had ended before the call, and has stored them on all nodes that are not missing. */
    CompletionStage<UsageReport> report(Query query);

    /** From this node's copy alone, which is some seconds behind. */
    CompletionStage<UsageReport> stored(Query query);

    /** Counts on all nodes from now on for a few seconds. */
    CompletionStage<UsageReport> live(Selection selection, Duration length);

    /** As {@link #live}, for the gateway's own decisions, which other live reports must not crowd out. */
    default CompletionStage<UsageReport> watch(Selection selection, Duration length) {
        return live(selection, length);
    }

    /** The oldest time that is kept in this resolution. */
    Instant keptSince(Step step);

    /**
     * Where the counts can be divided for this time: at its minute, or at the nearest hour or UTC day if only these are kept. Both
     * ends of a period are rounded alike, so that neighbouring periods count no request twice.
     */
    default Instant round(Instant time) {
        Step kept = !time.isBefore(keptSince(Step.MINUTE))
                ? Step.MINUTE
                : time.isBefore(keptSince(Step.HOUR)) ? Step.DAY : Step.HOUR;
        return Instant.ofEpochSecond(
                kept.floor(time.getEpochSecond() + (kept == Step.MINUTE ? 0 : (kept.seconds - 1) / 2)));
    }
}
