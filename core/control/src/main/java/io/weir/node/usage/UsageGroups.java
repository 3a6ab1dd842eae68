package io.weir.node.usage;

import static io.weir.node.usage.ClusterUsage.OTHER;

import io.weir.config.model.EnumNames;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.node.usage.ClusterUsage.Selection;
import io.weir.node.usage.ClusterUsage.Step;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Figures;
import io.weir.protocol.admin.UsageReport.Row;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Filters, groups and ranks the rows of one report. Not thread-safe. */
final class UsageGroups {
    static final long NO_TIME = Long.MIN_VALUE;

    /** Bounds the memory of a report. Further groups are merged. */
    private static final int MAX_GROUPS = 50_000;

    private static final Sum NOTHING = new Sum();

    private final Selection selection;
    private final Map<Group, Sum> groups = new HashMap<>();
    private final Sum total = new Sum();
    private long merged;
    private long lost;

    private record Group(long time, List<String> values) {}

    private static final class Sum {
        final UsageCounts counts = new UsageCounts();
        final Map<String, Long> byClass = new HashMap<>(4);

        void add(UsageTable.Key key, UsageCounts more) {
            counts.add(more);
            byClass.merge(key.status().isEmpty() ? UsageCounts.ABANDONED : key.status(), more.requests, Long::sum);
            byClass.merge(key.outcome(), more.requests, Long::sum);
        }

        Figures figures() {
            return counts.figures(byClass);
        }

        @Nullable
        String last() {
            return counts.requests == 0
                    ? null
                    : Instant.ofEpochSecond(counts.last).toString();
        }
    }

    UsageGroups(Selection selection) {
        this.selection = selection;
    }

    boolean usesConsumers() {
        return selection.usesConsumers();
    }

    Step longestStep() {
        return selection.uses(Dimension.ENDPOINT) ? Step.MINUTE : Step.DAY;
    }

    /**
     * @param time the start of the report's step, or {@link #NO_TIME}
     * @param start of the table's period
     */
    void add(long time, long start, byte[] table) throws IOException {
        UsageTable.Decoded decoded = selection.usesLocations()
                ? UsageTable.readLocations(table)
                : UsageTable.read(table, selection.usesConsumers());
        decoded.forEach((key, counts) -> {
            counts.last = Math.max(counts.last, start);
            add(time, decoded.region(), key, counts);
        });
    }

    /** Requests of the period that were counted, and whose files are damaged. */
    void addLost(long requests) {
        lost += requests;
    }

    private void add(long time, String region, UsageTable.Key key, UsageCounts counts) {
        boolean unknown = false;
        for (Map.Entry<Dimension, String> wanted : selection.where().entrySet()) {
            String value = key.get(wanted.getKey(), region);
            if (!value.equals(wanted.getValue())) {
                if (!value.equals(OTHER)) {
                    return;
                }
                unknown = true;
            }
        }
        List<String> values = selection.by().stream()
                .map(dimension -> key.get(dimension, region))
                .toList();
        if (groups.size() >= MAX_GROUPS && !groups.containsKey(new Group(time, values))) {
            values = Collections.nCopies(values.size(), OTHER);
        }
        merged += unknown || values.contains(OTHER) ? counts.requests : 0;
        if (!unknown) {
            total.add(key, counts);
            groups.computeIfAbsent(new Group(NO_TIME, values), _ -> new Sum()).add(key, counts);
            if (time != NO_TIME) {
                groups.computeIfAbsent(new Group(time, values), _ -> new Sum()).add(key, counts);
            }
        }
    }

    /** The counts of an earlier period, with the times of the steps that they are compared with. */
    record Earlier(UsageGroups groups, Instant from, Instant to) {}

    /** @param zone in which the times of steps are written; empty for a report without steps */
    UsageReport report(
            Instant from, Instant to, Optional<ZoneId> zone, Optional<Earlier> earlier, List<String> missing) {
        // A key that has fallen silent is what a comparison is looked at for.
        earlier.ifPresent(before -> before.groups.groups.keySet().forEach(group -> groups.putIfAbsent(group, NOTHING)));
        Map<List<String>, Integer> ranks = ranks();
        List<Group> all = groups.keySet().stream()
                .filter(group -> (group.time != NO_TIME) == zone.isPresent())
                .toList();
        List<Row> rows = all.stream()
                .filter(group -> ranks.containsKey(group.values))
                .sorted(Comparator.comparingLong(Group::time)
                        .thenComparing(group -> ranks.getOrDefault(group.values, 0)))
                .map(group -> new Row(
                        zone.map(id -> Instant.ofEpochSecond(group.time).atZone(id))
                                .map(DateTimeFormatter.ISO_OFFSET_DATE_TIME::format)
                                .orElse(null),
                        key(group),
                        figures(group),
                        earlier.map(before -> before.groups.figures(group)).orElse(null),
                        groups.getOrDefault(group, NOTHING).last()))
                .toList();
        return new UsageReport(
                from.toString(),
                to.toString(),
                total.figures(),
                earlier.map(before -> new UsageReport.Previous(
                                before.from.toString(), before.to.toString(), before.groups.total.figures()))
                        .orElse(null),
                rows,
                all.size() - rows.size(),
                merged,
                missing,
                List.of(),
                List.of(),
                lost + earlier.map(before -> before.groups.lost).orElse(0L));
    }

    private Figures figures(Group group) {
        return groups.getOrDefault(group, NOTHING).figures();
    }

    /** The top keys over the whole period. Ties go by name, so that all nodes give the same order. */
    private Map<List<String>, Integer> ranks() {
        record Scored(List<String> values, String name, double score) {}
        Map<List<String>, Integer> ranks = new HashMap<>();
        groups.keySet().stream()
                .filter(group -> group.time == NO_TIME)
                .map(group -> new Scored(group.values, String.join("\n", group.values), score(figures(group))))
                .sorted(Comparator.comparingDouble(Scored::score).reversed().thenComparing(Scored::name))
                .limit(selection.top())
                .forEachOrdered(scored -> ranks.put(scored.values, ranks.size()));
        return ranks;
    }

    private double score(Figures figures) {
        return switch (selection.sort()) {
            case REQUESTS -> (double) figures.requests();
            case ERRORS -> (double) figures.errors();
            case BYTES -> (double) (figures.bytesIn() + figures.bytesOut());
            case P99 -> figures.p99Millis();
        };
    }

    private Map<String, String> key(Group group) {
        Map<String, String> key = new LinkedHashMap<>();
        for (int i = 0; i < group.values.size(); i++) {
            key.put(EnumNames.of(selection.by().get(i)), group.values.get(i));
        }
        return key;
    }
}
