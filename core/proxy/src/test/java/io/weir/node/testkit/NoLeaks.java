package io.weir.node.testkit;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.util.ResourceLeakDetector;
import io.weir.policy.api.testkit.Await;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Fails a class of tests that let go of a buffer without releasing it. */
public final class NoLeaks implements BeforeAllCallback, AfterAllCallback {

    private static final List<String> TRACKED = List.of(
            "io.netty.buffer.AbstractByteBuf",
            "io.netty.handler.ssl.ReferenceCountedOpenSslEngine",
            "io.netty.handler.ssl.ReferenceCountedOpenSslContext");

    private final ListAppender<ILoggingEvent> reports = new ListAppender<>();
    private Set<Object> unreleasedBefore = Set.of();

    private static Logger log() {
        return (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        unreleasedBefore = unreleased();
        reports.start();

        log().addAppender(reports);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        // A full collection takes half a second, and can only find what has not been released.
        if (!unreleasedBefore.containsAll(unreleased())) {

            collectGarbage();
        }
        ByteBufAllocator.DEFAULT.buffer().release(); // this is when the detector looks at what was collected
        log().detachAppender(reports);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.SIMPLE);
        List<String> leaks =
                reports.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        if (!leaks.isEmpty()) {
            throw new AssertionError(leaks.size() + " leaks: " + leaks);
        }
    }

    /** Netty's trackers. It has no public list of them. */
    private static Set<Object> unreleased() {
        Set<Object> trackers = new HashSet<>();
        try {
            for (String type : OpenSsl.isAvailable() ? TRACKED : TRACKED.subList(0, 1)) {
                Object detector = field(Class.forName(type), "leakDetector").get(null);
                trackers.addAll(
                        (Set<?>) field(ResourceLeakDetector.class, "allLeaks").get(detector));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Netty's leak detector has changed", e);
        }
        return trackers;
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @SuppressWarnings("ReferenceEquality")
    private static void collectGarbage() {
        ReferenceQueue<Object> queue = new ReferenceQueue<>();
        WeakReference<Object> witness = new WeakReference<>(new Object(), queue);
        System.gc();
        Await.until(() -> "a collection", () -> queue.poll() == witness);
        Await.briefly(); // for the other references of that collection
    }
}
