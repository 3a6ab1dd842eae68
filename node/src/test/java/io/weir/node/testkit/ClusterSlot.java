package io.weir.node.testkit;

import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.channels.FileChannel;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** For test classes that start several nodes as processes. Two of them run at once; more would starve each other on two cores. */
public class ClusterSlot implements BeforeAllCallback, AfterAllCallback {
    private static final long POLL_MILLIS = 200;

    private final FileChannel first = ForkLock.open("cluster-slot-1");
    private final FileChannel second = ForkLock.open("cluster-slot-2");

    /** Takes both slots, for a class that measures rates. */
    public static final class Alone extends ClusterSlot {
        @Override
        void acquire(FileChannel one, FileChannel other) throws IOException {
            one.lock();
            other.lock();
        }
    }

    void acquire(FileChannel one, FileChannel other) throws IOException {
        while (one.tryLock() == null && other.tryLock() == null) {
            Await.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        acquire(first, second);
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        first.close();
        second.close();
    }
}
