package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class DeadNodeTest {
    @TempDir
    Path data;

    @Test
    void aKilledNodeIsRemovedButNotBeforeStandingSharesHaveEnded() throws Exception {
        ActorSystem<Void> first = LoneMember.start(data.resolve("first").toString());
        ActorSystem<Void> second = LoneMember.start(data.resolve("second").toString());
        Cluster cluster = Cluster.get(first);
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        Cluster.get(second).manager().tell(Join.create(cluster.selfMember().address()));
        Process third = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LoneMember.class.getName(),
                        data.resolve("third").toString(),
                        cluster.selfMember().address().toString()))
                .redirectErrorStream(true)
                .redirectOutput(data.resolve("third.log").toFile())
                .start();
        try {
            Await.until(() -> "three members", () -> up(cluster) == 3);
            // Detection is fastest once a heartbeat has arrived.
            var detector = org.apache.pekko.cluster.Cluster.get(first).failureDetector();
            Await.until(
                    () -> "heartbeats",
                    () -> cluster.state().members().count(member -> detector.isMonitoring(member.address())) == 2);
            third.destroyForcibly();
            long killed = System.nanoTime();
            Await.until(() -> "the removal", () -> members(cluster) == 2);
            long millis = (System.nanoTime() - killed) / 1_000_000;

            assertThat(millis).as("T3, the end of standing shares, is 4 s").isGreaterThanOrEqualTo(4_000L);
        } finally {
            third.destroyForcibly();
            first.terminate();
            second.terminate();
            first.getWhenTerminated().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
            second.getWhenTerminated().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
        }
    }

    private static long up(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(member -> member.status().equals(MemberStatus.up()))
                .count();
    }

    private static long members(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .count();
    }
}
