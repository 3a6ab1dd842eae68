package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.testkit.EndedTcp;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Whatever two sides send at once, in whatever pieces, and whoever ends first: each gets all of it, or a reset. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class TcpRandomTest {
    private static final int AT_ONCE = 8;
    private static final int ROUNDS = Scale.of(4, 80);
    private static final int MAX = 2_000_000;

    /** One connection: what each side sends, and after how much of it the client breaks off; negative: it does not. */
    private record Play(int fromClient, int fromBackend, int breaksAfter, long seed) {
        static Play of(Random random) {
            int breaks = random.nextInt(4) == 0 ? random.nextInt(MAX) : -1;
            return new Play(size(random), size(random), breaks, random.nextLong());
        }

        private static int size(Random random) {
            return random.nextInt(5) == 0 ? random.nextInt(3) : random.nextInt(MAX);
        }
    }

    /** What is at a place is known by the place. */
    private static byte at(int index) {
        return (byte) (index * 31 + (index >> 8));
    }

    private static void send(OutputStream out, int count, Random random, int breaksAfter) throws IOException {
        int sent = 0;
        while (sent < count) {
            byte[] part = new byte[Math.min(count - sent, 1 + random.nextInt(random.nextBoolean() ? 100 : 100_000))];
            for (int i = 0; i < part.length; i++) {
                part[i] = at(sent + i);
            }
            out.write(part);
            sent += part.length;
            if (breaksAfter >= 0 && sent >= breaksAfter) {
                return;
            }
        }
    }

    /** All until the end, which must come after {@code count}. */
    private static void receive(InputStream in, int count, Random random) throws IOException {
        byte[] part = new byte[1 + random.nextInt(50_000)];
        int seen = 0;
        for (int some = in.read(part); some >= 0; some = in.read(part)) {
            for (int i = 0; i < some; i++) {
                if (part[i] != at(seen + i)) {
                    throw new AssertionError("another byte than was sent, at " + (seen + i));
                }
            }
            seen += some;
        }
        assertThat(seen).isEqualTo(count);
    }

    private interface Step {
        void run() throws IOException;
    }

    private static CompletableFuture<Void> aside(Step step) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        step.run();
                    } catch (IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    private static void backend(TestBackend.Connection connection) throws IOException {
        Socket socket = connection.socket();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int comes = in.readInt();
        int goes = in.readInt();
        boolean breaks = in.readBoolean();
        Random random = new Random(in.readLong());
        Random other = new Random(random.nextLong());
        CompletableFuture<Void> sending = aside(() -> {
            send(socket.getOutputStream(), goes, other, -1);
            socket.shutdownOutput();
        });
        try {
            receive(in, comes, random);
            sending.join();
        } catch (AssertionError | CompletionException | IOException e) {
            if (!breaks) {
                throw e;
            }
        }
    }

    private static void client(WireClient client, Play play) throws IOException {
        Socket socket = client.socket();
        Random random = new Random(play.seed);
        Random other = new Random(random.nextLong());
        ByteBuffer head = ByteBuffer.allocate(17);
        head.putInt(play.fromClient).putInt(play.fromBackend).put((byte) (play.breaksAfter < 0 ? 0 : 1));
        head.putLong(play.seed);
        socket.getOutputStream().write(head.array());
        CompletableFuture<Void> receiving = aside(() -> receive(socket.getInputStream(), play.fromBackend, other));
        send(socket.getOutputStream(), play.fromClient, random, play.breaksAfter);
        if (play.breaksAfter >= 0) {
            client.reset();
        } else {
            socket.shutdownOutput();
            receiving.join();
        }
    }

    @EveryTransport
    void eachSideGetsAllThatTheOtherSent(Transport transport) throws InterruptedException, ExecutionException {
        long seed = Seeds.ofCommit();
        Random random = new Random(seed);
        // With io_uring, Netty can miss a reset right behind data, and only the idle timeout ends the connection. The
        // other
        // connections have a long one, because TCP itself can pause for seconds after a full window.
        try (TestBackend backend = TestBackend.playing(TcpRandomTest::backend);
                TestGateway gateway = TestGateway.start(
                        transport, """
                        weir: 1
                        listeners:
                          - { name: public, address: "127.0.0.1:0", tcp: { to: whole } }
                          - { name: broken, address: "127.0.0.1:0", tcp: { to: broken } }
                        upstreams:
                          - { name: whole, endpoints: ["%1$s"] }
                          - { name: broken, endpoints: ["%1$s"], timeouts: { idle: %2$s } }
                        """.formatted(backend.address(), transport == Transport.IO_URING ? "2s" : "1h"))) {
            long whole = 0;
            for (int round = 0; round < ROUNDS; round++) {
                List<CompletableFuture<Void>> running = new ArrayList<>();
                for (int i = 0; i < AT_ONCE; i++) {
                    Play play = Play.of(random);
                    whole += play.breaksAfter < 0 ? 1 : 0;
                    running.add(aside(() -> {
                        try (WireClient client =
                                new WireClient(gateway.address(play.breaksAfter < 0 ? "public" : "broken"))) {
                            client(client, play);
                        } catch (IOException e) {
                            if (play.breaksAfter < 0 || transport != Transport.IO_URING) {
                                throw e;
                            }
                        }
                    }));
                }
                for (CompletableFuture<Void> one : running) {
                    try {
                        one.get();
                    } catch (ExecutionException e) {
                        throw new AssertionError("seed " + seed + ": " + e + ", after " + gateway.endedTcp(), e);
                    }
                }
            }
            Await.until(
                    () -> "the end of " + gateway.connections() + " connections of the gateway and " + backend.open()
                            + " of the backend, after " + gateway.endedTcp() + ", seed " + seed,
                    () -> gateway.connections() == 0 && backend.open() == 0);
            assertThat(gateway.endedTcp().stream()
                            .filter(one -> one.end() == TcpCloseReason.CLOSED)
                            .count())
                    .as(
                            "seed %s; ends: %s",
                            seed,
                            gateway.endedTcp().stream()
                                    .collect(Collectors.groupingBy(EndedTcp::end, Collectors.counting())))
                    .isEqualTo(whole);
            assertThat(gateway.endedTcp())
                    .as("seed %s", seed)
                    .extracting(EndedTcp::end)
                    .isSubsetOf(TcpCloseReason.CLOSED, TcpCloseReason.CLIENT_RESET, TcpCloseReason.IDLE);
            assertThat(gateway.inFlight()).isZero();
        }
    }
}
