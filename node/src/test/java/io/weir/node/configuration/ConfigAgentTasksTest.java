package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService;
import io.weir.node.configuration.ConfigAgent.ConfigChunkServer;
import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigAgentTasksTest {
    private static ActorTestKit kit;
    private static final String TEXT = "weir: 1 # no more\n";
    private static final ConfigMark MARK = new ConfigMark(5, Sha256.hex(TEXT), 4, "d", 0, "test");

    @TempDir
    private Path directory;

    private final FakeStager stager = new FakeStager();
    private final LiveConfigState liveState = new LiveConfigState(false);
    private ConfigAgentTasks work;

    @BeforeAll
    static void start() {
        kit = ActorTestKit.create();
    }

    @AfterAll
    static void stop() {
        kit.shutdownTestKit();
    }

    @BeforeEach
    void open() throws IOException {
        work = new ConfigAgentTasks(kit.system(), RevisionStore.open(directory), stager, liveState);
    }

    @Test
    void aRevisionThatIsCaughtUpWithIsOnDiskAndInUse() throws IOException {
        assertThat(failure(work.catchUp(MARK, source(), Optional.empty()))).isEmpty();
        assertThat(liveState.live().revision()).isEqualTo(5);
        assertThat(stager.activated).hasValue(1);
        assertThat(stager.discarded).hasValue(0);
        assertThat(RevisionStore.open(directory).live()).contains(new RevisionStore.Stored(MARK, TEXT));
    }

    @Test
    void aConfigurationThatNeedsMoreThanTheHeapIsRefusedBeforeItIsStaged() throws IOException {
        ConfigAgentTasks small =
                new ConfigAgentTasks(kit.system(), RevisionStore.open(directory), stager, liveState, 1 << 20);
        assertThat(failure(small.prepare(MARK, source(), Optional.empty())))
                .contains("this node has 1 MiB")
                .contains("-Xmx");
        assertThat(stager.staged).hasValue(0);
        assertThat(RevisionStore.open(directory).state().candidate()).isZero();
    }

    @Test
    void whatCannotBeWrittenWhenCatchingUpGivesBackWhatWasStaged() throws IOException {
        Files.createDirectories(directory.resolve("state.new"));
        assertThat(failure(work.catchUp(MARK, source(), Optional.empty()))).contains("cannot be stored");
        assertThat(stager.discarded).as("its ports are free again").hasValue(1);
        assertThat(stager.activated).hasValue(0);
        assertThat(liveState.live().revision()).isZero();
    }

    @Test
    void aCandidateThatCannotBeWrittenGivesBackWhatWasStaged() throws IOException {
        Files.createDirectories(directory.resolve("revision-5.new"));
        assertThat(failure(work.prepare(MARK, source(), Optional.empty()))).contains("cannot be stored");
        assertThat(stager.discarded).hasValue(1);
    }

    @Test
    void theFormerCandidateIsGivenBackBeforeTheNextIsStaged() {
        ConfigAgentTasks.StagedRevision former = work.prepare(MARK, source(), Optional.empty())
                .toCompletableFuture()
                .orTimeout(30, TimeUnit.SECONDS)
                .join();
        stager.refusal = "port 8080 is in use";
        assertThat(failure(work.catchUp(MARK, source(), Optional.of(former)))).contains("port 8080 is in use");
        assertThat(stager.discarded).hasValue(1);
    }

    @Test
    void onlyTheDifferenceIsTransferredIfBothNodesHaveTheSameRevision() {
        String padding = "# caf\u00e9\n".repeat(ConfigAgentTasks.CHUNK_BYTES / 8);
        String base = padding + TEXT + padding;

        assertThat(fetches(base, base, padding + TEXT + "# new\n" + padding)).isOne();
        assertThat(fetches(base, base, base + "# caf\u00e9\n")).isOne();
        assertThat(fetches(base, base, TEXT + padding)).isOne();
        assertThat(fetches(base, base, base.replaceFirst("\u00e9", "\u00e8"))).isOne();
        assertThat(fetches(base, base, base.replace('c', 'C')))
                .as("a large difference")
                .isEqualTo(4);
        assertThat(fetches(base, TEXT, base + "# new\n")).as("another revision").isEqualTo(4);
    }

    private int fetches(String liveHere, String liveThere, String next) {
        liveState.activated(new ConfigService.Live(4, Sha256.hex(liveHere), Configuration.of(liveHere)));
        ConfigChunkServer documents = new ConfigChunkServer(Sha256.hex(liveThere), liveThere);
        documents.offer(new AgentCommand.Offer(Sha256.hex(next), next.getBytes(StandardCharsets.UTF_8)));
        AtomicInteger fetches = new AtomicInteger();
        ActorRef<ConfigAgentMessage> source = kit.spawn(Behaviors.receiveMessage(message -> {
            fetches.incrementAndGet();
            documents.serve((ConfigAgentMessage.Fetch) message);
            return Behaviors.same();
        }));
        ConfigMark mark = new ConfigMark(5, Sha256.hex(next), 4, "d", 0, "test");
        var staged = work.prepare(mark, source, Optional.empty())
                .toCompletableFuture()
                .join();
        assertThat(staged.configuration().text()).isEqualTo(next);
        return fetches.get();
    }

    private static String failure(CompletionStage<?> stage) {
        try {
            stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
            return "";
        } catch (CompletionException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static ActorRef<ConfigAgentMessage> source() {
        ConfigChunkServer documents = new ConfigChunkServer(MARK.hash(), TEXT);
        return kit.spawn(Behaviors.receiveMessage(message -> {
            documents.serve((ConfigAgentMessage.Fetch) message);
            return Behaviors.same();
        }));
    }
}
