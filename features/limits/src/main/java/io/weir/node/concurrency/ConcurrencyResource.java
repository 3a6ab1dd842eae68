package io.weir.node.concurrency;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Concurrency;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Upstream;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.concurrency.HoldService.Hold;
import io.weir.node.concurrency.decide.GateTable.Counts;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.admin.ConcurrencyReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/concurrency}, and the holds of upstreams. */
public final class ConcurrencyResource implements AdminExtension {
    private static final NodeCalls.Topic<String, NodeCounts> COUNTS =
            new NodeCalls.Topic<>("concurrency", String.class, NodeCounts.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MAX_HOLD = Duration.ofHours(1);
    private static final int HOLD_QUEUE = 10_000;

    record NodeCounts(Map<String, Counts> byLimit) {}

    private final ConfigService config;
    private final HoldService service;
    private final NodeCalls calls;
    private final InstantSource clock;

    public ConcurrencyResource(ConfigService config, HoldService service, NodeCalls calls, InstantSource clock) {
        this.config = config;
        this.service = service;
        this.calls = calls;
        this.clock = clock;
        calls.serve(COUNTS, _ -> CompletableFuture.completedFuture(new NodeCounts(service.counts())));
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                        "GET",
                        "/v1/concurrency",
                        AdminRole.VIEWER,
                        "concurrency limits and holds, with their use on all nodes",
                        this::get)
                .add(
                        "POST",
                        "/v1/upstreams/{upstream}/hold",
                        AdminRole.OPERATOR,
                        "lets new requests wait on all nodes",
                        this::hold)
                .add("POST", "/v1/upstreams/{upstream}/release", AdminRole.OPERATOR, "ends a hold", this::release);
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery();
        GatewayConfig document = ConfigProblems.requireLive(config).document();
        NodeCalls.Replies<NodeCounts> replies = await(calls.survey(COUNTS, "", TIMEOUT));
        return AdminResponses.ok(new ConcurrencyReport(
                limits(document, List.copyOf(replies.byNode().values())), replies.missing()));
    }

    private List<ConcurrencyReport.Limit> limits(GatewayConfig document, List<NodeCounts> nodes) {
        List<ConcurrencyReport.Limit> limits = new ArrayList<>();
        for (Upstream upstream : document.upstreams()) {
            ConcurrencyReport.Limit limit = limit(
                    ConcurrencyLimits.UPSTREAM + upstream.name(),
                    upstream.limits().concurrency(),
                    current(upstream.name()),
                    nodes);
            if (upstream.limits().concurrency().isPresent() || limit.heldUntil() != null || limit.held() > 0) {
                limits.add(limit);
            }
            if (upstream.limits().endpointConcurrency().isPresent()) {
                limits.add(limit(
                        ConcurrencyLimits.ENDPOINT + upstream.name(),
                        upstream.limits().endpointConcurrency(),
                        Optional.empty(),
                        nodes));
            }
        }
        for (var any : document.policies()) {
            if (any instanceof Concurrency.PerKey policy) {
                String name = ConcurrencyLimits.POLICY + policy.name();
                limits.add(limit(name, Optional.of(policy.limit()), Optional.empty(), nodes));
                policy.plans()
                        .forEach((plan, terms) ->
                                limits.add(limit(name + "/" + plan, Optional.of(terms), Optional.empty(), nodes)));
            }
        }
        return limits;
    }

    private static ConcurrencyReport.Limit limit(
            String name, Optional<Concurrency> terms, Optional<Hold> hold, List<NodeCounts> nodes) {
        List<Counts> counts = nodes.stream()
                .flatMap(node -> Optional.ofNullable(node.byLimit().get(name)).stream())
                .toList();
        boolean adaptive = terms.filter(Concurrency::isAdaptive).isPresent();
        // The busiest node has heard from the coordinator most lately.
        Optional<Integer> max = adaptive
                ? counts.stream().max(Comparator.comparingInt(Counts::active)).map(Counts::max)
                : terms.map(Concurrency::max);
        return new ConcurrencyReport.Limit(
                name,
                max.orElse(null),
                adaptive,
                counts.stream().mapToInt(Counts::active).sum(),
                counts.stream().mapToInt(Counts::queued).sum(),
                counts.stream().mapToInt(Counts::held).sum(),
                counts.stream().mapToLong(Counts::rejected).sum(),
                hold.map(one -> one.until().toString()).orElse(null),
                terms.filter(limit -> limit.scope().isRegional()).isPresent() ? "region" : null);
    }

    private Optional<Hold> last(String upstream) {
        return Optional.ofNullable(service.holds().get(upstream));
    }

    private Optional<Hold> current(String upstream) {
        return last(upstream).filter(hold -> hold.until().isAfter(clock.instant()));
    }

    private HttpResponse hold(AdminRequest call) {
        call.allowQuery("for", "queue", "rate");
        String upstream = upstream(call);
        String expected = "a duration from 1s to 1h, such as 30s";
        String text = call.requiredQuery("for", expected);
        Duration duration = Units.duration(text)
                .filter(value -> value.toSeconds() >= 1 && value.compareTo(MAX_HOLD) <= 0)
                .orElseThrow(() -> AdminException.invalidValue("for", text, expected));
        Optional<Hold> before = current(upstream);
        int queue =
                call.number("queue", 1, Concurrency.MAX, before.map(Hold::queue).orElse(HOLD_QUEUE));
        return set(upstream, new Hold(now().plus(duration), queue, rate(call, before)));
    }

    /** Also changes the rate of requests that still wait after a hold. */
    private HttpResponse release(AdminRequest call) {
        call.allowQuery("rate");
        String upstream = upstream(call);
        Optional<Hold> last = last(upstream);
        // In the past, also for a node whose clock is behind.
        Instant ended = now().minus(MAX_HOLD);
        return set(upstream, new Hold(ended, last.map(Hold::queue).orElse(HOLD_QUEUE), rate(call, last)));
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    private static double rate(AdminRequest call, Optional<Hold> before) {
        return call.query("rate")
                .map(text -> ValueParsers.rate(text, Concurrency.MAX)
                        .filter(rate -> rate >= 1)
                        .orElseThrow(() -> AdminException.invalidValue("rate", text, "at least 1/s, such as 100/s")))
                .or(() -> before.map(Hold::ratePerSecond))
                .orElse(0.0);
    }

    private String upstream(AdminRequest call) {
        String name = call.segment("upstream");
        GatewayConfig document = ConfigProblems.requireLive(config).document();
        ConfigProblems.requireUpstream(config, name);
        if (document.listeners().stream()
                .flatMap(listener -> listener.relay().stream())
                .anyMatch(tcp -> tcp.upstreams().contains(name))) {
            throw AdminException.badRequest(
                    "upstream",
                    "A TCP listener uses this upstream, and connections cannot be held.",
                    "an upstream of HTTP routes");
        }
        return name;
    }

    private HttpResponse set(String upstream, Hold hold) {
        Instant now = now();
        boolean wasHeld = current(upstream).isPresent();
        ReplicationResult result = await(service.set(upstream, hold));
        if (!result.stored()) {
            throw AdminException.notStored();
        }
        String until = (hold.until().isAfter(now) ? hold.until() : now).toString();
        return AdminResponses.json(
                result.everywhere() ? 200 : 202,
                new ConcurrencyReport.HoldChanged(upstream, until, wasHeld, result.applied(), result.missing()));
    }
}
