package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.weir.config.formation.ControlPlaneConfig;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.node.membership.GossipBursts;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Flag;
import org.apache.pekko.cluster.ddata.FlagKey;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("cluster")
class ControlPlaneConfigTest {
    private static final Key<Flag> KEY = FlagKey.create(ControlPlaneConfig.DURABLE_PREFIX + "test");

    @TempDir
    Path data;

    @Test
    void anActorSystemStartsOnItAndKeepsDurableDataOverARestart() throws Exception {
        Config config = config(Profile.LOCAL);
        ActorSystem<Void> first = start(config);
        Replicator.UpdateResponse<Flag> written = AskPattern.<Replicator.Command, Replicator.UpdateResponse<Flag>>ask(
                        DistributedData.get(first).replicator(),
                        replyTo -> new Replicator.Update<>(
                                KEY, Flag.create(), Replicator.writeLocal(), replyTo, Flag::switchOn),
                        Duration.ofSeconds(10),
                        first.scheduler())
                .toCompletableFuture()
                .get(Await.SECONDS, TimeUnit.SECONDS);
        assertThat(written).isInstanceOf(Replicator.UpdateSuccess.class);
        stop(first);

        ActorSystem<Void> second = start(config);
        Replicator.GetResponse<Flag> read = AskPattern.<Replicator.Command, Replicator.GetResponse<Flag>>ask(
                        DistributedData.get(second).replicator(),
                        replyTo -> new Replicator.Get<>(KEY, Replicator.readLocal(), replyTo),
                        Duration.ofSeconds(10),
                        second.scheduler())
                .toCompletableFuture()
                .get(Await.SECONDS, TimeUnit.SECONDS);
        assertThat(read).isInstanceOf(Replicator.GetSuccess.class);
        assertThat(((Replicator.GetSuccess<Flag>) read).get(KEY).enabled()).isTrue();
        stop(second);
    }

    @ParameterizedTest
    @EnumSource
    void everyProfileHasTheSplitBrainResolverAndTheTimesThatLimitsRelyOn(Profile profile) throws Exception {
        Config cluster = config(profile).getConfig("pekko.cluster");

        assertThat(cluster.getString("downing-provider-class"))
                .as("nodes of release 0.1.0 let nobody join who says something else")
                .isEqualTo("org.apache.pekko.cluster.sbr.SplitBrainResolverProvider");
        assertThat(cluster.getString("split-brain-resolver.active-strategy")).isEqualTo("keep-majority");
        Duration pause = cluster.getDuration("failure-detector.acceptable-heartbeat-pause");
        Duration stable = cluster.getDuration("split-brain-resolver.stable-after");
        Duration interval = cluster.getDuration("failure-detector.heartbeat-interval");
        assertThat(interval.plus(pause).plus(stable))
                .as("T3 (4 s) must end before a removal")
                .isGreaterThan(Duration.ofSeconds(4));
        Config compression = config(profile).getConfig("pekko.remote.artery.advanced.compression");
        assertThat(compression.getString("actor-refs.max"))
                .as("messages to a node that has started again get lost with it")
                .isEqualTo("off");
    }

    @Test
    void loadsTheExtensionThatSpeedsUpGossip() throws Exception {
        ActorSystem<Void> system = LoneMember.start(data.toString());
        try {
            assertThat(system.hasExtension(GossipBursts.Id.getInstance())).isTrue();
        } finally {
            stop(system);
        }
    }

    private Config config(Profile profile) throws Exception {
        List<String> sets = List.of(
                "weir.profile=" + profile.name().toLowerCase(Locale.ROOT),
                "weir.node.data-dir=" + data,
                "weir.cluster.address=127.0.0.1",
                "weir.cluster.tls.allow-plaintext=true",
                "weir.admin.allow-plaintext=true",
                "weir.cluster.seeds=127.0.0.1:7400",
                "weir.cluster.discovery.service=weir.default.svc");
        return ControlPlaneConfig.pekkoConfig(
                NodeSettingsReader.read(new SettingSources(Optional.empty(), sets, Map.of(), "test")));
    }

    private static ActorSystem<Void> start(Config config) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), ControlPlaneConfig.SYSTEM_NAME, config);
        Cluster cluster = Cluster.get(system);
        ActorRef<org.apache.pekko.cluster.typed.ClusterCommand> manager = cluster.manager();
        manager.tell(Join.create(cluster.selfMember().address()));
        return system;
    }

    private static void stop(ActorSystem<Void> system) throws Exception {
        system.terminate();
        CompletionStage<?> ended = system.getWhenTerminated();
        ended.toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
    }
}
