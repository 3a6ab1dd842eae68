package io.weir.node.app;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** A thread dump for the log of a node that hangs during shutdown. */
final class BusyThreads {
    private static final int FRAMES = 25;

    private BusyThreads() {}

    /** Stack traces of the threads running actor or gateway code. Idle threads are omitted. */
    static String dump() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> isBusy(thread.getValue()))
                .map(BusyThreads::dump)
                .collect(Collectors.joining());
    }

    private static boolean isBusy(StackTraceElement[] frames) {
        return Arrays.stream(frames)
                .map(StackTraceElement::getClassName)
                .anyMatch(name -> name.startsWith("org.apache.pekko.actor.ActorCell")
                        || name.startsWith("io.weir.") && !name.startsWith(BusyThreads.class.getPackageName()));
    }

    private static String dump(Map.Entry<Thread, StackTraceElement[]> thread) {
        String where = Arrays.stream(thread.getValue())
                .limit(FRAMES)
                .map(frame -> "\n    at " + frame)
                .collect(Collectors.joining());
        return "\n  " + thread.getKey().getName() + ", " + thread.getKey().getState() + where;
    }
}
