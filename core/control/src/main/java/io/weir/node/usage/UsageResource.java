package io.weir.node.usage;

import static io.weir.node.support.Waits.await;
import static io.weir.node.usage.ClusterUsage.OTHER;

import io.weir.config.model.EnumNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.CsvResponses;
import io.weir.node.admin.TimeParameters;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.node.usage.ClusterUsage.Selection;
import io.weir.node.usage.ClusterUsage.Step;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Figures;
import io.weir.protocol.http.ClientLocation;
import io.weir.protocol.http.value.AcceptHeader;
import io.weir.protocol.http.value.Unicode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/usage}: reports on the requests of all nodes, as JSON or CSV. */
public final class UsageResource implements AdminExtension {
    private static final List<Dimension> DIMENSIONS = List.of(Dimension.values());
    private static final List<String> FIGURES = List.of(
            "requests",
            "errors",
            "clientErrors",
            "bytesIn",
            "bytesOut",
            "meanMillis",
            "p50Millis",
            "p90Millis",
            "p95Millis",
            "p99Millis");
    /** They follow all columns of release 0.2.0. */
    private static final List<String> LATER_FIGURES =
            List.of("forwarded", "denied", "cached", "abandoned", "cost", "unclassified", "unrouted");

    private enum Format {
        JSON,
        CSV
    }

    private final ClusterUsage usage;
    private final NameCheck names;
    private final InstantSource clock;

    public UsageResource(ClusterUsage usage, NameCheck names, InstantSource clock) {
        this.names = names;
        this.usage = usage;
        this.clock = clock;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {

        routes.add(
                        "GET",
                        "/v1/usage",
                        AdminRole.VIEWER,
                        "requests, errors, bytes and latency of all nodes in a period",
                        this::report)
                .add(
                        "GET",
                        "/v1/usage/consumers",
                        AdminRole.VIEWER,
                        "a page of the exact sums of each consumer over whole days",
                        this::consumers)
                .add("GET", "/v1/usage/live", AdminRole.VIEWER, "the same for the next seconds", this::live);
    }

    private HttpResponse report(AdminRequest call) {
        Selection selection = selection(call, "from", "to", "step", "compare", "format", "zone");
        Instant now = clock.instant();
        Optional<Step> step = call.query("step").map(text -> word("step", text, List.of(Step.values())));
        String first = call.query("from").orElse("");
        String last = call.query("to").orElse("now");
        ZoneId zone = TimeParameters.zone(call);
        Instant to = TimeParameters.time("to", last, now, zone);
        Instant from = call.query("from").isPresent()
                ? TimeParameters.time("from", first, now, zone)
                : to.minus(Duration.ofHours(1));
        if (!from.isBefore(to)) {
            throw AdminException.badRequest("from", "The period is empty.", "a time before " + to);
        }
        // A time such as 24h is not meant to the minute, so it selects whole steps. The present includes the unfinished
        // one.
        Step whole = step.orElse(Step.MINUTE);
        from = isDate(first) || (first.isEmpty() && isDate(last)) ? from : whole.start(from, zone);
        to = isDate(last) ? to : to.equals(now) ? whole.next(to, zone) : whole.start(to, zone);
        ClusterUsage.Query query =
                new ClusterUsage.Query(usage.round(from), usage.round(to), selection, step, call.flag("compare"), zone);
        step.filter(wanted -> wanted != Step.DAY).ifPresent(wanted -> checkKept(query, wanted));
        Format format = call.query("format")
                .map(text -> word("format", text, List.of(Format.values())))
                .orElse(
                        AcceptHeader.prefers(call.header("Accept").orElse(""), "text/csv", "application/json")
                                ? Format.CSV
                                : Format.JSON);
        if (selection.uses(Dimension.ENDPOINT)) {
            checkEndpoints(query);
        }
        UsageReport report = checked(call, await(usage.reportWithCrashes(query)));
        return format == Format.JSON
                ? AdminResponses.json(200, report)
                : NameCheck.withHeader(csvResponse(query, report), report.unknown());
    }

    private HttpResponse consumers(AdminRequest call) {
        call.allowQuery("from", "to", "prefix", "after", "limit");
        call.rejectRepeatedQuery();
        LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        LocalDate from = day(call, "from").orElse(today);
        LocalDate to = day(call, "to").orElse(today.plusDays(1));
        checkDays(from, to, today);
        return AdminResponses.ok(await(usage.consumers(
                from,
                to,
                Unicode.normalize(call.query("prefix").orElse("")),
                call.query("after").orElse(""),
                call.number("limit", 1, 10_000, 1_000))));
    }

    static void checkDays(LocalDate from, LocalDate to, LocalDate today) {
        if (!from.isBefore(to)) {
            throw AdminException.badRequest("from", "The period is empty.", "a date before " + to);
        }
        LocalDate kept = today.minusDays(DailyUsage.KEPT_DAYS);
        if (from.isBefore(kept)) {
            throw AdminException.badRequest(
                    "from", "The daily counts of consumers are kept from " + kept + " on.", "a later date");
        }
    }

    static Optional<LocalDate> day(AdminRequest call, String name) {
        return call.query(name).map(text -> {
            try {
                return LocalDate.parse(text);
            } catch (DateTimeException _) {
                throw AdminException.invalidValue(name, text, "a date, such as 2027-01-01; days begin in UTC");
            }
        });
    }

    private UsageReport checked(AdminRequest call, UsageReport report) {
        return report.withUnknown(await(names.ofFilters(call, !report.rows().isEmpty(), Instant.parse(report.from()))));
    }

    /** Whether the text is a date, with or without a time. */
    private static boolean isDate(String text) {
        return text.matches("\\d{4}-.*");
    }

    private void checkEndpoints(ClusterUsage.Query query) {
        Instant kept = usage.keptSince(Step.MINUTE);
        Instant first = query.compare() ? query.from().minus(Duration.between(query.from(), query.to())) : query.from();
        if (first.isBefore(kept)) {
            throw AdminException.badRequest(
                    "from", "Usage by endpoint is kept from " + kept + " on.", "a later period");
        }
        if (query.selection().usesConsumers()) {
            throw AdminException.badRequest(
                    "by",
                    "Usage by endpoint is not kept by consumer.",
                    "one of the two, or live rates, which have both");
        }
    }

    private void checkKept(ClusterUsage.Query query, Step step) {
        long from = step.floor(query.from().getEpochSecond());
        long first = query.compare() ? 2 * from - step.ceiling(query.to().getEpochSecond()) : from;
        if (first < usage.keptSince(step).getEpochSecond()) {
            throw AdminException.badRequest(
                    "step",
                    "Usage by " + EnumNames.of(step) + " is kept from " + usage.keptSince(step) + " on.",
                    "a longer step or a later period");
        }
    }

    private HttpResponse live(AdminRequest call) {
        Selection selection = selection(call, "seconds");
        UsageReport report = await(usage.live(selection, Duration.ofSeconds(call.number("seconds", 1, 10, 1))));
        return AdminResponses.json(200, checked(call, report));
    }

    private static Selection selection(AdminRequest call, String... others) {
        call.allowQuery(Stream.of(
                        Stream.of(others),
                        Stream.of("by", "sort", "top"),
                        DIMENSIONS.stream().map(EnumNames::of))
                .flatMap(names -> names)
                .toArray(String[]::new));
        call.rejectRepeatedQuery();
        Map<Dimension, String> where = new EnumMap<>(Dimension.class);
        DIMENSIONS.forEach(dimension ->
                call.query(EnumNames.of(dimension)).ifPresent(value -> where.put(dimension, Unicode.normalize(value))));
        where.computeIfPresent(
                Dimension.METHOD, (_, method) -> method.equals(OTHER) ? method : method.toUpperCase(Locale.ROOT));
        if (!where.getOrDefault(Dimension.STATUS, "").matches("([1-5]xx)?")) {
            throw AdminException.badRequest("status", "Usage is counted by status class.", "1xx, 2xx, 3xx, 4xx or 5xx");
        }
        Optional.ofNullable(where.get(Dimension.OUTCOME))
                .filter(text -> !text.isEmpty())
                .ifPresent(text -> word("outcome", text, List.of(ClusterUsage.Outcome.values())));
        where.computeIfPresent(
                Dimension.COUNTRY, (_, code) -> code.length() == 2 ? code.toUpperCase(Locale.ROOT) : code);
        where.computeIfPresent(Dimension.ASN, (_, number) -> number.replaceFirst("(?i)^AS", ""));
        checkLocation("country", where.getOrDefault(Dimension.COUNTRY, ""), "(?!UK)[A-Z]{2}", "a code such as GB");
        checkLocation("asn", where.getOrDefault(Dimension.ASN, ""), "\\d{1,10}", "a number");
        Selection selection = new Selection(
                Stream.of(call.query("by").orElse("").split(",", -1))
                        .filter(text -> !text.isBlank())
                        .map(text -> word("by", text.strip(), DIMENSIONS))
                        .distinct()
                        .toList(),
                where,
                word("sort", call.query("sort").orElse("requests"), List.of(ClusterUsage.Sort.values())),
                call.number("top", 1, 50_000, Integer.MAX_VALUE));
        if (selection.usesLocations() && (selection.usesConsumers() || selection.uses(Dimension.ENDPOINT))) {
            throw AdminException.badRequest(
                    "by", "Usage by country and ASN is not kept by consumer, key or endpoint.", "one of the two");
        }
        return selection;
    }

    private static void checkLocation(String field, String value, String pattern, String expected) {
        if (!value.matches(pattern)
                && !List.of("", OTHER, ClientLocation.UNKNOWN).contains(value)) {
            throw AdminException.invalidValue(field, value, expected + ", or unknown");
        }
    }

    private static <E extends Enum<E>> E word(String field, String text, List<E> words) {
        return words.stream()
                .filter(word -> EnumNames.of(word).equals(text))
                .findFirst()
                .orElseThrow(() -> AdminException.invalidValue(
                        field, text, words.stream().map(EnumNames::of).collect(Collectors.joining(", "))));
    }

    private static HttpResponse csvResponse(ClusterUsage.Query query, UsageReport report) {
        List<String> head = new ArrayList<>();
        query.step().ifPresent(_ -> head.add("time"));
        query.selection().by().forEach(dimension -> head.add(EnumNames.of(dimension)));
        head.addAll(FIGURES);
        if (query.compare()) {
            FIGURES.forEach(name -> head.add("previous." + name));
        }
        head.addAll(LATER_FIGURES);
        if (query.compare()) {
            LATER_FIGURES.forEach(name -> head.add("previous." + name));
        }
        StringBuilder csv = new StringBuilder(String.join(",", head)).append("\r\n");
        for (UsageReport.Row row : report.rows()) {
            csv.append(Stream.of(
                            Stream.ofNullable(row.time()),
                            row.key().values().stream().map(CsvResponses::cell),
                            cells(row.figures()),
                            Stream.ofNullable(row.previous()).flatMap(UsageResource::cells),
                            laterCells(row.figures()),
                            Stream.ofNullable(row.previous()).flatMap(UsageResource::laterCells))
                    .flatMap(cells -> cells)
                    .collect(Collectors.joining(",", "", "\r\n")));
        }
        HttpResponse response = AdminResponses.text(200, ContentTypes.TEXT_CSV_UTF8, csv.toString())
                .addHeader(AdminResponses.header("Weir-Period", report.from() + "/" + report.to()));
        if (report.merged() > 0) {
            response = response.addHeader(AdminResponses.header("Weir-Merged", Long.toString(report.merged())));
        }
        if (report.lost() > 0) {
            response = response.addHeader(AdminResponses.header("Weir-Lost", Long.toString(report.lost())));
        }
        return CsvResponses.withGaps(response, report.missing(), report.crashes());
    }

    private static Stream<String> cells(Figures figures) {
        return Stream.<Number>of(
                        figures.requests(),
                        figures.errors(),
                        figures.clientErrors(),
                        figures.bytesIn(),
                        figures.bytesOut(),
                        figures.meanMillis(),
                        figures.p50Millis(),
                        figures.p90Millis(),
                        figures.p95Millis(),
                        figures.p99Millis())
                .map(Number::toString);
    }

    private static Stream<String> laterCells(Figures figures) {
        return Stream.of(
                        figures.forwarded(),
                        figures.denied(),
                        figures.cached(),
                        figures.abandoned(),
                        figures.cost(),
                        figures.unclassified(),
                        figures.unrouted())
                .map(String::valueOf);
    }
}
