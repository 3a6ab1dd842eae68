package io.weir.node.internals.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.weir.node.testkit.Ports;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class OutboundStreamsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void messagesArriveAgainAfterFullConnectionsAreAborted() throws IOException {
        List<Integer> ports = Ports.lasting(2);
        int own = ports.get(0);
        int behind = ports.get(1);
        try (Relay relay = new Relay(behind)) {
            ActorSystem<Void> sender = start(own, own);
            ActorSystem<Void> peer = start(relay.front.getLocalPort(), behind);
            try {
                ActorSelection guardian = sender.classicSystem().actorSelection(peer.address() + "/user");
                Await.until(() -> "a reply", () -> replies(guardian));

                relay.stall();
                for (int i = 0; i < 200; i++) {
                    guardian.tell(new Identify("x".repeat(100_000)), ActorRef.noSender());
                }
                long uid = ((ExtendedActorSystem) peer.classicSystem()).uid();
                OutboundStreams.abort(sender, peer.address(), uid + 1);
                assertThat(replies(guardian)).as("another uid was meant").isFalse();

                OutboundStreams.abort(sender, peer.address(), uid);
                Await.until(() -> "a reply over a new connection", () -> replies(guardian));

                relay.stall();
                assertThat(replies(guardian)).isFalse();
                OutboundStreams.abort(sender, peer.address());
                Await.until(() -> "a reply without knowing the uid", () -> replies(guardian));
            } finally {
                sender.terminate();
                peer.terminate();
            }
        }
    }

    /** A message that is dropped gets a reply too, without an actor. */
    private static boolean replies(ActorSelection actor) {
        CompletionStage<Object> reply = Patterns.ask(actor, new Identify(1), Duration.ofSeconds(2));
        return reply.handle((identity, _) -> identity instanceof ActorIdentity found
                        && found.getActorRef().isPresent())
                .toCompletableFuture()
                .join();
    }

    private static ActorSystem<Void> start(int announced, int bound) {
        return ActorSystem.create(
                Behaviors.empty(),
                "peer",
                ConfigFactory.parseString("""
                        pekko.loglevel = OFF
                        pekko.actor.provider = remote
                        pekko.remote.artery { canonical { hostname = "127.0.0.1", port = %d }, bind.port = %d }
                        """.formatted(announced, bound))
                        .withFallback(ConfigFactory.defaultReference()));
    }

    /** Artery's connections carry data in one direction. */
    private static final class Relay implements AutoCloseable {
        final ServerSocket front = new ServerSocket(0, 0, LOOPBACK);
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final List<Socket> sockets = new CopyOnWriteArrayList<>();
        private final List<Socket> stalled = new CopyOnWriteArrayList<>();

        Relay(int target) throws IOException {
            var _ = threads.submit(() -> {
                while (!front.isClosed()) {
                    Socket from = front.accept();
                    sockets.add(from);
                    var _ = threads.submit(() -> copy(from, target));
                }
                return null;
            });
        }

        private boolean copy(Socket from, int target) throws IOException, InterruptedException {
            try (from;
                    Socket to = new Socket(LOOPBACK, target)) {
                byte[] bytes = new byte[8192];
                for (int read = from.getInputStream().read(bytes);
                        read > 0;
                        read = from.getInputStream().read(bytes)) {
                    if (stalled.contains(from)) {
                        new CountDownLatch(1).await();
                    }
                    to.getOutputStream().write(bytes, 0, read);
                }
                return true;
            }
        }

        /** The open connections are never read again. */
        void stall() {
            stalled.addAll(sockets);
        }

        @Override
        public void close() throws IOException {
            front.close();
            threads.shutdownNow();
        }
    }
}
