package io.weir.node.plugins;

import io.weir.node.support.LogThrottle;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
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
    private final Map<Thread, Loop> loops = new ConcurrentHashMap<>();
    private final Map<String, Blocking> blocking = new ConcurrentHashMap<>();
    private final OnDemandTask task;
    private final InstantSource clock;

    private record Blocking(String place, Instant last, LogThrottle log) {}

    LoopWatch(OnDemandTask.Scheduler scheduler, InstantSource clock) {
        this.clock = clock;
        task = new OnDemandTask("plugin-watch", INTERVAL, scheduler, this::checkAll);
    }

    /** On the loop. */
    void onCall(Executor loop, long nowNanos) {
        Loop watched = loops.get(Thread.currentThread());
        if (watched == null) {
            watched = new Loop(loop);
            loops.put(Thread.currentThread(), watched);
        }
        watched.calledNanos = nowNanos;
        task.wake();
    }

    private boolean checkAll() {
        loops.entrySet().removeIf(entry -> !entry.getValue().check(entry.getKey()));
        return !loops.isEmpty();
    }

    private final class Loop {
        private final Executor loop;
        private volatile long calledNanos;
        private volatile boolean waiting;

        /** The plugin that was running at the last look. */
        private String suspect = "";

        Loop(Executor loop) {
            this.loop = loop;
        }

        /** Returns whether to go on. */
        boolean check(Thread thread) {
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
                Blocking known = blocking.get(plugin);
                String place = frame.get().getClassName() + "." + frame.get().getMethodName() + ":"
                        + frame.get().getLineNumber();
                Blocking now = new Blocking(place, clock.instant(), known == null ? new LogThrottle() : known.log);
                blocking.put(plugin, now);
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
    }

    /** Plugins that have blocked an event loop lately, each with the place in its code. */
    List<String> recent() {
        Instant since = clock.instant().minus(REPORTED);
        return blocking.entrySet().stream()
                .filter(plugin -> plugin.getValue().last.isAfter(since))
                .map(plugin -> "the plugin " + plugin.getKey() + " blocked an event loop at "
                        + plugin.getValue().last.truncatedTo(ChronoUnit.SECONDS) + ", in " + plugin.getValue().place)
                .sorted()
                .toList();
    }
}
