package io.weir.node.status;

import static io.weir.node.support.Waits.await;

import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AdminStreams;
import io.weir.node.admin.ConfigService;
import io.weir.node.cluster.ClusterView;
import io.weir.node.feature.StatusChecks;
import io.weir.node.health.HealthService;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.NodeClock;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.protocol.admin.ClusterReport;
import io.weir.protocol.admin.RolloutsReport;
import io.weir.protocol.admin.StatusReport;
import io.weir.protocol.admin.StatusReport.Finding;
import io.weir.protocol.admin.StatusReport.LastMinute;
import io.weir.protocol.admin.UsageReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** {@code /v1/status}, the same as a stream in {@code /v1/events}, and {@code /v1/whoami}. */
public final class StatusResource implements AdminExtension {
    private static final Duration RESOURCES_TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_WATCHED_ROUTES = 200;
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration MAX_AGE = Duration.ofSeconds(2);
    private static final Duration PART_TIMEOUT = Duration.ofSeconds(5);

    private final NodeClock clock;
    private final ClusterUsage usage;
    private final HealthService health;
    private final ClusterResource nodes;
    private final StatusChecks ofModules;
    private CompletableFuture<List<ConfigService.Revision>> history = CompletableFuture.completedFuture(List.of());

    private volatile List<String> warmingUp = List.of();
    private final Part<LastMinute> lastMinute;
    private final Part<RolloutsReport> rollouts;
    private final Map<String, Part<List<Finding>>> checks = new TreeMap<>();

    /** @param resources those of the nodes that reply, by name */
    public StatusResource(
            ClusterUsage usage,
            HealthService health,
            ClusterResource nodes,
            StatusChecks ofModules,
            Supplier<CompletionStage<Map<String, NodeFigures>>> resources,
            Supplier<CompletionStage<RolloutsReport>> rollouts,
            Supplier<FormerRoutes> former,
            NodeClock clock) {
        this.rollouts = new Part<>(rollouts);
        checks.put(
                "resources",
                new Part<>(() -> resources.get().thenApply(byNode -> {
                    warmingUp = Findings.notesOfWarmUp(byNode);
                    return Findings.ofResources(byNode);
                })));
        this.clock = clock;
        this.usage = usage;
        this.health = health;
        this.nodes = nodes;
        this.ofModules = ofModules;
        lastMinute = new Part<>(() -> readLastMinute(usage, clock.instant()));
        checks.put(
                "routes",
                new Part<>(() -> usage.stored(recent(clock.instant(), Dimension.ROUTE, Dimension.OUTCOME))
                        .thenApply(report -> RevisionFindings.ofUnrouted(report, former.get()))));
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        Part<ClusterReport> cluster = new Part<>(nodes::report);
        checks.put("endpoints", new Part<>(() -> troubledEndpoints(ports.cluster())));
        checks.put(
                "history",
                new Part<>(() -> history(ports.config())
                        .thenApply(all -> RevisionFindings.ofRollback(all, clock.instant()).stream()
                                .toList())));
        checks.put(
                "effects of changes", new Part<>(() -> history(ports.config()).thenCompose(this::brokenRoutes)));
        ofModules.slow().forEach((subject, check) -> checks.put(subject, new Part<>(check)));
        routes.add("GET", "/v1/status", AdminRole.VIEWER, "members, revision, and what is wrong now", call -> {
            call.allowQuery();
            await(refresh(cluster, Duration.ZERO));
            return AdminResponses.json(200, report(ports, cluster));
        });
        routes.add("GET", "/v1/events", AdminRole.VIEWER, "the status whenever it changes", call -> {
            call.allowQuery();
            await(refresh(cluster, MAX_AGE));
            return AdminStreams.events("status", changes(ports, cluster));
        });
        routes.add("GET", "/v1/whoami", AdminRole.VIEWER, "the caller's name and role", call -> {
                    call.allowQuery();
                    return AdminResponses.ok(new StatusReport.Identity(
                            call.caller().name(),
                            call.caller().roleWord(),
                            call.caller().part()));
                })
                .alsoForConsumerRole();
    }

    private CompletionStage<List<Finding>> brokenRoutes(List<ConfigService.Revision> all) {
        Instant now = clock.instant();
        List<ConfigService.Revision> recent = BrokenRoutes.recent(all, now);
        if (recent.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        ClusterUsage.Selection busiest = new ClusterUsage.Selection(
                List.of(Dimension.ROUTE), Map.of(), ClusterUsage.Sort.REQUESTS, MAX_WATCHED_ROUTES);
        return usage.stored(new ClusterUsage.Query(
                        BrokenRoutes.from(recent), now, busiest, Optional.of(ClusterUsage.Step.MINUTE), false))
                .thenApply(report -> BrokenRoutes.of(recent, report, now));
    }

    /** Reads the disk once for each revision. */
    private synchronized CompletionStage<List<ConfigService.Revision>> history(ConfigService config) {
        long live = config.live().revision();
        if (history.isDone()
                && (history.isCompletedExceptionally()
                        || history.join().stream().noneMatch(revision -> revision.number() == live))) {
            history = config.history().toCompletableFuture();
        }
        return history;
    }

    /** Serves this node's figures, and returns a reader for those of all nodes that reply, by name. */
    public static Supplier<CompletionStage<Map<String, NodeFigures>>> share(
            NodeCalls calls, Supplier<NodeFigures> own, Executor blocking) {
        calls.serve(NodeFigures.TOPIC, _ -> CompletableFuture.supplyAsync(own, blocking));
        return () -> calls.callAll(NodeFigures.TOPIC, 0, RESOURCES_TIMEOUT).thenApply(NodeCalls.Replies::byNode);
    }

    /** Does not wait for the parts: a slow node or disk must not delay the report of a dead endpoint. */
    private Source<StatusReport, ?> changes(AdminServices ports, Part<ClusterReport> cluster) {
        return Source.tick(Duration.ZERO, TICK, MAX_AGE)
                .map(maxAge -> {
                    refresh(cluster, maxAge);
                    return report(ports, cluster);
                })
                .dropRepeated();
    }

    private CompletionStage<Void> refresh(Part<ClusterReport> cluster, Duration maxAge) {
        return CompletableFuture.allOf(
                Stream.<Part<?>>concat(Stream.of(cluster, lastMinute, rollouts), checks.values().stream())
                        .map(part -> part.refresh(maxAge))
                        .toArray(CompletableFuture<?>[]::new));
    }

    /** Regions are told apart only if all members have one. */
    private CompletionStage<List<Finding>> troubledEndpoints(ClusterView view) {
        ClusterUsage.Query query =
                view.members().stream().anyMatch(member -> member.region().isEmpty())
                        ? recent(clock.instant(), Dimension.UPSTREAM, Dimension.ENDPOINT)
                        : recent(clock.instant(), Dimension.UPSTREAM, Dimension.ENDPOINT, Dimension.REGION);
        return usage.stored(query).thenApply(report -> EndpointFindings.of(report, health.endpoints()));
    }

    private StatusReport report(AdminServices ports, Part<ClusterReport> cluster) {
        String self = ports.node().name();
        long revision = ports.config().live().revision();
        ClusterReport members = cluster.latest.orElseGet(() -> nodes.report(Map.of(), List.of(), List.of(), Map.of()));
        List<Finding> problems =
                new ArrayList<>(Findings.ofCluster(members, ports.cluster().lost()));
        if (!nodes.hasChosenVoters()) {
            Findings.ofFewVoters(members).ifPresent(problems::add);
        }
        if (!ports.config().failure().isEmpty()) {
            problems.add(Findings.ofConfigFailure(self, ports.config().failure()));
        } else if (revision == 0) {
            problems.add(Findings.ofNode(Finding.WARNING, self, "no configuration: send one with PUT /v1/config"));
        }
        Parts.pendingOf(ports.config().live().configuration().text())
                .ifPresent(pending -> problems.add(Findings.ofPending(pending, clock.instant())));
        List<RolloutsReport.Rollout> known =
                rollouts.latest.map(RolloutsReport::rollouts).orElse(List.of());
        problems.addAll(Findings.ofRollouts(known, clock.instant()));
        problems.addAll(ofModules.readQuick());
        if (!members.regions().isEmpty() && !members.isolated()) {
            problems.addAll(RegionFindings.ofEndpoints(members.regions(), health.endpoints()));
        }
        checks.forEach((name, part) -> problems.addAll(part.latest.orElseGet(
                () -> List.of(Findings.ofNode(Finding.WARNING, self, "cannot read the " + name + " now")))));
        problems.sort(Comparator.comparing(Finding::severity)
                .thenComparing(finding -> finding.kind().equals("error"))
                .thenComparing(Finding::name)
                .thenComparing(Finding::id));
        List<String> notes = new ArrayList<>(ofModules.readNotes());
        notes.addAll(warmingUp);
        ports.config()
                .compiling()
                .ifPresent(work -> notes.add(self + " works on " + work + ". Other changes wait for it."));
        return new StatusReport(
                self,
                ports.node().version(),
                revision,
                members.members(),
                problems.stream().distinct().toList(),
                lastMinute.latest.orElse(null),
                known.stream()
                        .filter(rollout -> rollout.state().equals("running"))
                        .toList(),
                Findings.survivedFailures(members).orElse(null),
                members.regions(),
                notes);
    }

    /** The last whole minute and the current one. */
    private static ClusterUsage.Query recent(Instant now, Dimension... by) {
        return new ClusterUsage.Query(
                now.minusSeconds(60).truncatedTo(ChronoUnit.MINUTES),
                now,
                ClusterUsage.Selection.of(Map.of(), by),
                Optional.empty(),
                false);
    }

    private static CompletionStage<LastMinute> readLastMinute(ClusterUsage usage, Instant now) {
        Instant from = recent(now).from();
        return usage.stored(recent(now))
                .thenApply(UsageReport::total)
                .thenApply(total -> new LastMinute(
                        Duration.between(from, now).toSeconds(),
                        total.requests(),
                        total.errors(),
                        total.clientErrors(),
                        total.p99Millis()));
    }

    /** A part of the status that takes work to read. All clients share one reading at a time. */
    private final class Part<T> {
        private final Supplier<CompletionStage<T>> read;
        private @Nullable CompletableFuture<Void> reading;
        private long startedNanos;

        /** Empty if the last reading failed. */
        volatile Optional<T> latest = Optional.empty();

        Part(Supplier<CompletionStage<T>> read) {
            this.read = read;
        }

        synchronized CompletableFuture<Void> refresh(Duration maxAge) {
            if (reading == null || (reading.isDone() && clock.nanos() - startedNanos >= maxAge.toNanos())) {
                startedNanos = clock.nanos();
                reading = clock.orTimeout(read.get().thenApply(Optional::of), PART_TIMEOUT)
                        .exceptionally(_ -> Optional.empty())
                        .thenAccept(value -> latest = value);
            }
            return reading;
        }
    }
}
