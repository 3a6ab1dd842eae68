package io.weir.node.testkit;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/** The log file of a node in the test's JVM. It has what the node's threads log, and what threads log that all nodes share. */
public final class NodeLog implements AutoCloseable {
    private static final InheritableThreadLocal<NodeLog> OWNER = new InheritableThreadLocal<>();
    private static final Set<NodeLog> OPEN = ConcurrentHashMap.newKeySet();

    static {
        Logger weir = (Logger) LoggerFactory.getLogger("io.weir");
        weir.setLevel(Level.INFO);
        Appender appender = new Appender();
        appender.start();
        weir.addAppender(appender);
    }

    private final Path file;

    public NodeLog(Path file) {
        this.file = file;
        OPEN.add(this);
    }

    /** Also the threads that it starts. */
    public void followThisThread() {
        OWNER.set(this);
    }

    public synchronized void println(String line) {
        try {
            if (OPEN.contains(this)) {
                Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public synchronized String text() {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Later lines are dropped. */
    @Override
    public synchronized void close() {
        OPEN.remove(this);
    }

    private static final class Appender extends UnsynchronizedAppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            NodeLog owner = OWNER.get();
            boolean isShared =
                    event.getThreadName().matches("(ForkJoinPool.commonPool|CompletableFutureDelay|test-clock).*");
            for (NodeLog log : isShared ? OPEN : owner == null ? Set.<NodeLog>of() : Set.of(owner)) {
                log.println(line(event));
            }
        }

        private static String line(ILoggingEvent event) {
            String line = "%s %-5s %s".formatted(event.getInstant(), event.getLevel(), event.getFormattedMessage());
            return event.getThrowableProxy() == null
                    ? line
                    : line + "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy());
        }
    }
}
