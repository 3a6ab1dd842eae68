package io.weir.node.dataplane;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weir.config.model.GatewayConfig;
import io.weir.node.balancing.EndpointPickers;
import io.weir.node.dataplane.accept.ListenerSet;
import io.weir.node.dataplane.exchange.DryRunner;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.ListenerTlsManager;
import io.weir.node.state.ExplainService;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.Snapshot;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.admin.WhatIfReport;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs explanations one after the other on threads of their own, so that they do not delay traffic. */
final class Explainer implements ExplainService {
    private final Executor turns = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory("weir-explain", true));
    private final LoopContext like;
    private final EndpointPickers pickers;
    private final ListenerSet listeners;
    private final ListenerTlsManager tls;
    private final LimitQuery limits;
    private final WhatIf whatIf;

    Explainer(
            LoopContext like,
            EndpointPickers pickers,
            ListenerSet listeners,
            ListenerTlsManager tls,
            LimitQuery limits,
            WhatIf whatIf) {
        this.like = like;
        this.pickers = pickers;
        this.listeners = listeners;
        this.tls = tls;
        this.limits = limits;
        this.whatIf = whatIf;
    }

    @Override
    public Map<String, Integer> ports() {
        return listeners.listening().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, bound -> bound.getValue().getPort()));
    }

    @Override
    public CompletionStage<ExplainReport> explain(Request request) {
        return withLoop(events -> {
            Snapshot live = like.snapshots().current();
            DryRunner runner = runner(live, events, Optional.of(limits));
            if (live.listeners().stream()
                    .noneMatch(listener -> listener.name().equals(request.listener())
                            && listener.tls().isPresent())) {
                return runner.run(request, "");
            }
            String host =
                    request.authority().replaceAll("\\.?(:\\d*)?$|[\\[\\]]", "").toLowerCase(Locale.ROOT);
            if (tls.passesThrough(request.listener(), host)) {
                return runner.refused(
                        request,
                        "",
                        0,
                        "passthrough",
                        "The connection is forwarded by passthrough without terminating TLS, so no route applies.");
            }
            return tls.presented(request.listener(), host)
                    .map(shown -> shown.covers()
                            ? runner.run(request, shown.certificate())
                            : runner.refused(
                                    request,
                                    shown.certificate(),
                                    421,
                                    "misdirected-request",
                                    "The gateway responds with 421: the certificate is not valid for " + host + "."))
                    .orElseGet(() -> runner.refused(
                            request,
                            "",
                            0,
                            "no-certificate",
                            "The TLS handshake fails: the listener has no certificate for " + host + "."));
        });
    }

    @Override
    public CompletionStage<WhatIfReport> whatIf(GatewayConfig candidate) {
        return withLoop(events -> whatIf.replay(
                like.snapshots().current(), candidate, snapshot -> runner(snapshot, events, Optional.empty())));
    }

    private DryRunner runner(Snapshot snapshot, EventLoop events, Optional<LimitQuery> state) {
        return new DryRunner(snapshot, like, events, pickers.forLoop(System.nanoTime()), state);
    }

    private <T> CompletionStage<T> withLoop(Function<EventLoop, T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    EventLoop events = new DefaultEventLoop(new DefaultThreadFactory("weir-explain-loop", true));
                    try {
                        return work.apply(events);
                    } finally {
                        events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
                    }
                },
                turns);
    }
}
