package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.config.model.Route.Action.Hedge;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.decide.HedgeRules;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.LoopCounters;
import io.weir.node.dataplane.loop.LoopCounters.Outcome;
import io.weir.node.dataplane.upstream.BoundConnections;
import io.weir.node.dataplane.upstream.ResponseSink;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamPools.ConnectionRequester;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord.HedgeResult;
import io.weir.node.state.RequestTrace;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Races the {@link Forwarder}'s attempt against a second one that begins later. The first head that is no error wins; if one attempt
 * fails, the other goes on alone. A second attempt that remains becomes the forwarder's. One exchange; confined to its loop.
 */
final class HedgedRequest implements ConnectionRequester {
    private final Exchange exchange;
    private final Forwarder forwarder;
    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final UpstreamPlan upstream;
    private final HedgeRules rules;
    /** Not the loop's timer, whose ticks are longer than most delays. */
    private @Nullable Future<?> timer;
    /** When the first attempt was sent; 0 before that and after its head. */
    private long firstSentNanos;

    private boolean responded;
    private @Nullable Second second;

    private HedgedRequest(Exchange exchange, Forwarder forwarder, LoopExchanges traffic, HedgeRules rules) {
        this.exchange = exchange;
        this.forwarder = forwarder;
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.upstream = exchange.context.upstream();
        this.rules = rules;
    }

    /** Null if this request must not be sent twice. */
    static @Nullable HedgedRequest of(Exchange exchange, Forwarder forwarder, LoopExchanges traffic, Hedge hedge) {
        if (!hedge.idempotent() && !exchange.changes.retriedMethod().isIdempotent()
                || exchange.context.isUpgrade()
                || exchange.context.isSentOnce()
                || exchange.isOwnTraffic()
                || BoundConnections.hasCredentials(exchange.request)) {
            return null;
        }
        HedgeRules rules = traffic.upstreamState(exchange.context.upstream())
                .hedgeRules(exchange.route().name(), hedge);
        rules.onRequest();
        return new HedgedRequest(exchange, forwarder, traffic, rules);
    }

    /** The sink for an attempt of the forwarder. It sees the head before translations, which may hold it back. */
    ResponseSink watch(UpstreamStream stream, ResponseSink sink) {
        responded = false;
        return new First(stream, sink);
    }

    /** The forwarder's attempt has been sent completely, and can be sent again. */
    void onSent(long nowNanos) {
        if (responded) {
            return;
        }
        firstSentNanos = nowNanos;
        long delay = rules.delayNanos();
        if (delay != HedgeRules.UNKNOWN && exchange.record.hedge == null) {
            timer = loop.events().schedule(this::begin, delay, TimeUnit.NANOSECONDS);
        }
    }

    private void begin() {
        timer = null;
        if (!rules.hasBudget() || loop.memory().isScarce()) {
            exchange.record.hedge = HedgeResult.NO_BUDGET;
            return;
        }
        EndpointPlan endpoint = forwarder.attempts.beside(forwarder.use.endpoint());
        if (endpoint == null) {
            exchange.record.hedge = HedgeResult.NO_ENDPOINT;
        } else {
            rules.onHedge();
            exchange.record.hedge = HedgeResult.LOST;
            second = new Second(endpoint);
            loop.counters().begun(upstream, endpoint.status());
            traffic.pools().acquire(upstream, endpoint, this, 0);
        }
    }

    /** Ends the race: the forwarder's attempt has a response, or is over. */
    void cancel() {
        firstSentNanos = 0;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        Second lost = second;
        if (lost != null) {
            lost.end(null);
            if (lost.stream == null) {
                traffic.pools().cancel(lost.endpoint, this, 0);
            } else {
                lost.stream.abandon();
            }
        }
    }

    @Override
    public boolean wantsConnection(long ticket) {
        return second != null && second.stream == null;
    }

    @Override
    public void onConnection(UpstreamStream taken) {
        Second attempt = Objects.requireNonNull(second);
        attempt.stream = taken;
        attempt.sentNanos = System.nanoTime();
        if (attempt.span != null) {
            attempt.span.connectedNanos = attempt.sentNanos;
        }
        if (!forwarder.sendAgain(taken, attempt.endpoint, attempt, attempt.sentNanos)) {
            attempt.onFailure(UpstreamFailure.NO_CREDENTIALS);
            taken.abandon();
        }
    }

    @Override
    public void onNoConnection(UpstreamFailure failure) {
        Objects.requireNonNull(second).onFailure(failure);
    }

    private boolean isError(ParsedResponse head) {
        GrpcCode code = exchange.call.codeIn(head);
        int status = code == null ? head.status() : code.httpStatus();
        return status >= 500 || status == 429;
    }

    private Outcome outcome(ParsedResponse head) {
        return Outcome.of(head.status(), exchange.call.codeIn(head));
    }

    private void measure() {
        if (firstSentNanos != 0) {
            rules.onResponse(System.nanoTime() - firstSentNanos);
        }
    }

    /** Lets the second attempt take over, which has been sent. */
    private void promote(Second winner, @Nullable Outcome ofFirst) {
        second = null;
        firstSentNanos = 0;
        exchange.record.hedge = HedgeResult.WON;
        winner.sink = forwarder.continueWith(
                Objects.requireNonNull(winner.stream), winner.endpoint, winner.span, winner.sentNanos, ofFirst);
    }

    /** Passes on what is not part of the race. */
    private abstract static class Attempt implements ResponseSink {
        /** Null while the response is not wanted. */
        @Nullable
        ResponseSink sink;

        @Override
        public void onInterim(ParsedResponse head) {
            if (sink != null) {
                sink.onInterim(head);
            }
        }

        @Override
        public boolean acceptsTunnel(ParsedResponse head) {
            return false;
        }

        @Override
        public void onBody(ByteBuf in, int start, int length, boolean ended) {
            if (sink != null) {
                sink.onBody(in, start, length, ended);
            }
        }

        @Override
        public void onTrailers(byte[] lines) {
            if (sink != null) {
                sink.onTrailers(lines);
            }
        }

        @Override
        public void onUpstreamWritable() {
            if (sink != null) {
                sink.onUpstreamWritable();
            }
        }
    }

    private final class First extends Attempt {
        private final UpstreamStream stream;

        First(UpstreamStream stream, ResponseSink sink) {
            this.stream = stream;
            this.sink = sink;
        }

        @Override
        public void onHead(
                ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
            responded = true;
            Second other = second;
            if (!isError(head)) {
                measure();
            } else if (other != null && other.stream != null) {
                if (!ended) {
                    stream.abandon();
                }
                forwarder.backendIsDone();
                promote(other, outcome(head));
                return;
            }
            cancel();
            Objects.requireNonNull(sink).onHead(head, framing, in, start, length, ended);
        }

        @Override
        public void onFailure(UpstreamFailure failure) {
            Second other = second;
            if (other != null && other.stream != null) {
                forwarder.backendIsDone();
                promote(other, failure.blamesEndpoint() ? Outcome.FAILURE : null);
            } else {
                cancel();
                Objects.requireNonNull(sink).onFailure(failure);
            }
        }
    }

    private final class Second extends Attempt {
        final EndpointPlan endpoint;
        final RequestTrace.@Nullable Attempt span;

        @Nullable
        UpstreamStream stream;

        long sentNanos;

        Second(EndpointPlan endpoint) {
            this.endpoint = endpoint;
            RequestTrace trace = exchange.record.trace;
            span = trace == null ? null : trace.beginAttempt(endpoint, System.nanoTime());
        }

        @Override
        public void onHead(
                ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
            if (sink == null && second != null && !isError(head)) {
                measure();
                promote(this, Outcome.CANCELLED);
            }
            if (sink != null) {
                sink.onHead(head, framing, in, start, length, ended);
            } else if (second != null) {
                if (span != null) {
                    span.status = head.status();
                }
                end(outcome(head));
                if (!ended) {
                    Objects.requireNonNull(stream).abandon();
                }
            }
        }

        @Override
        public void onFailure(UpstreamFailure failure) {
            if (sink != null) {
                sink.onFailure(failure);
            } else if (second != null) {
                if (span != null) {
                    span.error = DataPlaneProblems.of(failure).type();
                }
                Outcome outcome = stream == null ? Outcome.UNREACHABLE : Outcome.FAILURE;
                end(failure.blamesEndpoint() ? outcome : null);
            }
        }

        /** @param outcome null if it is no evidence about the endpoint */
        void end(@Nullable Outcome outcome) {
            second = null;
            long now = System.nanoTime();
            if (span != null) {
                span.endNanos = now;
            }
            if (outcome != null) {
                long latency = stream == null ? LoopCounters.NO_LATENCY : now - sentNanos;
                loop.counters().record(upstream, endpoint, forwarder.use, outcome, latency, now);
            }
            loop.counters().ended(endpoint.status());
        }
    }
}
