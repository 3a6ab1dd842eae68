package io.weir.node.testkit;

import io.weir.policy.api.testkit.Await;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;

/**
 * Tells whether this JVM has had nothing to do: none of its threads ran, waited for a processor, or waited for the disk. That takes longer
 * to happen on a busy machine, but it never happens while work is left. It is only watched while somebody asks.
 */
public final class Idleness {
    /** Together they cover 300 ms, which is longer than the delays by which nodes batch their messages. */
    private static final int SAMPLES = 6;

    private static final long SAMPLE_MILLIS = 50;

    /** Longer than the interval of whatever polls a deadline. */
    private static final long WATCH_NANOS = 1_000_000_000L;

    /** A JVM under full load is never idle, and its waits have to end too. */
    private static final long MAX_WAIT_NANOS = 45_000_000_000L;

    private static final int MAX_SUSPECTS = 12;
    /** The files of the threads that were last seen busy. To read those of all threads costs milliseconds. */
    private static final Deque<File> SUSPECTS = new ArrayDeque<>();

    private static final Semaphore ASKED = new Semaphore(0);

    /** The time of the earliest among the latest idle samples. */
    private static volatile long sinceNanos = System.nanoTime() - MAX_WAIT_NANOS;

    /** Its children count too, because the engines of the firewall are processes. */
    private static volatile ProcessHandle watched = ProcessHandle.current();

    static {
        Thread watcher = new Thread(null, Idleness::watch, "test-idleness", 0, false);
        watcher.setDaemon(true);
        watcher.start();
    }

    private Idleness() {}

    /** For a node that is a process of its own. It may wait for the test, and for the other processes that the test has started. */
    public static void watchParent() {
        watched = ProcessHandle.current().parent().orElseThrow();
    }

    /** Whether the JVM has been idle for long enough during this latest period. Never blocks. */
    public static boolean isSeenWithin(long nanos) {
        boolean seen = nanos > MAX_WAIT_NANOS || System.nanoTime() - sinceNanos <= nanos;
        if (!seen && ASKED.availablePermits() == 0) {
            ASKED.release();
        }
        return seen;
    }

    private static void watch() {
        String self = ownThread();
        Deque<Long> idle = new ArrayDeque<>();
        while (true) {
            ASKED.acquireUninterruptibly();
            for (long start = System.nanoTime(); sinceNanos - start < 0 && System.nanoTime() - start < WATCH_NANOS; ) {
                long now = System.nanoTime();
                if (isIdle(self)) {
                    idle.add(now);
                }
                if (idle.size() == SAMPLES) {
                    sinceNanos = idle.remove();
                }
                Await.sleep(SAMPLE_MILLIS);
            }
        }
    }

    private static String ownThread() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/thread-self"))
                    .getFileName()
                    .toString();
        } catch (IOException notLinux) {
            return "";
        }
    }

    /** Without {@code /proc}, it always counts as idle. */
    private static boolean isIdle(String self) {
        return SUSPECTS.stream().noneMatch(Idleness::isBusy)
                && isIdle(watched, self)
                && watched.children().allMatch(child -> isIdle(child, self));
    }

    private static boolean isIdle(ProcessHandle process, String self) {
        File folder = new File("/proc/" + process.pid() + "/task");
        String[] threads = folder.list();
        for (int i = 0; threads != null && i < threads.length; i++) {
            File thread = new File(folder, threads[i] + "/stat");
            if (!threads[i].equals(self) && isBusy(thread)) {
                SUSPECTS.remove(thread);
                SUSPECTS.addFirst(thread);
                if (SUSPECTS.size() > MAX_SUSPECTS) {
                    SUSPECTS.removeLast();
                }
                return false;
            }
        }
        return true;
    }

    /** The file begins with {@code PID (NAME) STATE}. */
    private static boolean isBusy(File thread) {
        byte[] stat = new byte[48];
        try (FileInputStream file = new FileInputStream(thread)) {
            for (int at = file.read(stat) - 3; at >= 0; at--) {
                if (stat[at] == ')') {
                    return stat[at + 2] == 'R' || stat[at + 2] == 'D';
                }
            }
            return false;
        } catch (IOException ended) {
            return false;
        }
    }
}
