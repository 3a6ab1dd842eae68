package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoop;
import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Route.Action;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.config.parse.Units;
import io.weir.node.balancing.BalancingPicker;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.upstream.UpstreamPools;
import io.weir.node.routing.DryFilters;
import io.weir.node.routing.RouteInspector;
import io.weir.node.state.Certificates;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.ExplainService;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Routing;
import io.weir.node.state.SecretHeaders;
import io.weir.node.state.Shares;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.http.ClientLocation;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes described requests through the same exchange as real ones, and stops before a backend is called. One request at a time, on
 * a loop that serves no traffic.
 */
public final class DryRunner {
    private static final int TIMEOUT_SECONDS = 10;

    private final Snapshot snapshot;
    private final Optional<LimitQuery> limits;
    private final LoopExchanges traffic;
    private final Map<String, RouteDescription> routes = new HashMap<>();
    private @Nullable Run current;

    /** @param limits empty for a replay, which leaves out current state and other candidate routes */
    public DryRunner(
            Snapshot snapshot,
            LoopContext like,
            EventLoop events,
            BalancingPicker picker,
            Optional<LimitQuery> limits) {
        this.snapshot = snapshot;
        this.limits = limits;
        GatewayConfig document = snapshot.document();
        RouteDescription.of(document).forEach(route -> routes.put(route.name(), route));
        Snapshots own = new Snapshots(like.snapshots().maintenance());
        own.activate(new Snapshot(
                snapshot.revision(),
                snapshot.documentHash(),
                document,
                snapshot.listeners(),
                new DryRouting(),
                snapshot.upstreams(),
                Map.of(),
                snapshot.locator(),
                snapshot.lists(),
                Map.of()));
        traffic = new LoopExchanges(
                new LoopContext(
                        0,
                        events,
                        like.sockets(),
                        own,
                        picker,
                        record -> current().ended(record),
                        _ -> {},
                        like.clock()),
                new UpstreamPools.ConnectionLimits(),
                Certificates.NONE,
                Integer.MAX_VALUE,
                Duration.ZERO);
        traffic.loop().setVia(like.via());
    }

    private Run current() {
        return Objects.requireNonNull(current);
    }

    public List<Policy> policiesOf(String route) {
        RouteDescription described = routes.get(route);
        return described == null ? List.of() : described.policies();
    }

    /** Blocks until the request is decided. */
    public ExplainReport run(ExplainService.Request request, String certificate) {
        Optional<Listener> listener = snapshot.listeners().stream()
                .filter(one ->
                        one.name().equals(request.listener()) && one.tcp().isEmpty())
                .findFirst();
        if (listener.isEmpty()) {
            return refused(
                    request, certificate, 0, "no-listener", "There is no HTTP listener " + request.listener() + ".");
        }
        Run run = new Run(
                request,
                certificate,
                listener.get(),
                ListenerState.Settings.of(listener.get(), snapshot.lists(), null, null));
        traffic.loop().events().execute(run::start);
        return traffic.loop()
                .clock()
                .orTimeout(run.result, Duration.ofSeconds(TIMEOUT_SECONDS))
                .whenCompleteAsync((_, _) -> run.release(), traffic.loop().events())
                .join();
    }

    /** The report of a request that does not get as far as routing. */
    public ExplainReport refused(
            ExplainService.Request request, String certificate, int status, String problem, String summary) {
        return new ExplainReport(
                snapshot.revision(),
                summary,
                request.listener(),
                certificate,
                "",
                "",
                status,
                problem,
                List.of(),
                List.of(),
                "",
                "",
                List.of(),
                "",
                "",
                "");
    }

    /** What a route does besides forwarding by weight. */
    private static List<String> options(Action.Forward forward) {
        List<String> options = new ArrayList<>();
        forward.host().ifPresent(host -> options.add("Host " + host));
        forward.splitBy().ifPresent(key -> options.add("split by " + key));
        forward.overrides().importance().ifPresent(importance -> options.add("importance " + EnumNames.of(importance)));
        forward.mirrors()
                .forEach(mirror -> options.add(Units.share(mirror.share()) + " mirrored to " + mirror.upstream()));
        forward.hedge()
                .ifPresent(hedge -> options.add("up to " + Units.share(hedge.budget()) + " of "
                        + (hedge.idempotent() ? "all" : "idempotent") + " requests hedged after "
                        + (hedge.percentile() == 0
                                ? Units.duration(hedge.after())
                                : "p" + String.valueOf(hedge.percentile()).replace(".0", ""))));
        return options;
    }

    private static List<ExplainReport.Avoided> avoided(UpstreamPlan upstream) {
        Map<String, List<String>> reduced = Shares.reasons(upstream, System.nanoTime());
        return Arrays.stream(upstream.endpoints())
                .map(plan -> new ExplainReport.Avoided(
                        plan.id(),
                        Stream.concat(
                                        plan.status().reasons().stream(),
                                        reduced.getOrDefault(plan.id(), List.of()).stream())
                                .toList()))
                .filter(one -> !one.reasons().isEmpty())
                .toList();
    }

    private static ClientPeer peerOf(String client, Listener listener, ListenerState.Settings settings) {
        byte[] address = Objects.requireNonNull(IpAddress.parse(client));
        return new ClientPeer(
                address,
                Octets.ascii(client),
                settings.trust().contains(address),
                listener.tls().isPresent());
    }

    /** Routes the current run, and lets the guard of the listeners only explain. A replay leaves that out, as all current state. */
    private final class DryRouting implements Routing, ListenerGuard {
        @Override
        public @Nullable RoutePlan match(RequestHead head, RouteMatch match) {
            return current().route(head, match);
        }

        @Override
        public boolean guardsFile(RoutePlan route, String path, RequestHead head) {
            return snapshot.routing().guardsFile(route, path, head);
        }

        @Override
        public ListenerGuard listenerGuard() {
            return this;
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            ListenerGuard guard = snapshot.routing().listenerGuard();
            return guard == null || limits.isEmpty()
                    ? Outcome.CONTINUE
                    : guard.explain(exchange, current().listenerNotes::add);
        }

        @Override
        public boolean refuses(String listener, byte[] address) {
            return false;
        }

        @Override
        public void onMalformed(FilterContext exchange) {}
    }

    /** The client's side of one request. */
    private final class Run extends DiscardingClientStream {
        private final CompletableFuture<ExplainReport> result = new CompletableFuture<>();
        private final ExplainService.Request request;
        private final String certificate;
        private final DryFilters filters;
        private final ByteBuf bytes;
        private final List<String> listenerNotes = new ArrayList<>();
        private @Nullable Exchange running;
        private List<ExplainReport.Candidate> candidates = List.of();
        private List<ExplainReport.Avoided> avoided = List.of();
        private List<String> branches = List.of();
        private String upstream = "";
        private String endpoint = "";
        private String backendRequest = "";
        private String detail = "";
        private List<String> options = new ArrayList<>();

        Run(ExplainService.Request request, String certificate, Listener listener, ListenerState.Settings settings) {
            super(
                    settings,
                    peerOf(request.client(), listener, settings),
                    UnpooledByteBufAllocator.DEFAULT,
                    Via.Protocol.HTTP_1_1,
                    false);
            this.request = request;
            this.certificate = certificate;
            filters = new DryFilters(snapshot, request.consumer(), limits);
            byte[] body = request.body().getBytes(StandardCharsets.UTF_8);
            String head = request.method() + " " + request.target() + " HTTP/1.1\r\nHost: " + request.authority()
                    + "\r\n"
                    + request.headers().stream().map(line -> line + "\r\n").collect(Collectors.joining())
                    + (body.length == 0 ? "" : "Content-Length: " + body.length + "\r\n") + "\r\n";
            bytes = Unpooled.copiedBuffer(head.getBytes(StandardCharsets.UTF_8), body);
        }

        void start() {
            current = this;
            running = traffic.begin(this);
            running.onBytes(bytes);
        }

        @Override
        public void resume() {
            traffic.loop().events().execute(() -> {
                if (running != null && !result.isDone()) {
                    running.onBytes(bytes);
                }
            });
        }

        void release() {
            if (running != null && running.phase() != Phase.DONE) {
                running.onClientGone();
            }
        }

        @Nullable
        RoutePlan route(RequestHead head, RouteMatch match) {
            RoutePlan plan = snapshot.routing().match(head, match);
            if (limits.isPresent()) {
                candidates = RouteInspector.of(snapshot).candidates(head, plan);
            } else if (plan != null) {
                plan = RouteInspector.firstBranch(snapshot, plan);
            }
            branches = plan == null ? List.of() : RouteInspector.branches(snapshot, plan);
            return plan == null
                    ? null
                    : plan.with(
                            filters.wrap(
                                    plan.filters(),
                                    context -> inPlaceOfForwarding(((ExchangeContext) context).exchange)),
                            plan.edits().with(SecretHeaders.NONE));
        }

        private Filter.Outcome inPlaceOfForwarding(Exchange exchange) {
            if (!(exchange.route().action() instanceof Action.Forward forward)) {
                return Filter.Outcome.CONTINUE;
            }
            options = options(forward);
            if (limits.isPresent()) {
                exchange.context.upstream().admission().explain(exchange.context, options::add);
            }
            if (limits.isEmpty()) {
                upstream = String.join(", ", branches.isEmpty() ? forward.describe() : branches)
                        + options.stream().map(option -> "; " + option).collect(Collectors.joining());
                backendRequest = exchange.changes.path();
                return stop(exchange);
            }
            Filter.Outcome collected =
                    exchange.held.collect(Integer.MAX_VALUE, () -> exchange.resume(describe(exchange)));
            return collected == Filter.Outcome.CONTINUE ? describe(exchange) : collected;
        }

        private Filter.Outcome describe(Exchange exchange) {
            UpstreamPlan target = exchange.context.upstream();
            upstream = target.name();
            avoided = avoided(target);
            exchange.changes.applyRouteEdits();
            EndpointPlan chosen = exchange.context.propose(target);
            if (chosen == null) {
                return exchange.context.deny(DataPlaneProblems.NO_ENDPOINT);
            }
            Problem rejected = CredentialsWriter.check(target, exchange);
            if (rejected != null) {
                return exchange.context.deny(rejected);
            }
            endpoint = chosen.id();
            HeadBuffer head = new HeadBuffer();
            RequestHeadWriter.write(
                    head,
                    exchange,
                    chosen.origin(),
                    false,
                    target.model().protocol() != UpstreamProtocol.HTTP_1_1,
                    System.nanoTime());
            CredentialsWriter.explain(head, target);
            head.add(Objects.requireNonNullElse(exchange.held.bytes(), new byte[0]));
            backendRequest = new String(head.bytes(), 0, head.length(), StandardCharsets.UTF_8);
            return stop(exchange);
        }

        private Filter.Outcome stop(Exchange exchange) {
            exchange.response.send(204, "", new byte[0]);
            return Filter.Outcome.RESPONDED;
        }

        @Override
        public void sendLocal(HeadBuffer head, byte[] content, int length) {
            String text = new String(head.bytes(), 0, head.length(), StandardCharsets.ISO_8859_1);
            detail = text.lines()
                    .filter(line -> line.regionMatches(true, 0, "Location:", 0, 9) || line.startsWith("Allow:"))
                    .collect(Collectors.joining(", "));
            if (detail.isEmpty() && text.contains("application/problem+json")) {
                try {
                    detail = DataFormat.JSON.readTree(content).path("detail").asString("");
                } catch (IOException _) {
                    detail = "";
                } // a fixed response may claim this type
            }
        }

        void ended(ExchangeRecord record) {
            String route = record.route == null ? "" : record.route.name();
            String problem = Objects.requireNonNullElse(record.problemType, "");
            boolean own = !problem.isEmpty() || upstream.isEmpty() && record.cache == null;
            String summary = own
                    ? Stream.of(
                                    "The gateway responds with " + record.status,
                                    problem,
                                    record.denialReason == null ? "" : "(" + record.denialReason.word() + ")")
                            .filter(word -> !word.isEmpty())
                            .collect(Collectors.joining(" ", "", ". " + detail))
                            .strip()
                    : upstream.isEmpty()
                            ? "The response comes from the cache."
                            : "The request goes to " + endpoint + " of " + upstream
                                    + (options.isEmpty() ? "." : " (" + String.join("; ", options) + ").");
            if (!listenerNotes.isEmpty()) {
                summary += " The client is " + String.join(", and ", listenerNotes) + ".";
            }
            ClientLocation location =
                    snapshot.locator().isEmpty() || record.head == null ? null : record.head.clientLocation();
            result.complete(new ExplainReport(
                    snapshot.revision(),
                    branches.isEmpty()
                            ? summary
                            : summary + " This is one draw among " + String.join(", ", branches) + ".",
                    request.listener(),
                    certificate,
                    route,
                    record.consumer == null ? "" : record.consumer.name(),
                    own ? record.status : 0,
                    problem,
                    candidates,
                    filters.steps(policiesOf(route)),
                    upstream,
                    endpoint,
                    avoided,
                    backendRequest,
                    location == null ? "" : location.countryText(),
                    location == null ? "" : location.asnText()));
        }
    }
}
