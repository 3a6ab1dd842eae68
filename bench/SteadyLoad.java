import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Open-loop load over kept TLS connections. A request that finds no free connection waits for one, and its delay counts from when it was
 * due. Unlike {@link OpenLoad} it keeps no object for a request, so that its own garbage collections stay short.
 */
final class SteadyLoad implements AutoCloseable {
    static final int CONNECTIONS = 128;

    private static final int NONE = -1;

    /**
     * @param micros the delay of each request
     * @param failed requests without the status 200
     */
    record Round(int[] micros, int failed) {}

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final SslContext tls = SslContextBuilder.forClient()
            .sslProvider(SslProvider.OPENSSL)
            .protocols("TLSv1.3")
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null)
            .build();
    private final int port;
    private final Consumer<ByteBuf> requests;

    // The fields below are confined to the loop.
    private final Deque<Connection> free = new ArrayDeque<>();
    private CompletableFuture<Round> result = CompletableFuture.completedFuture(null);
    private long startNanos;
    private long[] dueNanos = {};
    private int[] micros;
    private int sent;
    private int ended;
    private int failed;
    private boolean timerIsSet;

    /** @param requests writes the next request */
    SteadyLoad(int port, Consumer<ByteBuf> requests) throws IOException {
        this.port = port;
        this.requests = requests;
        for (int i = 0; i < CONNECTIONS; i++) {
            connect();
        }
    }

    /** Starts a Poisson process. One round at a time. */
    CompletableFuture<Round> arrivals(double perSecond, int seconds) {
        Random random = new Random(1);
        long[] due = new long[(int) (perSecond * seconds)];
        for (int i = 1; i < due.length; i++) {
            due[i] = due[i - 1] + (long) (random.nextExponential() * 1e9 / perSecond);
        }
        return start(due);
    }

    /** Starts a round in which all requests are due at once. */
    CompletableFuture<Round> burst(int count) {
        return start(new long[count]);
    }

    private CompletableFuture<Round> start(long[] due) {
        CompletableFuture<Round> round = new CompletableFuture<>();
        int[] delays = new int[due.length];
        loop.execute(() -> {
            result = round;
            dueNanos = due;
            micros = delays;
            sent = ended = failed = 0;
            startNanos = System.nanoTime();
            sendDue();
        });
        return round;
    }

    private void sendDue() {
        while (sent < dueNanos.length && !free.isEmpty()) {
            long early = startNanos + dueNanos[sent] - System.nanoTime();
            if (early > 0) {
                setTimer(early);
                return;
            }
            free.removeFirst().send(sent++);
        }
    }

    private void setTimer(long nanos) {
        if (!timerIsSet) {
            timerIsSet = true;
            loop.schedule(
                    () -> {
                        timerIsSet = false;
                        sendDue();
                    },
                    nanos,
                    TimeUnit.NANOSECONDS);
        }
    }

    private void connect() {
        new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(tls.newHandler(channel.alloc()), new HttpResponseDecoder(), new Connection(channel));
                    }
                })
                .connect("127.0.0.1", port)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        result.completeExceptionally(done.cause());
                    }
                });
    }

    private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
        private final Channel channel;
        private int request = NONE;
        private int status;

        Connection(Channel channel) {
            this.channel = channel;
        }

        void send(int number) {
            request = number;
            status = 0;
            ByteBuf bytes = channel.alloc().directBuffer(1024);
            requests.accept(bytes);
            channel.writeAndFlush(bytes);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
                becomeFree();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (message instanceof HttpResponse head) {
                status = head.status().code();
            }
            if (message instanceof LastHttpContent) {
                end(status == 200 && message.decoderResult().isSuccess());
                becomeFree();
            }
        }

        private void becomeFree() {
            free.addLast(this);
            sendDue();
        }

        private void end(boolean succeeded) {
            if (request != NONE) {
                micros[request] = (int) ((System.nanoTime() - startNanos - dueNanos[request]) / 1000);
                request = NONE;
                failed += succeeded ? 0 : 1;
                if (++ended == micros.length) {
                    result.complete(new Round(micros, failed));
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            free.remove(this);
            end(false);
            if (!group.isShuttingDown()) {
                connect();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
