package io.weir.node.plugins;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.weir.node.support.LogThrottle;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names plugins that block an event loop, also in callbacks and while they never return. It gives each loop a task, and looks at
 * the stack of a loop that does not run it. Active only for a while after a call of a plugin.
 */
final class LoopWatch {
    private static final Logger LOG = LoggerFactory.getLogger(LoopWatch.class);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration ACTIVE = Duration.ofSeconds(30);
    private static final Duration REPORTED = Duration.ofMinutes(15);
    private static final Map<Thread, LoopWatch> LOOPS = new ConcurrentHashMap<>();
    private static final Map<String, Blocking> BLOCKING = new ConcurrentHashMap<>();
    private static final OnDemandTask TASK = new OnDemandTask(
            "plugin-watch",
            INTERVAL,
            OnDemandTask.Scheduler.of(
                    Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("weir-plugin-watch", true))),
            LoopWatch::checkAll);

    private final Executor loop;
    private volatile long calledNanos;
    private volatile boolean waiting;

    /** The plugin that was running at the last look. */
    private String suspect = "";

    private record Blocking(String place, Instant last, LogThrottle log) {}

    private LoopWatch(Executor loop) {
        this.loop = loop;
    }

    /** On the loop. */
    static void onCall(Executor loop, long nowNanos) {
        LoopWatch watch = LOOPS.get(Thread.currentThread());
        if (watch == null) {
            watch = new LoopWatch(loop);
            LOOPS.put(Thread.currentThread(), watch);
        }
        watch.calledNanos = nowNanos;
        TASK.wake();
    }

    private static boolean checkAll() {
        LOOPS.entrySet().removeIf(entry -> !entry.getValue().check(entry.getKey()));
        return !LOOPS.isEmpty();
    }

    /** Returns whether to go on. */
    private boolean check(Thread thread) {
        if (waiting) {
            inspect(thread);
            return thread.isAlive();
        }
        suspect = "";
        waiting = true;
        try {
            loop.execute(() -> waiting = false);
        } catch (RejectedExecutionException stopped) {
            return false;
        }
        return System.nanoTime() - calledNanos < ACTIVE.toNanos();
    }

    /** A busy loop is in some plugin now and then, so it takes two looks that find the same one. */
    private void inspect(Thread thread) {
        Optional<StackTraceElement> frame = Arrays.stream(thread.getStackTrace())
                .filter(one -> Plugins.isLoader(one.getClassLoaderName()))
                .findFirst();
        String plugin = frame.map(StackTraceElement::getClassLoaderName).orElse("");
        if (frame.isPresent() && plugin.equals(suspect)) {
            Blocking known = BLOCKING.get(plugin);
            String place = frame.get().getClassName() + "." + frame.get().getMethodName() + ":"
                    + frame.get().getLineNumber();
            Blocking now = new Blocking(place, Instant.now(), known == null ? new LogThrottle() : known.log);
            BLOCKING.put(plugin, now);
            if (now.log.tryAcquire()) {
                LOG.warn(
                        "the plugin {} blocks the event loop {} in {}, which delays all its requests",
                        plugin,
                        thread.getName(),
                        place);
            }
        }
        suspect = plugin;
    }

    static List<String> recent() {
        Instant since = Instant.now().minus(REPORTED);
        return BLOCKING.entrySet().stream()
                .filter(plugin -> plugin.getValue().last.isAfter(since))
                .map(plugin -> "the plugin " + plugin.getKey() + " blocked an event loop at "
                        + plugin.getValue().last.truncatedTo(ChronoUnit.SECONDS) + ", in " + plugin.getValue().place)
                .sorted()
                .toList();
    }
}
