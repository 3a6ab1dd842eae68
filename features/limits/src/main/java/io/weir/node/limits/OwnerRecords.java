package io.weir.node.limits;

import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.limits.decide.GroupLog;
import io.weir.node.limits.decide.HandoverState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.GSet;
import org.apache.pekko.cluster.ddata.GSetKey;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;

/**
 * What the owners of limits keep on a majority of the core nodes: the logs of groups, and handed-over state.
 * Operations are repeated until they succeed or {@link #close} is called. Thread-safe.
 */
final class OwnerRecords {
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration LAST_RETRY = Duration.ofMillis(1_600);

    private final ActorSystem<?> system;
    private volatile boolean closed;

    /** An owner of partitions, and the state that it has handed over. */
    record Incarnation(long number, List<Integer> partitions, List<HandoverState> carries) {}

    /** The newest incarnation wins, regardless of wall clocks. */
    private record ByIncarnation(long incarnation) implements LWWRegister.Clock<Object> {
        @Override
        public long apply(long currentTimestamp, Object value) {
            return incarnation;
        }
    }

    OwnerRecords(ActorSystem<?> system) {
        this.system = system;
    }

    void close() {
        closed = true;
    }

    CompletionStage<GroupLog> read(PartitionRange group) {
        return repeat(log(group)::readMajority)
                .thenApply(found -> new GroupLog(found.map(GSet::getElements).orElse(Set.of())));
    }

    CompletionStage<Void> append(PartitionRange group, Collection<String> entries) {
        return repeat(() -> log(group).updateMajority(log -> {
            GSet<String> longer = log;
            for (String entry : entries) {
                longer = longer.add(entry);
            }
            return longer;
        }));
    }

    /** Reads what the owner with that number has handed over. */
    CompletionStage<Incarnation> inherit(PartitionRange range, long number, List<Integer> partitions) {
        return carries(range, number, 0).thenApply(carries -> new Incarnation(number, partitions, carries));
    }

    private CompletionStage<List<HandoverState>> carries(PartitionRange range, long incarnation, int part) {
        if (incarnation == 0) {
            return CompletableFuture.completedStage(List.of());
        }
        return repeat(carry(range, part)::readMajority).thenCompose(found -> {
            Object value = found.filter(register -> register.timestamp() == incarnation)
                    .map(LWWRegister::getValue)
                    .orElse("");
            if (!(value instanceof byte[] bytes)) {
                return CompletableFuture.completedStage(List.of());
            }
            List<HandoverState> states = new BatchReader(bytes).handovers();
            return bytes.length > BatchWriter.FULL_BYTES
                    ? carries(range, incarnation, part + 1)
                            .thenApply(more -> Stream.concat(states.stream(), more.stream())
                                    .toList())
                    : CompletableFuture.completedStage(states);
        });
    }

    /** Writes the state for the next owner, once: state that is missing is recovered as after a crash. */
    CompletionStage<Void> handOver(PartitionRange range, Incarnation last) {
        List<byte[]> parts = BatchWriter.handovers(last.carries());
        ByIncarnation clock = new ByIncarnation(last.number());
        SelfUniqueAddress self = ReplicatedValue.self(system);
        return all(IntStream.range(0, parts.size())
                .mapToObj(part -> carry(range, part)
                        .updateMajority(register -> register.withValue(self, parts.get(part), clock))));
    }

    private ReplicatedValue<GSet<String>> log(PartitionRange group) {
        return new ReplicatedValue<>(system, GSetKey.create("weir-limit-".concat(group.id())), GSet.create());
    }

    private ReplicatedValue<LWWRegister<Object>> carry(PartitionRange range, int part) {
        return new ReplicatedValue<>(
                system,
                LWWRegisterKey.create("weir-limit-carry-" + range.id() + (part == 0 ? "" : "-" + part)),
                LWWRegister.create(ReplicatedValue.self(system), "", new ByIncarnation(0)));
    }

    static CompletionStage<Void> all(Stream<? extends CompletionStage<?>> stages) {
        return CompletableFuture.allOf(
                stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    private <T> CompletionStage<T> repeat(Supplier<CompletionStage<T>> attempt) {
        CompletableFuture<T> result = new CompletableFuture<>();
        repeat(attempt, result, FIRST_RETRY);
        return result;
    }

    private <T> void repeat(Supplier<CompletionStage<T>> attempt, CompletableFuture<T> result, Duration pause) {
        if (closed) {
            return;
        }
        Duration next = pause.compareTo(LAST_RETRY) < 0 ? pause.multipliedBy(2) : pause;
        attempt.get().whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                system.scheduler().scheduleOnce(pause, () -> repeat(attempt, result, next), system.executionContext());
            }
        });
    }
}
