package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.HostPort;
import io.weir.node.membership.SeedBootstrap.ClusterFormation;
import io.weir.node.membership.SeedBootstrap.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFormationTest {
    @ParameterizedTest(name = "{4}")
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1 10.0.0.2 10.0.0.3 | 10.0.0.2 | 0  | 10.0.0.1 10.0.0.3          | a node asks all others
            10.0.0.1 10.0.0.2 10.0.0.3 | 10.0.0.2 | 99 | 10.0.0.1 10.0.0.3          | however long it waits
            10.0.0.1 10.0.0.2          | 10.0.0.1 | 9  | 10.0.0.2                   | the lowest asks first as well
            10.0.0.1 10.0.0.2          | 10.0.0.1 | 10 | 10.0.0.1 10.0.0.2          | and forms when nobody answered
            10.0.0.1                   | 10.0.0.1 | 9  | ''                         | one alone waits, too
            10.0.0.1                   | 10.0.0.1 | 10 | 10.0.0.1                   | and is a cluster of one then
            10.0.0.2 10.0.0.3          | 10.0.0.1 | 99 | 10.0.0.2 10.0.0.3          | a node that is not listed never forms
            ''                         | 10.0.0.1 | 99 | ''                         | nothing found yet
            """)
    void theLowestAddressFormsTheCluster(String found, String self, int waitedSeconds, String seeds, String why) {
        assertThat(ClusterFormation.seeds(
                        new HostPort(self, 7400),
                        members(found),
                        Duration.ofSeconds(waitedSeconds),
                        Duration.ofSeconds(10)))
                .as(why)
                .isEqualTo(members(seeds));
    }

    /** Seeds 1, 2, 3 ...: {@code s} silent, {@code l} slow, {@code w} waits, {@code m} is a member, {@code e} has ended, {@code o} of the old release, {@code x} this node. */
    @ParameterizedTest(name = "{3}")
    @CsvSource(delimiter = '|', textBlock = """
            x   | 4  | WAIT          | the only seed waits for a cluster that may look for it
            x   | 5  | FORM          | but not for long
            xww | 0  | ASK_FOR_VOTES | all are there: the first forms the cluster at once
            wxw | 0  | WAIT          | the others join it
            xws | 9  | WAIT          | the third may be slow, or in a cluster
            xws | 10 | ASK_FOR_VOTES | a majority is enough then
            sxw | 10 | ASK_FOR_VOTES | also without the first seed
            swx | 10 | WAIT          | of those that are there the first in the list does it
            xss | 99 | WAIT          | a minority never forms a cluster
            ssx | 99 | WAIT          | nor does the last one that is left
            xs  | 99 | WAIT          | half is no majority
            xee | 10 | FORM          | the first seed may be alone when the others have ended
            xee | 9  | WAIT          | they may be about to start
            xwe | 10 | FORM          | also with others that wait
            xes | 99 | WAIT          | one that is silent may be in a cluster
            exe | 99 | WAIT          | another seed waits: the first may start and do the same
            sxm | 99 | WAIT          | there is a cluster
            xlw | 99 | WAIT          | a seed that has only stopped replying may have formed a cluster
            lxw | 99 | WAIT          | also if the others are a majority
            xmw | 99 | WAIT          | there is a cluster, wherever it was formed
            xow | 10 | FORM          | a seed that does not vote waits for the first
            xow | 9  | WAIT          | but not for less than they always did
            oxw | 99 | WAIT          | a first seed that does not vote forms the cluster by itself
            """)
    void aMajorityOfTheSeedsFormsTheCluster(String seeds, int waitedSeconds, ClusterFormation.Step step, String why) {
        List<HostPort> all = new ArrayList<>();
        Map<HostPort, ClusterFormation.Seed> heard = new HashMap<>();
        HostPort self = new HostPort("none", 1);
        for (int i = 0; i < seeds.length(); i++) {
            HostPort seed = new HostPort("10.0.0." + (i + 1), 7400);
            all.add(seed);
            switch (seeds.charAt(i)) {
                case 'x' -> self = seed;
                case 'w' -> heard.put(seed, ClusterFormation.Seed.WAITING);
                case 'm' -> heard.put(seed, ClusterFormation.Seed.MEMBER);
                case 'l' -> heard.put(seed, ClusterFormation.Seed.SLOW);
                case 'e' -> heard.put(seed, ClusterFormation.Seed.ENDED);
                case 'o' -> heard.put(seed, ClusterFormation.Seed.SOLITARY);
                default -> {}
            }
        }
        assertThat(ClusterFormation.step(self, all, heard, Duration.ofSeconds(waitedSeconds), Duration.ofSeconds(10)))
                .as(why)
                .isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource({"MEMBER, 6, MEMBER", "MEMBER, 7, SLOW", "WAITING, 60, SLOW", "WAITING, 61, SILENT", "ENDED, 7, SILENT"})
    void aSeedThatHasRepliedIsSlowBeforeItIsSilent(
            ClusterFormation.Seed heard, int seconds, ClusterFormation.Seed now) {
        assertThat(new SeedBootstrap.Heard(heard, 0)
                        .at(Duration.ofSeconds(seconds).toNanos()))
                .isEqualTo(now);
    }

    /** Whichever seeds reach each other, and in whatever order they ask. */
    @Test
    void neverTwoOfThemHaveTheVotesOfAMajority() {
        Random random = new Random(7);
        int formed = 0;
        for (int round = 0; round < 20_000; round++) {
            int count = 2 + random.nextInt(4);
            List<HostPort> seeds = IntStream.rangeClosed(1, count)
                    .mapToObj(i -> new HostPort("10.0.0." + i, 7400))
                    .toList();
            boolean[][] cut = new boolean[count][count];
            Vote[] votes = new Vote[count];
            Arrays.fill(votes, Vote.NONE);
            for (int i = 0; i < count; i++) {
                for (int j = 0; j < i; j++) {
                    cut[i][j] = cut[j][i] = random.nextInt(3) == 0;
                }
            }
            List<Integer> order =
                    new ArrayList<>(IntStream.range(0, count).boxed().toList());
            Collections.shuffle(order, random);
            int winners = 0;
            for (int i : order) {
                Map<HostPort, ClusterFormation.Seed> heard = new HashMap<>();
                IntStream.range(0, count)
                        .filter(j -> j != i && !cut[i][j])
                        .forEach(j -> heard.put(seeds.get(j), ClusterFormation.Seed.WAITING));
                String self = seeds.get(i).toString();
                if (ClusterFormation.step(seeds.get(i), seeds, heard, Duration.ofSeconds(10), Duration.ofSeconds(10))
                        == ClusterFormation.Step.ASK_FOR_VOTES) {
                    int given = 0;
                    for (int j = 0; j < count; j++) {
                        if (!cut[i][j]) {
                            votes[j] = votes[j].ask(self, round);
                            given += votes[j].candidate().equals(self) ? 1 : 0;
                        }
                    }
                    winners += ClusterFormation.isMajority(given, count) ? 1 : 0;
                }
            }
            assertThat(winners).isLessThanOrEqualTo(1);
            formed += winners;
        }
        assertThat(formed).isGreaterThan(10_000);
    }

    @Test
    void aVoteHoldsUntilItsCandidateCannotUseItAnyMore() {
        Vote vote = Vote.NONE.ask("a", 5);
        assertThat(vote.ask("b", 5 + Vote.HOLDS_NANOS).candidate()).isEqualTo("a");
        assertThat(vote.ask("b", 6 + Vote.HOLDS_NANOS).candidate()).isEqualTo("b");
    }

    private static List<HostPort> members(String hosts) {
        return hosts.isEmpty()
                ? List.of()
                : Arrays.stream(hosts.split(" "))
                        .map(host -> new HostPort(host, 7400))
                        .toList();
    }
}
