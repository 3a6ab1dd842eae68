package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.ControlPlaneConfig;
import io.weir.node.testkit.ReturningNode;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.cluster.TrafficMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Flag;
import org.apache.pekko.cluster.ddata.FlagKey;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The handles that features keep, while the member system is replaced under them. */
@Tag("cluster")
class MemberSystemTest {
    @TempDir
    private Path directory;

    @Test
    void aRemovedNodeIsIsolatedUnderItsFormerIdUntilTheNextMemberIsUp() throws Exception {
        try (ReturningNode node = new ReturningNode(directory)) {
            ActorSystem<Void> system = node.system();
            AtomicInteger newIds = new AtomicInteger();
            Members.onNewSelf(system, newIds::incrementAndGet);
            node.join();
            String first = Members.id(Members.of(system).self());

            node.joinAgain(() -> {
                Members removed = Members.of(system);
                assertThat(List.of(removed.isRemoved(), removed.isIsolated())).containsOnly(true);
                assertThat(Members.ids(removed.serving())).containsExactly(first);
                assertThat(ClusterLog.get(system).caughtUp()).isFalse();
                assertThat(newIds).hasValue(0);
            });

            assertThat(Members.id(Members.of(system).self())).isNotEqualTo(first);
            Await.until(() -> "the listener has run", () -> newIds.get() == 1);
        }
    }

    @Test
    void wiresCallsValuesAndSubscriptionsFollowTheNextMemberSystem() throws Exception {
        try (ReturningNode node = new ReturningNode(directory)) {
            ActorSystem<Void> system = node.system();
            List<String> received = new CopyOnWriteArrayList<>();
            Wire<String> wire = Wire.open(system, "parent/child", received::add);
            ClusterCalls calls = ClusterCalls.start(system);
            Wire.host(system, "echo", Behaviors.receiveMessage((ActorRef<String> replyTo) -> {
                replyTo.tell("echo");
                return Behaviors.same();
            }));
            ReplicatedValue<Flag> flag = new ReplicatedValue<>(system, FlagKey.create("flag"), Flag.create());
            flag.subscribe(_ -> received.add("flag"));
            SharedEntries entries = SharedEntries.start(system, "things", texts -> received.addAll(texts.values()));
            node.join();

            node.joinAgain(() -> {
                wire.on(Members.of(system).self().address()).tell("dropped");
                assertThat(flag.local().toCompletableFuture()).isCompletedExceptionally();
                assertThat(entries.store(Map.of("a", "rejected")).toCompletableFuture())
                        .isCompletedWithValue(false);
                entries.publish("b", "dropped");
            });
            entries.publish("c", "written");
            wire.on(Members.of(system).self().address()).tell("delivered");
            flag.updateCores(Flag::switchOn);
            CompletableFuture<String> echo = calls.<ActorRef<String>, String>ask(
                            calls.self(), "echo", replyTo -> replyTo, Duration.ofSeconds(1))
                    .toCompletableFuture();

            assertThat(echo).succeedsWithin(Duration.ofSeconds(Await.SECONDS)).isEqualTo("echo");
            Await.until(() -> "three, and not only " + received, () -> received.size() >= 3);
            assertThat(received).containsExactlyInAnyOrder("delivered", "flag", "written");
        }
    }

    /** Otherwise the reply to such a message would be lost without a word. */
    @Test
    void aMessageWithAReferenceOfTheProcessSystemCannotBeSent() throws Exception {
        try (ReturningNode node = new ReturningNode(directory)) {
            var serialization = SerializationExtension.get(MemberSystem.of(node.system()));
            ActorRef<TrafficMessage.Told> local =
                    node.system().systemActorOf(Behaviors.ignore(), "local", Props.empty());
            Wire<TrafficMessage.Told> wire = Wire.open(node.system(), "replies", _ -> {});

            assertThat(serialization
                            .serialize(new TrafficMessage.Ask(wire.ref()))
                            .get())
                    .isNotEmpty();
            assertThatThrownBy(() -> serialization
                            .serialize(new TrafficMessage.Ask(local))
                            .get())
                    .hasMessageContaining(ControlPlaneConfig.PROCESS_SYSTEM_NAME);
        }
    }
}
