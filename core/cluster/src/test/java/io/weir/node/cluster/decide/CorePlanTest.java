package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.CorePlan.Standing;
import io.weir.node.cluster.decide.CorePlan.State;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is its name, whose digit is its zone and whose prefix is its region, and its traits. Without a standing and without {@code new}, it is a voter. */
class CorePlanTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    3 | a b c x:stable                                  | none
                    3 | a b x:stable                                    | x
                    3 | a b x:recent                                    | none
                    3 | a b c:new x:stable                              | none
                    3 | a b c:away x:stable                             | none
                    3 | a b c:gone x:stable                             | x for c
                    3 | a b c:gone                                      | none
                    3 | a b c:gone:succeeded x:new y:stable             | none
                    3 | a x:starting y:seed                             | y
                    3 | a b x:stable y:returning                        | y
                    3 | a1 b2 c3:gone x1:stable y3:stable z2:stable     | y3 for c3
                    3 | a1 x1:seed y2:starting                          | y2
                    3 | a b c d e:gone x:stable                         | none
                    3 | a b c d:gone e:gone x:stable                    | x for d
                    5 | a b c x:stable                                  | x
                    3 | a b c:stopping x:stable                         | none
                    3 | a b:stopping c:away x:recent                    | x for c
                    3 | a b:stopping c:away:succeeded x:new y:stable    | y for b
                    3 | a:stopping b:stopping c:stopping x:stable       | none
                    3 | a:stopping b:stopping c:away x:stable           | none
                    1 | a:stopping x:recent                             | x for a
                    1 | a:stopping:succeeded x:new y:stable             | none
                    1 | a:stopping:succeeded x y:stable                 | none
                    3 | eu-a us-a ap-a:gone eu-x:stable                 | none
                    3 | eu-a us-a ap-a:gone eu-x:stable ap-x:stable     | ap-x for ap-a
                    3 | eu-a us-a c:gone eu-x:stable ap-x:stable        | ap-x for c
                    3 | eu-a eu-b eu-c eu-x:seed us-x:starting          | us-x
                    3 | eu-a eu-b eu-c us-a us-x:stable                 | none
                    3 | eu-a us-a ap-a sa-x:stable                      | sa-x
                    3 | eu-a us-a ap-a:gone sa-x:stable                 | sa-x
                    3 | eu-a us-a ap-a sa-a:gone sa-x:stable            | sa-x for sa-a
                    3 | eu-a eu-b us-a us-x:stable                      | none
                    5 | eu-a eu-b eu-c us-a ap-a us-x:stable            | us-x
                    3 | eu-a us-a:stopping ap-a:away us-x:recent        | us-x for us-a
                    """)
    void appoints(int wanted, String nodes, String appointment) {
        assertThat(describe(plan(wanted, nodes).next())).isEqualTo(appointment);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    a:stopping b c x:stable               | false
                    a:stopping b c:away                   | false
                    a:stopping b c:away x:recent          | true
                    a:stopping b c:away x:new             | true
                    a:stopping b x y:stable               | false
                    a:stopping b:stopping c:away x:stable | false
                    a:stopping b:away c:away x:stable     | false
                    """)
    void aStopWaitsOnlyIfItWouldEndTheMajorityAndAnotherNodeCanTakeOver(String nodes, boolean waits) {
        assertThat(plan(3, nodes).handsOver()).isEqualTo(waits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    a b c x:stable      | false
                    a b c:away          | false
                    a                   | false
                    a b c:away x:stable | true
                    a b x:recent        | true
                    """)
    void needsATimerOnlyWhileASeatMayBecomeFreeForACandidate(String nodes, boolean mayChange) {
        assertThat(plan(3, nodes).mayChange()).isEqualTo(mayChange);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    a b c d                          | none
                    eu-a eu-b eu-c eu-d              | none
                    eu-a eu-b us-a                   | none
                    eu-a us-a ap-a sa-a              | none
                    eu-a eu-b us-a ap-a              | eu-b
                    eu-a eu-fixed us-a ap-a          | eu-a
                    eu-a eu-b eu-c us-a us-b         | eu-c
                    eu-a eu-b us-a ap-a:away         | none
                    eu-a eu-b eu-c us-a ap-a:new     | none
                    """)
    void theRegionWithTheMostVotersGivesUpASurplusSeat(String nodes, String resigns) {
        assertThat(plan(3, nodes).surplus(name -> !name.endsWith("fixed")).orElse("none"))
                .isEqualTo(resigns);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    a x:stable                     | none    | false | false
                    a:new x:starting               | none    | false | false
                    a x:seed y:returning           | none    | true  | false
                    a x:stable y:starting          | none    | true  | false
                    a x:stable y:recent            | none    | true  | false
                    a x:stable y:stable            | x       | true  | false
                    a1 x1:new y1:stable z2:seed    | y1      | true  | false
                    a fixed:new x:stable           | x       | true  | false
                    a b x:starting                 | x       | true  | false
                    a b c:gone x:stable            | x for c | true  | false
                    eu-a us-x:stable               | none    | false | false
                    a:stopping x:stable            | none    | false | false
                    a:stopping x:stable y:recent   | none    | true  | false
                    a:stopping x:stable y:stable   | x for a | true  | true
                    a:stopping fixed:new           | none    | false | true
                    """)
    void inPairsASingleVoterWaitsForTwoStableNodes(String nodes, String appointment, boolean timer, boolean handsOver) {
        CorePlan plan = plan(3, true, nodes);

        assertThat(describe(plan.next())).isEqualTo(appointment);
        assertThat(plan.mayChange()).as("timer").isEqualTo(timer);
        assertThat(plan.handsOver()).as("hands over").isEqualTo(handsOver);
    }

    @Test
    void inPairsASingleVoterGetsNoOtherOrAtLeastTwo() {
        Seeds.ofCommit(500).forEach(seed -> {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            String nodes = "eu-a:" + any(random, List.of("running", "stopping")) + candidates(random);
            long stable = Stream.of(nodes.split(" "))
                    .filter(node -> node.endsWith(":stable"))
                    .count();

            int appointed = 0;
            for (Optional<CorePlan.Appointment> next = plan(3, true, nodes).next();
                    next.isPresent();
                    next = plan(3, true, nodes).next()) {
                String name = next.get().node().name();
                assertThat(nodes).contains(name + ":stable");
                nodes = nodes.replace(name + ":stable", name + ":new");
                if (!next.get().succeeds().isEmpty()) {
                    nodes = nodes.replace("eu-a:", "eu-a:succeeded:");
                }
                appointed++;
            }
            assertThat(Math.min(appointed, 2)).as(nodes).isEqualTo(stable < 2 ? 0 : 2);
        });
    }

    @Test
    void pairsMakeNoDifferenceWithSeveralVoters() {
        List<String> states = List.of("running", "stopping", "away", "gone");
        Seeds.ofCommit(500).forEach(seed -> {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            String nodes = IntStream.range(0, 2 + random.nextInt(3))
                            .mapToObj(number -> "eu-v" + number + ":" + any(random, states))
                            .collect(Collectors.joining(" "))
                    + candidates(random);
            CorePlan with = plan(3, true, nodes);
            CorePlan without = plan(3, nodes);

            assertThat(with.next()).as(nodes).isEqualTo(without.next());
            assertThat(with.mayChange()).as(nodes).isEqualTo(without.mayChange());
            assertThat(with.handsOver()).as(nodes).isEqualTo(without.handsOver());
        });
    }

    private static String candidates(Random random) {
        List<String> standings = List.of("stable", "stable", "recent", "starting", "seed", "returning");
        return IntStream.range(0, random.nextInt(6))
                .mapToObj(
                        number -> " " + any(random, List.of("eu", "us")) + "-x" + number + ":" + any(random, standings))
                .collect(Collectors.joining());
    }

    private static String any(Random random, List<String> words) {
        return words.get(random.nextInt(words.size()));
    }

    private static String describe(Optional<CorePlan.Appointment> appointment) {
        return appointment
                .map(next -> next.node().name() + (next.succeeds().isEmpty() ? "" : " for " + next.succeeds()))
                .orElse("none");
    }

    private static CorePlan plan(int wanted, String nodes) {
        return plan(wanted, false, nodes);
    }

    private static CorePlan plan(int wanted, boolean inPairs, String nodes) {
        List<CorePlan.Voter> voters = new ArrayList<>();
        List<CorePlan.Newcomer> newcomers = new ArrayList<>();
        List<CorePlan.Candidate> candidates = new ArrayList<>();
        Set<String> succeeded = new HashSet<>();
        for (String node : nodes.split(" ", -1)) {
            List<String> words = List.of(node.split(":", -1));
            String name = words.getFirst();
            String zone = name.substring(1);
            Optional<Standing> standing = trait(Standing.values(), words);
            if (standing.isPresent()) {
                candidates.add(new CorePlan.Candidate(name, zone, standing.get()));
            } else if (words.contains("new")) {
                newcomers.add(new CorePlan.Newcomer(name, zone));
            } else {
                voters.add(new CorePlan.Voter(
                        name, zone, trait(State.values(), words).orElse(State.RUNNING)));
            }
            if (words.contains("succeeded")) {
                succeeded.add(name);
            }
        }
        return new CorePlan(
                wanted,
                inPairs,
                voters,
                newcomers,
                succeeded,
                candidates,
                name -> name.contains("-") ? name.split("-")[0] : "");
    }

    private static <E extends Enum<E>> Optional<E> trait(E[] all, List<String> words) {
        return Stream.of(all)
                .filter(one -> words.contains(one.name().toLowerCase(Locale.ROOT)))
                .findFirst();
    }
}
