package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is its id and its traits, such as {@code b:learner:away}. The first letter of the id is its name; this node is {@code a}. */
class VoterPlanTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a b c                            | none
            a b c:away                       | none
            a b:new c:new                    | ADMIT b
            a b:new:away                     | none
            a b:new:foreign                  | none
            a b:new:stopping                 | none
            a b:removed                      | none
            a b:learner:behind c:new         | none
            a b:learner c:new                | PROMOTE b
            a b:learner:away                 | REMOVE b
            a b c:away d:new                 | ADMIT d
            a b c:away c2:new                | REMOVE c
            a b c:away c2:learner:behind     | none
            a b c:away c2:learner            | REMOVE c
            a b c:away c2                    | REMOVE c
            a b c c2:away                    | none
            a b c:gone d:new                 | ADMIT d
            a b c:gone d:learner:behind      | none
            a b c:gone d:learner             | RETIRE c
            a b:new:undecided                | none
            a b c:away d:new:for-c           | ADMIT d
            a b c:away d:learner:for-c       | REMOVE c
            a b c d:learner:for-c            | PROMOTE d
            a b c d:new:for-c                | ADMIT d
            a b c:away d:for-c               | REMOVE c
            a b d:for-c c:away               | none
            a b c:leaving                    | none
            a b:stopping                     | none
            a b:leaving                      | REMOVE b
            a b:leaving c:away               | REMOVE c
            a b:stopping c:leaving           | REMOVE c
            a:leaving b:behind c             | HAND_OVER c
            a:leaving b:stopping c:stopping  | none
            a b c:gone:eu d:learner:eu       | RETIRE c
            a b c:gone:eu d:learner:us       | PROMOTE d
            a b:leaving:us c:away:eu d:us    | REMOVE b
            a b c:eu d:learner:for-c:eu      | none
            a b c:eu d:learner:for-c:eu e:new | ADMIT e
            a b c:eu d:learner:for-c:eu e:learner | PROMOTE e
            a b c:eu d:learner:for-c:eu:away | REMOVE d
            a b c:eu:away d:learner:for-c:eu | REMOVE c
            a b c:eu:stopping d:learner:for-c:eu | PROMOTE d
            a b c:eu d:learner:eu            | PROMOTE d
            a b c:eu d:learner:eu:undecided  | REMOVE d
            a b c d:learner:undecided        | PROMOTE d
            a b c d:leaving:resigns          | REMOVE d
            """)
    void choosesTheNextStep(String nodes, String step) {
        assertThat(plan(nodes)
                        .next()
                        .map(next -> next.action() + " " + next.node().id())
                        .orElse("none"))
                .isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a:leaving                        | true  | true
            a:leaving b c                    | false | true
            a:leaving b c                    | true  | false
            a:leaving b                      | false | false
            a:leaving b c:away               | false | false
            a:leaving:removed b              | false | true
            a:leaving:resigns b c d          | false | false
            a:leaving b:stopping c:stopping  | true  | true
            a:leaving b c:away d:away        | false | true
            """)
    void stopsWhenTheOthersNeedNothingMore(String nodes, boolean leads, boolean mayStop) {
        assertThat(plan(nodes).mayStop(leads)).isEqualTo(mayStop);
    }

    private static VoterPlan plan(String nodes) {
        List<VoterId> members = new ArrayList<>();
        List<VoterId> voters = new ArrayList<>();
        List<VoterPlan.Heard> heard = new ArrayList<>();
        Map<String, String> regions = new HashMap<>();
        for (String node : nodes.split(" ", -1)) {
            String[] words = node.split(":", -1);
            Set<String> is = Set.of(words);
            VoterId id = new VoterId(words[0], words[0].substring(0, 1));
            Stream.of("eu", "us", "ap").filter(is::contains).forEach(region -> regions.put(id.name(), region));
            if (!is.contains("new") && !is.contains("removed")) {
                members.add(id);
                if (!is.contains("learner")) {
                    voters.add(id);
                }
            }
            Peer.Phase phase = Stream.of(Peer.Phase.values())
                    .filter(one -> is.contains(one.name().toLowerCase(Locale.ROOT)))
                    .findFirst()
                    .orElse(Peer.Phase.RUNNING);
            long stored = is.contains("new") ? 0 : is.contains("behind") ? 9 : 10;
            Peer.Presence presence = new Peer.Presence(
                    0,
                    true,
                    true,
                    true,
                    is.contains("resigns")
                            ? Peer.Candidacy.RESIGNS
                            : new Peer.Candidacy(!is.contains("undecided"), is.contains("for-c") ? "c" : ""));
            Peer peer =
                    new Peer(node, id.id(), id.name(), History.NONE, presence, phase, Peer.Role.FOLLOWER, stored, 0);
            heard.add(new VoterPlan.Heard(peer, !is.contains("away"), !is.contains("foreign")));
        }
        return new VoterPlan("a", new Group(10, members, voters), heard, name -> regions.getOrDefault(name, ""));
    }
}
