package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.junit.jupiter.api.Test;

class EditTest {
    private static final SelfUniqueAddress CORE = node(1);
    private static final SelfUniqueAddress EDGE = node(2);

    private final LWWMap<String, String> before =
            LWWMap.<String, String>create().put(CORE, "a", "1").put(CORE, "b", "1");

    @Test
    void mapKeepsConcurrentEntriesAndHasNoTraceOfTheEdgeNode() {
        Edit edit = Edit.between(before, before.remove(EDGE, "a").put(EDGE, "c", "1"), EDGE);
        LWWMap<String, String> after = apply(edit, before.put(CORE, "d", "1"));

        assertThat(after.getEntries()).containsOnlyKeys("b", "c", "d");
        assertThat(after.needPruningFrom(EDGE.uniqueAddress())).isFalse();
    }

    @Test
    void lateEditDoesNotUndoANewerOne() {
        Edit first = Edit.between(before, before.put(EDGE, "a", "2").remove(EDGE, "b"), EDGE);
        LWWMap<String, String> newer =
                before.put(EDGE, "a", "2").put(EDGE, "a", "3").put(CORE, "b", "2");

        assertThat(apply(first, newer).getEntries()).isEqualTo(Map.of("a", "3", "b", "2"));
    }

    @Test
    void laterValueOfARegisterWins() {
        LWWRegister<String> first = LWWRegister.create(CORE, "1");
        LWWRegister<String> second = first.withValue(EDGE, "2");
        Edit edit = Edit.between(first, second, EDGE);

        assertThat(apply(edit, first).getValue()).isEqualTo("2");
        assertThat(apply(edit, second.withValue(CORE, "3")).getValue()).isEqualTo("3");
    }

    @SuppressWarnings("unchecked")
    private static <D extends ReplicatedData> D apply(Edit edit, D current) {
        return (D) edit.applyTo(current, CORE);
    }

    private static SelfUniqueAddress node(int number) {
        return new SelfUniqueAddress(
                new UniqueAddress(new Address("pekko", "weir", "127.0.0.1", number), (long) number));
    }
}
