package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.CorePlan.Standing;
import io.weir.node.cluster.decide.CorePlan.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is its name, whose digit is its zone and whose prefix is its region, and its traits. Without a standing and without {@code new}, it is a voter. */
class CorePlanTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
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
        assertThat(plan(wanted, nodes)
                        .next()
                        .map(next -> next.node().name() + (next.succeeds().isEmpty() ? "" : " for " + next.succeeds()))
                        .orElse("none"))
                .isEqualTo(appointment);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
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
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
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
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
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

    private static CorePlan plan(int wanted, String nodes) {
        List<CorePlan.Voter> voters = new ArrayList<>();
        List<CorePlan.Newcomer> newcomers = new ArrayList<>();
        List<CorePlan.Candidate> candidates = new ArrayList<>();
        Set<String> succeeded = new HashSet<>();
        for (String node : nodes.split(" ", -1)) {
            List<String> words = List.of(node.split(":", -1));
            String name = words.get(0);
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
                wanted, voters, newcomers, succeeded, candidates, name -> name.contains("-") ? name.split("-")[0] : "");
    }

    private static <E extends Enum<E>> Optional<E> trait(E[] all, List<String> words) {
        return Stream.of(all)
                .filter(one -> words.contains(one.name().toLowerCase(Locale.ROOT)))
                .findFirst();
    }
}
