package io.weir.kubernetes.translate;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Values that are computed from inputs and from each other, in rounds. Each value remembers which ones it has read, and
 * is computed again only if one of them has changed. A result that equals the previous one counts as no change, and
 * the previous instance stays. Not thread-safe.
 */
final class Memo {
    private static final Value<?>[] NOTHING = new Value<?>[0];

    private int round = 1;
    private @Nullable Set<Value<?>> recording;

    /** There are a few for each route, so it has no list of its readers: each round asks them instead. */
    static final class Value<T> {
        private final @Nullable Supplier<T> compute;
        private @Nullable T result;
        private Value<?>[] reads = NOTHING;
        private int changedIn;
        private int usedIn;

        private Value(@Nullable Supplier<T> compute, @Nullable T result) {
            this.compute = compute;
            this.result = result;
        }

        static <T> Value<T> input(T initial) {
            return new Value<>(null, initial);
        }

        /** @param compute depends only on the values that it reads. Its result must not be changed later */
        static <T> Value<T> of(Supplier<T> compute) {
            return new Value<>(compute, null);
        }

        /** Of an input, without depending on it. */
        T peek() {
            return Objects.requireNonNull(result);
        }
    }

    /** Call before the inputs are set. */
    void nextRound() {
        round++;
    }

    <T> void set(Value<T> input, T value) {
        if (!value.equals(input.result)) {
            input.result = value;
            touch(input);
        }
    }

    /** For an input that was changed in place. */
    void touch(Value<?> input) {
        input.changedIn = round;
    }

    /** Whether this round has needed it. No value that is in use reads one that is not. */
    boolean isUsed(Value<?> value) {
        return value.usedIn == round;
    }

    <T> T get(Value<T> value) {
        if (recording != null) {
            recording.add(value);
        }
        refresh(value);
        return value.peek();
    }

    private <T> void refresh(Value<T> value) {
        if (value.usedIn == round && value.result != null) {
            return;
        }
        if (value.compute != null && (value.result == null || isStale(value))) {
            compute(value, value.compute);
        }
        value.usedIn = round;
    }

    /** In the order of the reads, so that nothing is computed that the value would no longer read. */
    private boolean isStale(Value<?> value) {
        for (Value<?> read : value.reads) {
            try {
                refresh(read);
            } catch (Problem.Failure _) {
                return true;
            }
            if (read.changedIn > value.usedIn) {
                return true;
            }
        }
        return false;
    }

    /** After a failure, the value has no result, so its readers are computed again in each round. */
    private <T> void compute(Value<T> value, Supplier<T> compute) {
        Set<Value<?>> outer = recording;
        Set<Value<?>> reads = new LinkedHashSet<>();
        T before = value.result;
        value.result = null;
        recording = reads;
        try {
            T result = compute.get();
            boolean same = result.equals(before);
            value.result = same ? before : result;
            value.changedIn = same ? value.changedIn : round;
            value.reads = reads.toArray(NOTHING);
        } finally {
            recording = outer;
        }
    }
}
