package io.weir.node.app;

import io.weir.config.model.HostPort;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminServer;
import io.weir.node.admin.NodeHealth;
import io.weir.node.dataplane.decide.ProxyHeaderReader;
import io.weir.node.dataplane.decide.ProxyHeaderReader.ProxyParseResult;
import io.weir.node.support.Daemons;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.admin.ReadyReport;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestParser;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code weir.health.address}, with one request on each connection. Pekko HTTP cannot do that, because a
 * load balancer that uses the PROXY protocol sends the header with its checks too. Thread-safe.
 */
final class HealthPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthPort.class);
    private static final int MAX_HEAD_BYTES = 8192;
    private static final int MAX_HEADERS = 100;
    private static final int READ_TIMEOUT_SECONDS = 10;

    /** Beyond it, the oldest connection is closed, so silent clients cannot keep a check out. */
    static final int MAX_CONNECTIONS = 128;

    private static final Problem NOT_FOUND = new Problem(
            404,
            "not-found",
            "There is no such resource",
            "The available paths are " + NodeHealth.LIVE + " and " + NodeHealth.READY + ".");

    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("weir-health"));
    private final AsynchronousChannelGroup group = AsynchronousChannelGroup.withThreadPool(thread);
    private final AsynchronousServerSocketChannel server = AsynchronousServerSocketChannel.open(group);
    private final HostPort address;
    private final NodeHealth health;

    /** The oldest first. Confined to the thread. */
    private final Set<Connection> connections = new LinkedHashSet<>();

    /** @throws IOException naming the address and its setting */
    HealthPort(HostPort wanted, NodeHealth health) throws IOException {
        this.health = health;
        try {
            server.bind(new InetSocketAddress(wanted.host(), wanted.port()), MAX_CONNECTIONS);
        } catch (IOException | IllegalArgumentException e) {
            close();
            throw AdminServer.cannotBind("the health check", wanted, "weir.health.address", e);
        }
        address = new HostPort(wanted.host(), ((InetSocketAddress) server.getLocalAddress()).getPort());
        accept();
    }

    HostPort address() {
        return address;
    }

    private void accept() {
        server.accept(null, handler(this::onAccepted, () -> {
            if (server.isOpen()) { // the process may have run out of file descriptors
                CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(this::accept);
            }
        }));
    }

    private void onAccepted(AsynchronousSocketChannel channel) {
        if (connections.size() == MAX_CONNECTIONS) {
            connections.iterator().next().close();
        }
        Connection connection = new Connection(channel);
        connections.add(connection);
        connection.read();
        accept();
    }

    /** Closes the port and its connections. */
    @Override
    public void close() {
        closeQuietly(group::shutdownNow);
    }

    private static void closeQuietly(Closeable open) {
        try {
            open.close();
        } catch (IOException e) {
            LOG.debug("a socket of the health checks cannot be closed", e);
        }
    }

    private static <T> CompletionHandler<T, @Nullable Object> handler(Consumer<T> onResult, Runnable onFailure) {
        return new CompletionHandler<>() {
            @Override
            public void completed(T result, @Nullable Object attachment) {
                onResult.accept(result);
            }

            @Override
            public void failed(Throwable failure, @Nullable Object attachment) {
                onFailure.run();
            }
        };
    }

    private static byte[] response(Problem problem, boolean withBody) {
        String status = problem.status() + (problem.status() == 404 ? " Not Found" : " ");
        return response(status, "application/problem+json", ProblemReport.of(problem), withBody);
    }

    private static byte[] response(String status, String type, Object report, boolean withBody) {
        String body = AdminResponses.write(report);
        String head = "HTTP/1.1 " + status + "\r\nContent-Type: " + type + "\r\nContent-Length: "
                + body.getBytes(StandardCharsets.UTF_8).length
                + "\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n";
        return (withBody ? head + body : head).getBytes(StandardCharsets.UTF_8);
    }

    /** Confined to the thread. */
    private final class Connection {
        private final AsynchronousSocketChannel channel;
        private final ByteBuffer received = ByteBuffer.allocate(ProxyHeaderReader.MAX_BYTES + MAX_HEAD_BYTES);

        Connection(AsynchronousSocketChannel channel) {
            this.channel = channel;
        }

        void read() {
            readThen(this::onBytes);
        }

        private void readThen(Runnable next) {
            Consumer<Integer> onRead = count -> {
                if (count <= 0) {
                    close();
                } else {
                    next.run();
                }
            };
            channel.read(received, READ_TIMEOUT_SECONDS, TimeUnit.SECONDS, null, handler(onRead, this::close));
        }

        private void onBytes() {
            byte[] bytes = Arrays.copyOf(received.array(), received.position());
            ProxyParseResult proxy = ProxyHeaderReader.read(bytes);
            if (proxy == ProxyParseResult.Other.MORE) {
                read();
                return;
            }
            // The addresses in the header are not used, so anyone may send it.
            int start = proxy instanceof ProxyParseResult.Complete header ? header.length() : 0;
            ParsedRequest request = new ParsedRequest(bytes.length);
            RequestParser parser = new RequestParser(request);
            parser.clear();
            parser.reserve(bytes.length - start);
            System.arraycopy(bytes, start, parser.buffer(), 0, bytes.length - start);
            parser.added(bytes.length - start);
            switch (parser.parse(MAX_HEAD_BYTES, MAX_HEADERS)) {
                case DONE -> respond(request);
                case BAD -> write(ByteBuffer.wrap(response(parser.fault().problem(), true)));
                default -> read();
            }
        }

        private void respond(ParsedRequest request) {
            String path = request.text(request.pathStart(), request.pathEnd());
            boolean withBody = request.method() != Method.HEAD;
            boolean live = path.equals(NodeHealth.LIVE);
            if (withBody && request.method() != Method.GET || !live && !path.equals(NodeHealth.READY)) {
                write(ByteBuffer.wrap(response(NOT_FOUND, withBody)));
                return;
            }
            CompletionStage<ReadyReport> check = live ? health.liveness() : health.readiness();
            check.whenCompleteAsync(
                    (report, _) -> {
                        if (report == null) {
                            close();
                        } else {
                            String status = report.ready() ? "200 OK" : "503 Service Unavailable";
                            write(ByteBuffer.wrap(response(status, "application/json", report, withBody)));
                        }
                    },
                    thread);
        }

        private void write(ByteBuffer response) {
            if (response.hasRemaining()) {
                channel.write(response, null, handler(_ -> write(response), this::close));
            } else {
                closeQuietly(channel::shutdownOutput);
                discardRest();
            }
        }

        /** To close with unread bytes would reset the connection, and could discard the response. */
        private void discardRest() {
            received.clear();
            readThen(this::discardRest);
        }

        void close() {
            connections.remove(this);
            closeQuietly(channel);
        }
    }
}
