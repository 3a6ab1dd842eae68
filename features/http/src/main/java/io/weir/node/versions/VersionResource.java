package io.weir.node.versions;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Api;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.EnumNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.node.versions.TrafficService.NodeTraffic;
import io.weir.node.versions.TrafficService.Traffic;
import io.weir.node.versions.TrafficService.VersionCallers;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.VersionsReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/apis/{api}/versions}: the callers of each version, across all nodes. */
public final class VersionResource implements AdminExtension {
    /** Longer than usage is kept. */
    private static final Duration EVER = Duration.ofDays(800);

    private final ConfigService config;
    private final TrafficService traffic;
    private final ClusterUsage usage;
    private final ConsumerKeys keys;
    private final InstantSource clock;

    public VersionResource(
            ConfigService config, TrafficService traffic, ClusterUsage usage, ConsumerKeys keys, InstantSource clock) {
        this.keys = keys;
        this.usage = usage;
        this.clock = clock;
        this.config = config;
        this.traffic = traffic;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                "GET",
                "/v1/apis/{api}/versions",
                AdminRole.VIEWER,
                "usage of each version by caller, on all nodes",
                this::get);
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery();
        ConfigService.Live live = ConfigProblems.requireLive(config);
        String name = call.segment("api");
        Api api = live.document().apis().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> AdminException.unknown(
                        "api",
                        "api",
                        name,
                        live.document().apis().stream().map(Api::name),
                        "one of apis of GET /v1/config"));
        Instant now = clock.instant();
        CompletionStage<Traffic> allDue = traffic.traffic();
        UsageReport total = await(usage.report(query(api, now, EVER)));
        CompletionStage<UsageReport> hourDue = usage.stored(query(api, now, Duration.ofHours(1)));
        UsageReport day = await(usage.stored(query(api, now, Duration.ofDays(1))));
        UsageReport hour = await(hourDue);
        Stored stored = new Stored(hour, day, total);
        Traffic all = await(allDue);
        return AdminResponses.json(200, report(api, live.revision(), all, stored));
    }

    private static ClusterUsage.Query query(Api api, Instant now, Duration period) {
        ClusterUsage.Selection callers =
                ClusterUsage.Selection.of(Map.of(Dimension.API, api.name()), Dimension.VERSION, Dimension.CONSUMER);
        return new ClusterUsage.Query(now.minus(period), now, callers, Optional.empty(), false);
    }

    /** The usage of an API by version and consumer. */
    private record Stored(UsageReport hour, UsageReport day, UsageReport total) {}

    private VersionsReport report(Api api, long revision, Traffic traffic, Stored stored) {
        return new VersionsReport(
                api.name(),
                revision,
                traffic.nodes().stream()
                        .map(node -> new VersionsReport.Node(node.node(), text(node.since()), node.member()))
                        .toList(),
                traffic.missing(),
                api.versions().stream()
                        .map(version -> version(api, version, traffic, stored))
                        .toList());
    }

    /** Counts come from the stored usage. Only the networks of callers without a consumer come from the memory of the nodes. */
    private VersionsReport.Version version(Api api, Api.Version version, Traffic traffic, Stored stored) {
        Map<String, Sum> callers = new LinkedHashMap<>();
        Sum all = new Sum(VersionCallers.Kind.OTHER, "");
        String name = api.name() + "/" + version.name();
        for (NodeTraffic node : traffic.nodes()) {
            for (VersionCallers.Caller caller : node.callers()) {
                if (caller.version().equals(name)) {
                    String label =
                            caller.kind() == VersionCallers.Kind.CONSUMER ? keys.label(caller.name()) : caller.name();
                    callers.computeIfAbsent(caller.kind() + " " + label, _ -> new Sum(caller.kind(), label))
                            .add(node.node(), caller);
                }
            }
        }
        BiConsumer<UsageReport, ObjLongConsumer<Sum>> count = (report, adder) -> report.rows().stream()
                .filter(row -> version.name().equals(row.key().get("version")))
                .forEach(row -> {
                    String consumer = row.key().getOrDefault("consumer", "");
                    List<Sum> sums = consumer.isEmpty() || consumer.equals(ClusterUsage.OTHER)
                            ? List.of(all)
                            : List.of(
                                    all,
                                    callers.computeIfAbsent(
                                            VersionCallers.Kind.CONSUMER + " " + consumer,
                                            _ -> new Sum(VersionCallers.Kind.CONSUMER, consumer)));
                    sums.forEach(sum -> {
                        adder.accept(sum, row.figures().requests());
                        sum.see(Instant.parse(Objects.requireNonNull(row.last())));
                    });
                });
        count.accept(stored.hour, (sum, requests) -> sum.hour += requests);
        count.accept(stored.day, (sum, requests) -> sum.day += requests);
        count.accept(stored.total, (sum, requests) -> sum.total += requests);
        return new VersionsReport.Version(
                version.name(),
                version.isDefault(),
                version.adapt().map(Adaptation::from).orElse(""),
                version.deprecated().map(LocalDate::toString).orElse(""),
                version.sunset().map(LocalDate::toString).orElse(""),
                all.requests(),
                text(all.seen),
                callers.values().stream()
                        .sorted(Comparator.comparing((Sum sum) -> sum.seen).reversed())
                        .map(Sum::caller)
                        .toList());
    }

    private static String text(Instant time) {
        return time.equals(Instant.EPOCH)
                ? ""
                : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** One caller's totals across all nodes. */
    private static final class Sum {
        private final VersionCallers.Kind kind;
        private final String name;
        private final List<String> nodes = new ArrayList<>();
        private long hour;
        private long day;
        private long total;
        private Instant seen = Instant.EPOCH;

        Sum(VersionCallers.Kind kind, String name) {
            this.kind = kind;
            this.name = name;
        }

        void add(String node, VersionCallers.Caller caller) {
            nodes.add(node);
            if (kind != VersionCallers.Kind.CONSUMER) {
                hour += caller.hour();
                day += caller.day();
                total += caller.total();
                see(caller.seen());
            }
        }

        void see(Instant time) {
            seen = seen.isAfter(time) ? seen : time;
        }

        VersionsReport.Requests requests() {
            return new VersionsReport.Requests(hour, day, total);
        }

        VersionsReport.Caller caller() {
            return new VersionsReport.Caller(EnumNames.of(kind), name, requests(), text(seen), nodes);
        }
    }
}
