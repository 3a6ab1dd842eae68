package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.weir.config.model.Upstream.Health;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tls.EndpointTls;
import io.weir.node.dataplane.tls.TlsFailure;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.Probes;
import io.weir.protocol.http.HeadFault;
import io.weir.protocol.http.ParsedResponse;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One health probe over a dedicated connection (the {@code Probes} port). Confined to its loop. */
public final class HealthProbe extends ChannelInboundHandlerAdapter {
    static final String HEAD_TOO_LARGE = "the response head is larger than " + HeadScratch.MAX_LENGTH / 1024 + " KiB";

    private static final int USUAL_HEAD_LENGTH = 4096;
    private static final String NAME = "prober";

    /** Servers may require a length for these (RFC 9110 §8.6). */
    private static final Set<String> METHODS_WITH_CONTENT = Set.of("POST", "PUT", "PATCH");

    private final LoopContext loop;
    private final EndpointPlan endpoint;
    private final Health.Active settings;
    private final Consumer<Probes.Result> then;
    private final Map<String, String> headers;
    private final BodyReader framing = new BodyReader();
    private final ParsedResponse head = new ParsedResponse();
    private final TimerEntry clock = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            onTimeout();
        }
    };
    private byte[] response = new byte[USUAL_HEAD_LENGTH];
    private int length;
    private boolean done;
    /** Whether a final head has been read, and its body has not ended. */
    private boolean inBody;

    private @Nullable Channel channel;

    /** Set once the head has passed and the body decides. */
    private @Nullable ProbeBody body;

    private HealthProbe(LoopContext loop, EndpointPlan endpoint, Health.Active settings, Consumer<Probes.Result> then) {
        this.loop = loop;
        EndpointPlan.ProbePlan plan = endpoint.probe();
        this.endpoint = plan == null ? endpoint : plan.target();
        Map<String, String> configured = settings.probe().headers().set();
        this.headers = headers(
                settings.probe(), plan == null ? configured : plan.secrets().fill(configured));
        this.settings = settings;
        this.then = then;
    }

    /** Calls {@code then} once, at the latest after the probe's timeout. */
    public static void probe(
            LoopContext loop, EndpointPlan endpoint, Health.Active settings, Consumer<Probes.Result> then) {
        new HealthProbe(loop, endpoint, settings, then).start();
    }

    /** The configured headers, and the defaults that they do not replace. */
    private static Map<String, String> headers(Health.Probe probe, Map<String, String> configured) {
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.put("User-Agent", "weir-health");
        if (probe instanceof Health.Probe.Http http) {
            all.put("Accept", "*/*");
            if (METHODS_WITH_CONTENT.contains(http.method())) {
                all.put("Content-Length", "0");
            }
        } else {
            all.put("Content-Type", "application/grpc");
        }
        all.putAll(configured);
        return all;
    }

    private void start() {
        if (endpoint.isUnresolved()) {
            finish(false, "the host cannot be resolved");
            return;
        }
        if (endpoint.tls() instanceof EndpointTls tls && tls.current() == null) {
            finish(false, "TLS: the client certificate is not available");
            return;
        }
        loop.timer().set(clock, System.nanoTime() + settings.timeout().toNanos());
        ChannelFuture connecting = loop.connectProbe(
                endpoint, (int) Math.max(1, settings.timeout().toMillis()), new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel created) {
                        secure(created);
                        created.pipeline().addLast(NAME, HealthProbe.this);
                    }
                });
        channel = connecting.channel();
        connecting.addListener(connected -> {
            if (connected.cause() instanceof Sockets.NoSocketException) { // no evidence about the endpoint
                loop.timer().remove(clock);
                channel = null;
                loop.events().schedule(this::start, 1, TimeUnit.SECONDS);
            } else if (!connected.isSuccess()) {
                boolean slow = connected.cause() instanceof ConnectTimeoutException;
                finish(false, slow ? "no connection in time" : reason(connected.cause()));
            }
        });
    }

    private void secure(Channel created) {
        EndpointTls tls = (EndpointTls) endpoint.tls();
        SslContext context = tls == null ? null : tls.current();
        if (tls != null && context != null) {
            SslHandler handler = tls.handler(context, created.alloc());
            created.pipeline().addLast(handler);
            handler.handshakeFuture().addListener(done -> {
                if (done.isSuccess()) {
                    sendRequest();
                } else {
                    finish(false, "TLS: " + TlsFailure.reason(done.cause()));
                }
            });
        }
    }

    private static String reason(Throwable cause) {
        if (TlsFailure.isTls(cause)) { // with TLS 1.3, a server rejects a client certificate after the handshake
            return "TLS: " + TlsFailure.reason(cause);
        }
        if (cause instanceof NoRouteToHostException) {
            return "no route to the host";
        }
        return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)
                ? "connection refused"
                : "connection failed";
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (endpoint.tls() == null) {
            sendRequest();
        }
    }

    private void sendRequest() {
        Channel open = channel;
        if (open == null) {
            throw new IllegalStateException("not connected");
        }
        if (settings.probe() instanceof Health.Probe.Tcp) {
            finish(true, "");
        } else if (isHttp2(open)) {
            boolean secure = endpoint.tls() != null;
            open.pipeline()
                    .addBefore(
                            NAME,
                            null,
                            Http2Probe.handler(
                                    settings.probe(), endpoint.origin().authority(), headers, secure, this::finish));
        } else if (settings.probe() instanceof Health.Probe.Http http && endpoint.protocol() != UpstreamProtocol.H2) {
            String host = http.host().orElse(endpoint.origin().authority());
            StringBuilder request =
                    new StringBuilder(http.method() + " " + http.path() + " HTTP/1.1\r\nHost: " + host + "\r\n");
            headers.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
            byte[] bytes =
                    request.append("Connection: close\r\n\r\n").toString().getBytes(StandardCharsets.UTF_8);
            open.writeAndFlush(open.alloc().buffer(bytes.length).writeBytes(bytes));
        } else {
            finish(false, "it does not negotiate h2 (ALPN)");
        }
    }

    private boolean isHttp2(Channel open) {
        SslHandler secured = open.pipeline().get(SslHandler.class);
        return secured == null ? endpoint.protocol() == UpstreamProtocol.H2 : EndpointTls.isHttp2(secured);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            while (!done && !inBody && in.isReadable()) {
                readHead(in);
            }
            if (inBody) {
                readBody(in);
            }
        } finally {
            in.release();
        }
    }

    /** Consumes bytes up to the end of one head, which may be as large as in a response to a request. */
    private void readHead(ByteBuf in) {
        if (length == response.length) {
            response = Arrays.copyOf(response, Math.min(2 * length, HeadScratch.MAX_LENGTH));
        }
        int count = Math.min(in.readableBytes(), response.length - length);
        in.getBytes(in.readerIndex(), response, length, count);
        int end = head.parseLenient(response, length + count);
        if (end == ParsedResponse.BAD) {
            finish(false, reason(head.fault()));
        } else if (end == ParsedResponse.MORE) {
            in.skipBytes(count);
            length += count;
            if (length == HeadScratch.MAX_LENGTH) {
                finish(false, HEAD_TOO_LARGE);
            }
        } else {
            in.skipBytes(end - length);
            length = 0;
            if (settings.probe() instanceof Health.Probe.Http http) {
                judge(head.status(), http);
            }
        }
    }

    private static String reason(@Nullable HeadFault fault) {
        if (fault == null || fault == HeadFault.BAD_STATUS_LINE) {
            return "the response is not HTTP";
        }
        return fault == HeadFault.TOO_MANY_FIELDS
                ? "the response has too many headers"
                : "the response is invalid: " + fault.problem().detail();
    }

    private void judge(int status, Health.Probe.Http http) {
        // An interim response decides only if the probe accepts no final one.
        if (status < 200 && status != 101 && (status < http.statusFrom() || http.statusTo() >= 200)) {
            return;
        }
        if (status >= 200) {
            framing.beginResponse(
                    head.headers(),
                    status == 204 || status == 304 || http.method().equals("HEAD"));
            inBody = true;
        }
        if (status < http.statusFrom() || status > http.statusTo()) {
            finish(false, "status " + status);
        } else if (http.body().isEmpty()) {
            finish(true, "");
        } else {
            body = new ProbeBody(http.body(), this::finish);
            if (!inBody) {
                body.add(Unpooled.EMPTY_BUFFER, true);
            }
        }
    }

    private void readBody(ByteBuf in) {
        ByteBuf chunks = Unpooled.buffer(0);
        int start = in.readerIndex();
        framing.read(in, chunks);
        boolean chunked = framing.framing() == BodyReader.Framing.CHUNKED;
        if (!done && body != null) {
            body.add(chunked ? chunks : in.slice(start, in.readerIndex() - start), framing.ended());
        }
        chunks.release();
        if (framing.isMalformed()) {
            abort("the chunks of the body are malformed");
        } else if (done && (framing.ended() || framing.data() > ProbeBody.MAX_LENGTH)) {
            close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (body != null && framing.framing() == BodyReader.Framing.CLOSE) {
            body.add(Unpooled.EMPTY_BUFFER, true);
        }
        abort("connection closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        abort(reason(cause));
    }

    private void onTimeout() {
        abort("no response in time");
    }

    /** Fails the probe unless it has a result. */
    private void abort(String reason) {
        inBody = false;
        if (done) {
            close();
        } else {
            finish(false, reason);
        }
    }

    /** The rest of a body is still read, because servers log an error for each response that they cannot complete. */
    private void finish(boolean healthy, String reason) {
        if (done) {
            return;
        }
        done = true;
        // A simple responder that sends no length may wait for the client to close.
        if (!inBody || framing.framing() == BodyReader.Framing.CLOSE) {
            close();
        }
        then.accept(new Probes.Result(healthy, reason));
    }

    private void close() {
        inBody = false;
        loop.timer().remove(clock);
        if (channel != null) {
            channel.close();
        }
    }
}
