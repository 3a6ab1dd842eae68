package io.weir.node.limits.decide.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.limits.decide.GroupLog;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Owners of a group follow each other on three replicas, and may crash in any write. */
final class GroupLogSimulationTest {
    private static final int SCHEDULES = 200;

    @Test
    void numbersIncreaseAndNoPartitionStartsFullTwice() {
        Seeds.ofCommit(SCHEDULES)
                .forEach(seed -> assertThat(new Run(seed).holds(true)).isTrue());
    }

    @Test
    void anOwnerThatDoesNotWriteBackWhatItHasReadIsCaught() {
        assertThat(Seeds.anyFixed(0, SCHEDULES, seed -> !new Run(seed).holds(false)))
                .isTrue();
    }

    private static final class Run {
        private final List<Set<String>> replicas = List.of(new HashSet<>(), new HashSet<>(), new HashSet<>());
        private final Set<Integer> served = new HashSet<>();
        private final SplittableRandom random;
        private long newest;

        Run(long seed) {
            random = new SplittableRandom(seed);
        }

        boolean holds(boolean writesBack) {
            return IntStream.range(0, 12).allMatch(owner -> place(Integer.toString(owner), writesBack));
        }

        private boolean place(String owner, boolean writesBack) {
            int first = random.nextInt(8);
            List<String> entries = new ArrayList<>(GroupLog.used(List.of(first), owner));
            entries.add(GroupLog.placed(owner));
            boolean written = write(entries);
            GroupLog log = read().before(owner);
            if (!written || writesBack && !write(log.entries())) {
                return true;
            }
            Set<Integer> owned = new HashSet<>(log.usedPartitions());
            boolean holds = log.incarnation() >= newest && owned.containsAll(served);
            newest = log.incarnation() + 1;
            owned.add(first);
            List<Integer> more = GroupLog.toUse(owned, List.of(random.nextInt(8)), IntStream.range(0, 8));
            if (write(GroupLog.used(more, owner))) {
                owned.addAll(more);
            }
            served.addAll(owned);
            return holds;
        }

        /** Returns whether it has reached a majority. */
        private boolean write(Collection<String> entries) {
            int start = random.nextInt(3);
            int count = random.nextInt(3) == 0 ? 1 : 2;
            IntStream.range(start, start + count)
                    .forEach(i -> replicas.get(i % 3).addAll(entries));
            return count == 2;
        }

        private GroupLog read() {
            int start = random.nextInt(3);
            Set<String> merged = new HashSet<>(replicas.get(start));
            merged.addAll(replicas.get((start + 1) % 3));
            return new GroupLog(merged);
        }
    }
}
