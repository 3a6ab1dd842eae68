package io.weir.node.control.membership;

import io.weir.config.model.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Decides which node forms a new cluster. Pure. */
final class Forming {
    private Forming() {}

    /** The observed state of another seed. */
    enum Seed {
        /** It does not reply. */
        SILENT,
        /** Its machine refuses the connection. */
        ENDED,
        /** It looks for a cluster as well. */
        WAITING,
        /** It is a cluster member. */
        MEMBER,
        /** It runs release 0.1.0, which leaves forming to the first seed and does not vote. */
        OLDER
    }

    /** The next step of a seed that has not found a cluster. */
    enum Step {
        WAIT,
        /** It forms the cluster if a majority votes for it. */
        ASK_FOR_VOTES,
        FORM
    }

    /**
     * For configured seeds. Given a majority, the first waiting seed in the list forms the cluster. If all are waiting,
     * no cluster can exist and there is no delay. The first seed needs no majority if every other is waiting or
     * stopped, since any that starts later will find it.
     *
     * @param seeds the same list on every node
     * @param heard the states of the others; absent means silent
     * @param waited time since this node began searching
     */
    static Step step(
            HostPort self, List<HostPort> seeds, Map<HostPort, Seed> heard, Duration waited, Duration formAfter) {
        boolean patient = waited.compareTo(formAfter) >= 0;
        if (!seeds.contains(self) || heard.containsValue(Seed.MEMBER)) {
            return Step.WAIT;
        }
        if (heard.containsValue(Seed.OLDER)) {
            return seeds.get(0).equals(self) && patient ? Step.FORM : Step.WAIT;
        }
        if (patient
                && seeds.get(0).equals(self)
                && heard.containsValue(Seed.ENDED)
                && isNobodySilent(self, seeds, heard)) {
            return Step.FORM;
        }
        List<HostPort> waiting = seeds.stream()
                .distinct()
                .filter(seed -> seed.equals(self) || heard.get(seed) == Seed.WAITING)
                .toList();
        long all = seeds.stream().distinct().count();
        boolean enough = waiting.size() == all || patient && isMajority(waiting.size(), all);
        return enough && waiting.get(0).equals(self) ? Step.ASK_FOR_VOTES : Step.WAIT;
    }

    private static boolean isNobodySilent(HostPort self, List<HostPort> seeds, Map<HostPort, Seed> heard) {
        return seeds.stream()
                .allMatch(seed -> seed.equals(self) || heard.getOrDefault(seed, Seed.SILENT) != Seed.SILENT);
    }

    static boolean isMajority(long some, long all) {
        return some * 2 > all;
    }

    /**
     * For DNS discovery. Each node contacts all others. Only the lowest address may form a cluster, and only after a
     * period without replies, so that a restarted node finds the existing one.
     *
     * @param found distinct addresses of all nodes, lowest first
     * @param waited time since this node began searching
     * @return Pekko seed nodes (this node may form a cluster if it is first); empty to retry
     */
    static List<HostPort> seeds(HostPort self, List<HostPort> found, Duration waited, Duration formAfter) {
        List<HostPort> others = new ArrayList<>(found);
        // A node not yet listed in DNS must not form a cluster that the others cannot find.
        boolean listed = others.remove(self);
        boolean lowest = listed && found.get(0).equals(self);
        if (lowest && waited.compareTo(formAfter) >= 0) {
            others.add(0, self);
        }
        return others;
    }
}
