package io.weir.node.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LibraryErrors.class)
class SummariesTest {
    private final World world = new World(Seeds.orReplayed(1), 2048);

    @Test
    void nodesOfTwoClustersLearnWhatTheOtherHasEvenWithoutAMajority() {
        world.found(3, 0, List.of());
        Machine own = world.leader();
        CompletableFuture<?> written =
                own.run().client.write(Command.of("summarized", Map.of("key", "real")), Duration.ofSeconds(5));
        world.require(world.runUntil(5_000, written::isDone), "no write");
        world.machines.forEach(Machine::crash);
        Machine stranger = world.add("stranger", true, "other");
        stranger.found();
        world.run(1_000);

        own.start();
        world.run(2_000);

        assertThat(own.status().hasLeader()).isFalse();
        for (Machine node : List.of(own, stranger)) {
            assertThat(node.status().compareWithOtherLogs())
                    .contains(own.name + " has texts {key=real} and ", "stranger has texts {} and ");
        }
    }

    @Test
    void greetingsWithinAClusterHaveNoSummary() {
        List<Frame> greetings = new ArrayList<>();
        world.found(3, 0, List.of());
        world.drops = (_, frame) -> frame instanceof Frame.Hello && !greetings.add(frame);
        world.leader().crash();
        world.run(10_000);

        assertThat(greetings)
                .isNotEmpty()
                .allSatisfy(hello ->
                        assertThat(new String(Frame.encode(hello), ISO_8859_1)).doesNotContain("summary"));
        assertThat(world.leader().status().summaries()).isEmpty();
    }
}
