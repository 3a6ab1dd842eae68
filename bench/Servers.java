import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP servers of one upstream, which count what they do. Like most servers, they finish a request whose client has
 * gone. {@code /broken} returns 503, {@code /text} a body that is slow to compress, and {@code X-Server} names the server. Confined to one event loop.
 */
final class Servers implements AutoCloseable {
    /**
     * @param workers further requests wait in a queue without a limit
     * @param errorShare of the responses that are 500
     */
    record Kind(int serviceMillis, int workers, double errorShare) {
        static Kind taking(int serviceMillis) {
            return new Kind(serviceMillis, Integer.MAX_VALUE, 0);
        }
    }

    /** @param maxConcurrency over all servers, with their queues, since the start */
    record Counts(long requests, long errors, double meanConcurrency, int maxConcurrency) {}

    private static final ByteBuf TEXT = Unpooled.unreleasableBuffer(Unpooled.directBuffer());

    static {
        new Random(1).ints(24_000, 'a', 'e').forEach(TEXT::writeByte);
    }

    private final EventLoop loop;
    private final List<Channel> listeners = new ArrayList<>();
    private final Random random = new Random(1);
    private long requests;
    private long errors;
    private int concurrency;
    private int maxConcurrency;
    private long inUseNanos;
    private long changedNanos;
    private long sinceNanos;

    Servers(EventLoop loop, List<Kind> kinds) throws InterruptedException {
        this.loop = loop;
        for (Kind kind : kinds) {
            Server server = new Server(kind, listeners.size());
            listeners.add(new ServerBootstrap()
                    .group(loop)
                    .channel(NioServerSocketChannel.class)
                    .option(ChannelOption.SO_BACKLOG, 4096)
                    .childHandler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline().addLast(new HttpServerCodec(), server);
                        }
                    })
                    .bind("127.0.0.1", 0)
                    .sync()
                    .channel());
        }
    }

    List<String> addresses() {
        return listeners.stream()
                .map(listener -> "127.0.0.1:" + ((InetSocketAddress) listener.localAddress()).getPort())
                .toList();
    }

    /** What happened since the previous call. */
    Counts take() {
        return loop.submit(() -> {
                    add(0);
                    double mean = (double) inUseNanos / (changedNanos - sinceNanos);
                    Counts counts = new Counts(requests, errors, mean, maxConcurrency);
                    requests = errors = inUseNanos = 0;
                    sinceNanos = changedNanos;
                    return counts;
                })
                .syncUninterruptibly()
                .getNow();
    }

    private void add(int change) {
        long now = System.nanoTime();
        inUseNanos += concurrency * (now - changedNanos);
        changedNanos = now;
        concurrency += change;
        maxConcurrency = Math.max(maxConcurrency, concurrency);
    }

    @Override
    public void close() {
        listeners.forEach(Channel::close);
    }

    @io.netty.channel.ChannelHandler.Sharable
    private final class Server extends SimpleChannelInboundHandler<Object> {
        private final Kind kind;
        private final int index;
        private final Queue<Channel> waiting = new ArrayDeque<>();
        private int working;

        Server(Kind kind, int index) {
            this.kind = kind;
            this.index = index;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            if (!(message instanceof HttpRequest request)) {
                return;
            }
            switch (request.uri()) {
                case "/health" -> respond(context.channel(), 200);
                case "/broken" -> respond(context.channel(), 503);
                case "/text", "/text/critical" -> respond(context.channel(), 200, TEXT.duplicate());
                default -> {
                    add(1);
                    waiting.add(context.channel());
                    work();
                }
            }
        }

        private void work() {
            while (working < kind.workers() && !waiting.isEmpty()) {
                Channel channel = waiting.remove();
                working++;
                loop.schedule(() -> finish(channel), kind.serviceMillis(), TimeUnit.MILLISECONDS);
            }
        }

        private void finish(Channel channel) {
            boolean fails = random.nextDouble() < kind.errorShare();
            requests++;
            errors += fails ? 1 : 0;
            working--;
            add(-1);
            respond(channel, fails ? 500 : 200);
            work();
        }

        private void respond(Channel channel, int status) {
            respond(channel, status, Unpooled.EMPTY_BUFFER);
        }

        private void respond(Channel channel, int status, ByteBuf body) {
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), body);
            response.headers()
                    .setInt("Content-Length", body.readableBytes())
                    .set("Content-Type", "text/plain")
                    .setInt("X-Server", index);
            channel.writeAndFlush(response);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
