package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.weir.node.state.Compilation;
import io.weir.node.state.Occasion;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevisionStagingTest {
    private static ActorSystem<Void> system;
    private static final String TEXT = "weir: 1 # no more\n";
    private static final ConfigMark MARK = new ConfigMark(5, Sha256.hex(TEXT), 4, "d", 0, "test");

    @TempDir
    private Path directory;

    private final FakeStager stager = new FakeStager();
    private final LiveConfigState liveState = new LiveConfigState(false);
    private RevisionStaging work;

    @BeforeAll
    static void start() {
        system = ActorSystem.create(Behaviors.empty(), "staging", ConfigFactory.defaultReference());
    }

    @AfterAll
    static void stop() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    @BeforeEach
    void open() throws IOException {
        work = new RevisionStaging(
                system, RevisionStore.open(directory), stager, liveState, (_, _) -> {}, Long.MAX_VALUE);
    }

    @Test
    void aStagedRevisionIsNotInUseUntilItIsActivated() {
        RevisionStaging.StagedRevision held = work.stage(MARK, TEXT, Occasion.CHANGE, new Compilation())
                .toCompletableFuture()
                .join();
        assertThat(liveState.live().revision()).isZero();
        work.activate(held, MARK);
        assertThat(liveState.live().revision()).isEqualTo(5);
        assertThat(stager.activated).hasValue(1);
        assertThat(stager.discarded).hasValue(0);
    }

    @Test
    void aConfigurationThatNeedsMoreThanTheHeapIsRefusedBeforeItIsStaged() throws IOException {
        RevisionStaging small =
                new RevisionStaging(system, RevisionStore.open(directory), stager, liveState, (_, _) -> {}, 1 << 20);
        assertThatThrownBy(() -> small.stage(MARK, TEXT, Occasion.CHANGE, new Compilation())
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("this node has 1 MiB")
                .hasMessageContaining("-Xmx");
        assertThat(stager.staged).hasValue(0);
    }
}
