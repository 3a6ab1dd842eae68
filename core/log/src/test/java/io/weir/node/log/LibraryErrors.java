package io.weir.node.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Silences the log, and keeps the exceptions that the library only logs. Failures of the disk are expected. */
final class LibraryErrors extends UnsynchronizedAppenderBase<ILoggingEvent>
        implements BeforeAllCallback, AfterAllCallback {
    private static final ThreadLocal<@Nullable Throwable> LAST = new ThreadLocal<>();
    private static final List<Logger> LOGGERS = List.of(
            (Logger) LoggerFactory.getLogger("io.microraft"), (Logger) LoggerFactory.getLogger("io.weir.node.log"));

    static void requireNone() {
        Throwable last = LAST.get();
        if (last != null) {
            LAST.remove();
            throw new AssertionError("an exception was logged: " + last, last);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy proxy) {
            Throwable cause = proxy.getThrowable();
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            if (!(cause instanceof IOException)) {
                LAST.set(cause);
            }
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start();
        for (Logger logger : LOGGERS) {
            logger.setLevel(Level.ERROR);
            logger.setAdditive(false);
            logger.addAppender(this);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        for (Logger logger : LOGGERS) {
            logger.setLevel(null);
            logger.setAdditive(true);
            logger.detachAppender(this);
        }
    }
}
