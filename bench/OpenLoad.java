import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Open-loop load: requests arrive at random times, whether or not earlier ones have a response. A client closes its
 * connection when it has waited for 2 s. Each user has an address and a cookie of its own. Confined to one event loop.
 */
final class OpenLoad {
    static final int TIMEOUT_MILLIS = 2000;

    record Request(int port, int user, String path) {}

    /**
     * @param second when it was due, since the start
     * @param status 0 without a response
     * @param server empty unless a server has responded
     */
    record Result(Request request, double second, double millis, int status, String server, boolean retryAfter) {}

    private final EventLoop loop;
    private final long startNanos = System.nanoTime();
    private final Random random = new Random(1);
    private final Map<List<Integer>, Deque<Connection>> idle = new HashMap<>();
    private final Map<Integer, String> cookies = new HashMap<>();
    private final List<Result> results = new ArrayList<>();
    private int inFlight;
    private boolean stopped;
    private boolean repeats;

    OpenLoad(EventLoop loop) {
        this.loop = loop;
    }

    /** Starts a Poisson process. */
    OpenLoad arrivals(double perSecond, Function<Random, Request> requests) {
        loop.execute(() -> arrive(System.nanoTime(), perSecond, requests));
        return this;
    }

    /** Starts clients that send a request whenever they have a response, to find a capacity. */
    OpenLoad closedLoop(int clients, Request request) {
        repeats = true;
        for (int client = 0; client < clients; client++) {
            once(0, request);
        }
        return this;
    }

    void once(int afterMillis, Request request) {
        loop.schedule(
                () -> {
                    if (!stopped) {
                        send(request, System.nanoTime());
                    }
                },
                afterMillis,
                TimeUnit.MILLISECONDS);
    }

    /** Waits for the requests in flight. */
    List<Result> stop() throws InterruptedException {
        loop.execute(() -> stopped = true);
        while (loop.submit(() -> inFlight).sync().getNow() > 0) {
            Thread.sleep(50);
        }
        loop.submit(() -> idle.values().forEach(own -> List.copyOf(own).forEach(one -> one.channel.close())))
                .sync();
        return results;
    }

    private void arrive(long dueNanos, double perSecond, Function<Random, Request> requests) {
        if (stopped) {
            return;
        }
        long next = dueNanos;
        for (long now = System.nanoTime(); next <= now; next += (long) (random.nextExponential() * 1e9 / perSecond)) {
            send(requests.apply(random), next);
        }
        long due = next;
        loop.schedule(() -> arrive(due, perSecond, requests), due - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void send(Request request, long dueNanos) {
        Deque<Connection> pool = idle.computeIfAbsent(List.of(request.port(), request.user()), key -> new ArrayDeque<>());
        Connection connection = pool.isEmpty() ? new Connection(pool) : pool.pop();
        connection.send(request, dueNanos);
    }

    private final class Connection extends SimpleChannelInboundHandler<Object> {
        private final Deque<Connection> pool;
        private Channel channel;
        private Request request;
        private long dueNanos;
        private Future<?> timeout;
        private HttpResponse response;

        Connection(Deque<Connection> pool) {
            this.pool = pool;
        }

        void send(Request next, long due) {
            inFlight++;
            request = next;
            dueNanos = due;
            timeout = loop.schedule(() -> channel.close(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            HttpRequest head = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, next.path());
            head.headers().set("Host", "bench").set("Accept-Encoding", "gzip");
            if (cookies.containsKey(next.user())) {
                head.headers().set("Cookie", cookies.get(next.user()));
            }
            if (channel != null) {
                channel.writeAndFlush(head);
                return;
            }
            ChannelFuture connecting = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel opened) {
                            opened.pipeline().addLast(new HttpClientCodec(), Connection.this);
                        }
                    })
                    .connect(
                            new InetSocketAddress("127.0.0.1", next.port()),
                            new InetSocketAddress("127.0.1." + (1 + next.user()), 0));
            channel = connecting.channel();
            connecting.addListener(connected -> channel.writeAndFlush(head));
            channel.closeFuture().addListener(closed -> {
                pool.remove(this);
                finish(0, "", false);
            });
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpResponse head) {
                response = head;
                if (head.headers().contains("Set-Cookie")) {
                    cookies.put(request.user(), head.headers().get("Set-Cookie").split(";")[0]);
                }
            }
            if (message instanceof LastHttpContent) {
                finish(
                        response.status().code(),
                        response.headers().get("X-Server", ""),
                        response.headers().contains("Retry-After"));
                if (HttpUtil.isKeepAlive(response)) {
                    pool.addLast(this); // in turns, or all load would gather on the fastest event loop
                } else {
                    context.close();
                }
            }
        }

        private void finish(int status, String server, boolean retryAfter) {
            if (request != null) {
                double millis = (System.nanoTime() - dueNanos) / 1e6;
                results.add(new Result(request, (dueNanos - startNanos) / 1e9, millis, status, server, retryAfter));
                timeout.cancel(false);
                if (repeats && !stopped) {
                    once(0, request);
                }
                request = null;
                inFlight--;
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
