import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the places on the heap that event loops write to in turns. All classes of a node call it, so it is on the boot class path. */
public final class LoopWrites {
    private static final int CACHE_LINE = 64;

    /** A place whose writer changes less often is handed over, like a block of the list of recent requests. */
    private static final int SHARED_FROM_CHANGES = 4;

    private static final Map<Place, Count> COUNTS = new HashMap<>();
    private static volatile Thread[] loops = {};

    /** Counting writes too. */
    private static boolean counting;

    /** An object, the name of a static field, or one cache line of an array. */
    private record Place(Object object, long line) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Place place && place.object == object && place.line == line;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(object) + (int) line;
        }
    }

    private static final class Count {
        Thread writer = Thread.currentThread();
        long writes;
        int changes;
        StackTraceElement[] trace;
    }

    private LoopWrites() {}

    /** @param offset in bytes, if the object is an array; null stands for memory outside of the heap */
    public static void note(Object object, long offset) {
        for (Thread loop : loops) {
            if (loop == Thread.currentThread() && object != null) {
                count(new Place(object, object.getClass().isArray() ? offset / CACHE_LINE : 0));
            }
        }
    }

    private static synchronized void count(Place place) {
        if (counting) {
            return;
        }
        counting = true;
        Count count = COUNTS.computeIfAbsent(place, any -> new Count());
        count.writes++;
        if (count.writer != Thread.currentThread() && ++count.changes == SHARED_FROM_CHANGES) {
            count.trace = new Throwable().getStackTrace();
        }
        count.writer = Thread.currentThread();
        counting = false;
    }

    public static synchronized void start() {
        COUNTS.clear();
        loops = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("weir-loop"))
                .toArray(Thread[]::new);
    }

    /** Returns a line for each shared place, which starts with the number of writes; the highest first. */
    public static synchronized List<String> stop() {
        loops = new Thread[0];
        return COUNTS.entrySet().stream()
                .filter(entry -> entry.getValue().changes >= SHARED_FROM_CHANGES)
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().writes))
                .map(entry -> describe(entry.getKey().object, entry.getValue()))
                .toList();
    }

    private static String describe(Object object, Count count) {
        String name = object instanceof String field ? field : object.getClass().getTypeName();
        String callers = Arrays.stream(count.trace).skip(2).limit(5).map(frame -> "\t" + frame).collect(Collectors.joining());
        return count.writes + " writes to " + name + callers;
    }
}
