package io.weir.node.errors;

import io.weir.config.model.EnumNames;
import io.weir.node.errors.ClusterErrors.Action;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.admin.ErrorsReport.Sample;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Errors of one kind. Copies converge by {@link #merge} in any order: each node only raises its own tally, and all else is a minimum, a maximum or a union. Times are Unix milliseconds.
 *
 * @param returned the first error after the group was last resolved
 * @param tallies by the id of the data directory that counted, or by {@link #edgeOrigin}
 * @param samples the latest first
 * @param notes the oldest first; a copy of those in the log
 */
record ErrorGroup(
        Key key,
        Seen first,
        Seen last,
        @Nullable Seen returned,
        Map<String, Tally> tallies,
        List<Sample> samples,
        List<Note> notes) {
    static final int MAX_SAMPLES = 10;

    /** With the latest sample of further consumers. */
    static final int MAX_ALL_SAMPLES = 30;

    static final int MAX_CONSUMERS = 100;
    /** Beyond it, the tallies of edge nodes from past hours are added up. */
    private static final int FEW_TALLIES = 32;

    /** Each edge node needs two. */
    private static final int MAX_TALLIES = 1024;

    private static final long HOUR = 3_600_000;

    /** Between an origin and an hour. Without an origin, the tally is the sum of all edge nodes up to that hour. */
    private static final char AT = '@';

    private static final int MAX_NOTES = 25;
    private static final Comparator<Seen> BY_TIME =
            Comparator.comparingLong(Seen::time).thenComparingLong(Seen::revision);

    /** Has no text of clients.
     *
     * @param byClient such groups have their own bound, because anybody can cause them */
    record Key(
            String type, int status, String route, String upstream, String endpoint, String cause, boolean byClient) {
        String id() {
            return Sha256.hex(String.join("\n", type, status + " " + byClient, route, upstream, endpoint, cause))
                    .substring(0, 16);
        }
    }

    record Seen(long time, long revision) {}

    /** @param until the end of a mute, or 0 */
    record Note(long time, String by, Action action, String text, long until) {}

    /** The notes of a group in the log, the oldest first. Not empty. */
    record Notes(List<Note> notes) {
        long latest() {
            return notes.getLast().time();
        }
    }

    /** Counts for consecutive intervals, the last of which contains {@code end}. */
    record Trend(long stepMillis, long end, List<Long> counts) {
        long at(long time) {
            long back = end / stepMillis - time / stepMillis;
            return back < 0 || back >= counts.size() ? 0 : counts.get(counts.size() - 1 - (int) back);
        }

        LongStream times(long until) {
            return LongStream.rangeClosed(1L - counts.size(), 0).map(step -> until + step * stepMillis);
        }

        Trend plus(Trend other) {
            long until = Math.max(end, other.end);
            return new Trend(
                    stepMillis,
                    until,
                    times(until).mapToObj(each -> at(each) + other.at(each)).toList());
        }

        Trend plus(long time, long count) {
            long until = Math.max(end, time);
            return new Trend(
                    stepMillis,
                    until,
                    times(until)
                            .mapToObj(each -> at(each) + (each / stepMillis == time / stepMillis ? count : 0))
                            .toList());
        }
    }

    /** The errors of one consumer. */
    record Share(long count, long first, long last) {
        Share plus(Share more) {
            return new Share(count + more.count, Math.min(first, more.first), Math.max(last, more.last));
        }
    }

    record Tally(long count, Map<String, Share> consumers, Trend minutes, Trend hours) {
        static final Tally NONE = new Tally(
                0,
                Map.of(),
                new Trend(60_000, 0, Collections.nCopies(60, 0L)),
                new Trend(3_600_000, 0, Collections.nCopies(48, 0L)));

        Tally {
            consumers = Map.copyOf(consumers);
        }

        /** @param more by consumer; the empty name stands for none */
        Tally plus(long time, Map<String, Long> more) {
            Map<String, Share> all = new HashMap<>(consumers);
            more.forEach((name, added) -> {
                if (!name.isEmpty()) {
                    add(all, name, new Share(added, time, time));
                }
            });
            long sum = more.values().stream().mapToLong(Long::longValue).sum();
            return new Tally(count + sum, all, minutes.plus(time, sum), hours.plus(time, sum));
        }

        Tally plus(Tally other) {
            Map<String, Share> all = new HashMap<>(consumers);
            new TreeMap<>(other.consumers).forEach((name, share) -> add(all, name, share));
            return new Tally(count + other.count, all, minutes.plus(other.minutes), hours.plus(other.hours));
        }

        private static void add(Map<String, Share> all, String name, Share share) {
            int named = all.size() - (all.containsKey(ClusterUsage.OTHER) ? 1 : 0);
            all.merge(named < MAX_CONSUMERS || all.containsKey(name) ? name : ClusterUsage.OTHER, share, Share::plus);
        }

        long updated() {
            return minutes.end();
        }
    }

    ErrorGroup merge(ErrorGroup other) {
        List<Note> allNotes = latestNotes(Stream.concat(notes.stream(), other.notes.stream()));
        long resolved = decision(allNotes)
                .filter(note -> note.action() == Action.RESOLVE)
                .map(Note::time)
                .orElse(Long.MAX_VALUE);
        List<Seen> seen = Stream.of(first, last, returned, other.first, other.last, other.returned)
                .filter(Objects::nonNull)
                .sorted(BY_TIME)
                .toList();
        return new ErrorGroup(
                key,
                seen.getFirst(),
                seen.getLast(),
                seen.stream().filter(each -> each.time() > resolved).findFirst().orElse(null),
                mergeTallies(other, seen.getLast().time()),
                kept(Stream.concat(samples.stream(), other.samples.stream())
                        .distinct()
                        .sorted(Comparator.comparing(Sample::time)
                                .thenComparing(Sample::node)
                                .thenComparing(Sample::requestId)
                                .thenComparingDouble(Sample::durationMs)
                                .reversed())
                        .toList()),
                allNotes);
    }

    /** The latest ones, and then the latest of each other consumer, so that a busy one does not hide the rest. */
    private static List<Sample> kept(List<Sample> latestFirst) {
        List<Sample> kept = new ArrayList<>();
        Set<String> consumers = new HashSet<>(Set.of(""));
        for (Sample sample : latestFirst) {
            if ((consumers.add(sample.consumer()) || kept.size() < MAX_SAMPLES) && kept.size() < MAX_ALL_SAMPLES) {
                kept.add(sample);
            }
        }
        return List.copyOf(kept);
    }

    /** An edge node starts a tally each hour. Past ones no longer change, so they can be added up when the node is long gone. */
    static String edgeOrigin(String origin, long time) {
        return origin + AT + time / HOUR;
    }

    private Map<String, Tally> mergeTallies(ErrorGroup other, long latest) {
        Map<String, Tally> all = new TreeMap<>(tallies);
        other.tallies.forEach((origin, tally) -> all.merge(
                origin,
                tally,
                BinaryOperator.maxBy(Comparator.comparingLong(Tally::count).thenComparingLong(Tally::updated))));
        addUp(all, all.size() > FEW_TALLIES ? latest / HOUR - 2 : 0);
        return all.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> isSum(entry.getKey())
                        ? Long.MIN_VALUE
                        : -entry.getValue().updated()))
                .limit(MAX_TALLIES)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Leaves one sum for the tallies of edge nodes up to an hour, or up to the latest hour that is in a sum already. */
    private static void addUp(Map<String, Tally> all, long hour) {
        List<String> sums = all.keySet().stream().filter(ErrorGroup::isSum).toList();
        long until = sums.stream().mapToLong(ErrorGroup::hourOf).reduce(hour, Math::max);
        // Two sums overlap, and either may lack something. The one that gives more is closer to the truth.
        Tally best = addTo(Tally.NONE, all, -1, until);
        for (String sum : sums) {
            Tally total = addTo(all.getOrDefault(sum, Tally.NONE), all, hourOf(sum), until);
            best = total.count() >= best.count() ? total : best;
        }
        if (all.keySet().removeIf(origin -> hourOf(origin) <= until)) {
            all.put("" + AT + until, best);
        }
    }

    private static Tally addTo(Tally sum, Map<String, Tally> all, long afterHour, long untilHour) {
        return all.entrySet().stream()
                .filter(entry -> !isSum(entry.getKey()))
                .filter(entry -> hourOf(entry.getKey()) > afterHour && hourOf(entry.getKey()) <= untilHour)
                .map(Map.Entry::getValue)
                .reduce(sum, Tally::plus);
    }

    private static boolean isSum(String origin) {
        return origin.charAt(0) == AT;
    }

    /** The tally of a core node never ends. */
    private static long hourOf(String origin) {
        int at = origin.indexOf(AT);
        return at < 0 ? Long.MAX_VALUE : Long.parseLong(origin.substring(at + 1));
    }

    /** Comments never displace the note that sets the state. */
    private static List<Note> latestNotes(Stream<Note> notes) {
        List<Note> all = new ArrayList<>(notes.distinct()
                .sorted(Comparator.comparingLong(Note::time).thenComparing(Note::toString))
                .toList());
        Optional<Note> decision = decision(all);
        while (all.size() > MAX_NOTES) {
            all.remove(decision.equals(Optional.of(all.getFirst())) ? 1 : 0);
        }
        return List.copyOf(all);
    }

    private static Optional<Note> decision(List<Note> notes) {
        return notes.stream().filter(note -> note.action() != Action.COMMENT).reduce((_, later) -> later);
    }

    /**
     * The note follows all that is known, even if this node's clock is behind. A comment that an edge node has sent to a second core
     * node is kept once.
     */
    ErrorGroup noted(long now, String by, Action action, String text, Duration length) {
        if (action == Action.COMMENT
                && notes.stream()
                        .anyMatch(known -> known.time() >= now
                                && known.action() == action
                                && known.by().equals(by)
                                && known.text().equals(text))) {
            return this;
        }
        Note note =
                new Note(Math.max(now, touched() + 1), by, action, text, length.isZero() ? 0 : now + length.toMillis());
        return with(List.of(note));
    }

    ErrorGroup with(List<Note> more) {
        return merge(new ErrorGroup(key, first, last, null, Map.of(), List.of(), more));
    }

    long touched() {
        return Math.max(last.time(), notes.isEmpty() ? 0 : notes.getLast().time());
    }

    private Optional<Note> mute(long now) {
        return decision(notes)
                .filter(note -> note.action() == Action.MUTE && (note.until() == 0 || now < note.until()));
    }

    private String state(long now) {
        if (decision(notes).filter(note -> note.action() == Action.RESOLVE).isPresent()) {
            return returned == null ? "resolved" : "regressed";
        }
        return mute(now).isPresent() ? "muted" : "open";
    }

    private boolean hasStatus(Set<String> words) {
        boolean ofFirewall = key.type().equals("waf-detected") || key.type().equals("waf-denied");
        return ofFirewall && words.contains("waf")
                || (key.status() == 0
                        ? !ofFirewall && words.contains("reset")
                        : words.contains(key.status() / 100 + "xx"));
    }

    boolean matches(ClusterErrors.Query query, long now) {
        return (query.states().isEmpty() || query.states().contains(state(now)))
                && (query.statuses().isEmpty() || hasStatus(query.statuses()))
                && (query.route().isEmpty() || query.route().equals(key.route()))
                && (query.upstream().isEmpty() || query.upstream().equals(key.upstream()))
                && (query.consumer().isEmpty() || affects(query.consumer(), query.from(), query.to()))
                && occurred(query.from().toEpochMilli(), query.to().toEpochMilli(), now);
    }

    /** The time of a consumer's latest error, or of the group's if that is unknown. */
    long lastOf(String consumer) {
        return consumer.isEmpty()
                ? last.time()
                : shares(consumer).mapToLong(Share::last).max().orElse(last.time());
    }

    private Stream<Share> shares(String consumer) {
        return tallies.values().stream()
                .flatMap(tally -> Stream.ofNullable(tally.consumers().get(consumer)));
    }

    private boolean affects(String consumer, Instant from, Instant to) {
        return shares(consumer)
                        .anyMatch(share -> share.last() >= from.toEpochMilli() && share.first() < to.toEpochMilli())
                || samples.stream()
                        .filter(sample -> sample.consumer().equals(consumer))
                        .map(sample -> Instant.parse(sample.time()))
                        .anyMatch(time -> !time.isBefore(from) && time.isBefore(to));
    }

    private boolean occurred(long from, long to, long now) {
        return countBetween(from, to, now).map(count -> count > 0).orElse(last.time() >= from && first.time() < to);
    }

    /** Both ends are rounded alike, so that neighbouring periods count no error twice. Empty if one is older than the trends. */
    Optional<Long> countBetween(long from, long to, long now) {
        return countSince(from, now).flatMap(all -> countSince(to, now).map(later -> all - later));
    }

    /** As precise as the finest trend that reaches back to {@code time}. */
    private Optional<Long> countSince(long time, long now) {
        if (time > last.time()) {
            return Optional.of(0L);
        }
        if (time <= first.time()) {
            return Optional.of(tallies.values().stream().mapToLong(Tally::count).sum());
        }
        return now - time > TimeUnit.HOURS.toMillis(47)
                ? Optional.empty()
                : Optional.of(count(
                        now - time > TimeUnit.MINUTES.toMillis(59) ? Tally::hours : Tally::minutes, time, last.time()));
    }

    /** The errors in all intervals that the period touches. */
    long count(Function<Tally, Trend> resolution, long from, long to) {
        long sum = 0;
        for (Tally tally : tallies.values()) {
            Trend trend = resolution.apply(tally);
            for (long time = from - from % trend.stepMillis(); time <= to; time += trend.stepMillis()) {
                sum += trend.at(time);
            }
        }
        return sum;
    }

    private List<Long> trend(Function<Tally, Trend> resolution, long now) {
        return resolution
                .apply(Tally.NONE)
                .times(now)
                .mapToObj(time -> count(resolution, time, time))
                .toList();
    }

    /** @param inPeriod of the query, if it is known */
    ErrorsReport.Group report(long now, Optional<Long> inPeriod) {
        Map<String, Share> consumers = sharesOf(List.of(this));
        return new ErrorsReport.Group(
                key.id(),
                key.type(),
                key.status(),
                key.route(),
                key.upstream(),
                key.endpoint(),
                key.cause(),
                state(now),
                text(first.time()),
                text(last.time()),
                tallies.values().stream().mapToLong(Tally::count).sum(),
                (returned == null ? first : returned).revision(),
                returned == null ? "" : text(returned.time()),
                text(mute(now).map(Note::until).orElse(0L)),
                consumers.entrySet().stream()
                        .map(entry -> new ErrorsReport.Affected(
                                entry.getKey(),
                                entry.getValue().count(),
                                text(entry.getValue().last())))
                        .sorted(Comparator.comparingLong(affected -> -affected.count()))
                        .toList(),
                trend(Tally::minutes, now),
                trend(Tally::hours, now),
                key.byClient(),
                inPeriod.orElse(null),
                null,
                samples.stream()
                        .flatMap(sample -> sample.matches().stream())
                        .distinct()
                        .sorted(Comparator.comparingInt(ErrorsReport.RuleMatch::rule)
                                .thenComparing(ErrorsReport.RuleMatch::field))
                        .limit(ErrorSamples.MAX_MATCHES)
                        .toList());
    }

    /** The consumers with errors after a time, by the number of all their errors. */
    static List<String> consumersSince(List<ErrorGroup> groups, long time) {
        return sharesOf(groups).entrySet().stream()
                .filter(consumer -> consumer.getValue().last() > time)
                .sorted(Comparator.comparingLong(
                        consumer -> -consumer.getValue().count()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Map<String, Share> sharesOf(List<ErrorGroup> groups) {
        Map<String, Share> all = new TreeMap<>();
        groups.forEach(group -> group.tallies
                .values()
                .forEach(tally -> tally.consumers().forEach((name, share) -> all.merge(name, share, Share::plus))));
        return all;
    }

    ErrorsReport.Detail detail(long now, List<String> missing) {
        return new ErrorsReport.Detail(
                report(now, Optional.empty()),
                samples,
                notes.stream()
                        .map(note -> new ErrorsReport.Activity(
                                text(note.time()), note.by(), EnumNames.of(note.action()), note.text()))
                        .toList(),
                missing);
    }

    private static String text(long time) {
        return time == 0 ? "" : Instant.ofEpochMilli(time).toString();
    }
}
