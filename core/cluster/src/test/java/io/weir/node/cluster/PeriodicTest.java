package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.OnDemandTask;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class PeriodicTest {
    @Test
    void aBusyActorGetsOneTickForManyWakeUps(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ActorSystem<Void> system = cluster.system(0);
            AtomicInteger ticks = new AtomicInteger();
            Runnable tick = ticks::incrementAndGet;
            CompletableFuture<OnDemandTask> timer = new CompletableFuture<>();
            ActorRef<Runnable> actor = system.systemActorOf(
                    Behaviors.<Runnable>setup(context -> {
                        timer.complete(Periodic.onDemand(context, "test", Duration.ofMillis(1), tick));
                        return Behaviors.receiveMessage(task -> {
                            task.run();
                            return Behaviors.same();
                        });
                    }),
                    "busy",
                    Props.empty());
            CompletableFuture<Void> free = new CompletableFuture<>();
            actor.tell(free::join);

            for (int i = 0; i < 5; i++) {
                timer.join().wake();
                Await.until(
                        () -> "the timer has fired",
                        () -> !NodeScope.of(system).timers().all().containsKey("test"));
            }
            CompletableFuture<Integer> counted = new CompletableFuture<>();
            actor.tell(() -> counted.complete(ticks.get()));
            free.complete(null);
            assertThat(counted.join()).isEqualTo(1);

            timer.join().wake();
            Await.until(() -> "the next tick", () -> ticks.get() == 2);
        }
    }
}
