package io.weir.node.control.config;

import io.weir.node.state.ConfigDesk.Revision;
import io.weir.node.state.ConfigDesk.RevisionState;
import io.weir.protocol.cluster.ConfigMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Determines which of a node's revisions are ancestors of the live one. Pure. */
final class History {
    private History() {}

    /**
     * Returns the revisions newest first.
     *
     * @param kept the stored revisions by id
     */
    static List<Revision> of(Map<String, ConfigMark> kept, ConfigMark live) {
        Set<ConfigMark> led = new HashSet<>();
        Set<Long> numbers = new HashSet<>();
        ConfigMark next = live;
        while (next != null && led.add(next)) {
            numbers.add(next.number());
            ConfigMark after = next;
            next = kept.values().stream().filter(after::follows).findFirst().orElse(null);
        }
        List<Revision> all = new ArrayList<>();
        kept.forEach((id, mark) -> {
            boolean apart = !led.contains(mark) && (mark.number() > live.number() || numbers.contains(mark.number()));
            RevisionState state =
                    mark.same(live) ? RevisionState.LIVE : apart ? RevisionState.APART : RevisionState.EARLIER;
            all.add(new Revision(id, mark.number(), state, mark.atMillis(), mark.author()));
        });
        all.sort(Comparator.comparingLong(Revision::number).reversed().thenComparing(Revision::id));
        return all;
    }
}
