package io.weir.node.membership;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a silent connection to the port of another process. The process has ended if that connection closes and the next one is
 * refused. Nothing is sent, so a firewall that starts to drop or reject packets does not close it. Thread-safe.
 */
final class PortWatch {
    /** Shorter than the system's own timeout, which is reported like a refusal. */
    private static final long CONNECT_MILLIS = 2000;

    private static final long MAX_DELAY_MILLIS = 5000;

    /** A process that dies may still accept a connection or two, and then resets them. */
    private static final int QUICK_ATTEMPTS = 3;

    private final Supplier<InetSocketAddress> address;
    private final Runnable onEnded;

    private @Nullable AsynchronousSocketChannel channel;
    private boolean closed;

    private PortWatch(Supplier<InetSocketAddress> address, Runnable onEnded) {
        this.address = address;
        this.onEnded = onEnded;
    }

    /**
     * @param address may block to look up a name
     * @param onEnded called at most once
     */
    static PortWatch start(Supplier<InetSocketAddress> address, Runnable onEnded) {
        PortWatch watch = new PortWatch(address, onEnded);
        watch.connectLater(0, false);
        return watch;
    }

    /** @param lost whether an established connection has just closed */
    private void connectLater(int attempt, boolean lost) {
        long delay = attempt < QUICK_ATTEMPTS ? 0 : Math.min(MAX_DELAY_MILLIS, 10L << Math.min(attempt, 10));
        CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS).execute(() -> connect(attempt, lost));
    }

    private void connect(int attempt, boolean lost) {
        Outcome<Void> outcome = new Outcome<>();
        try {
            AsynchronousSocketChannel next = open();
            if (next == null) {
                return;
            }
            next.connect(address.get(), this, outcome);
            outcome.orTimeout(CONNECT_MILLIS, TimeUnit.MILLISECONDS).whenComplete((_, failure) -> {
                if (failure == null) {

                    awaitClose(next, attempt, System.nanoTime());
                } else if (lost && failure instanceof ConnectException) {
                    close();
                    onEnded.run();
                } else {
                    connectLater(attempt + 1, lost && attempt < QUICK_ATTEMPTS);
                }
            });
        } catch (IOException | RuntimeException unresolvedOrNoDescriptor) {
            connectLater(attempt + 1, false);
        }
    }

    private void awaitClose(AsynchronousSocketChannel open, int attempt, long sinceNanos) {
        Outcome<Integer> read = new Outcome<>();
        open.read(ByteBuffer.allocate(1), this, read);
        read.whenComplete((_, _) -> {
            boolean lasted = System.nanoTime() - sinceNanos > TimeUnit.MILLISECONDS.toNanos(MAX_DELAY_MILLIS);
            connectLater(lasted ? 0 : attempt + 1, true);
        });
    }

    private synchronized @Nullable AsynchronousSocketChannel open() throws IOException {
        closeChannel();
        channel = closed ? null : AsynchronousSocketChannel.open();
        return channel;
    }

    synchronized void close() {
        closed = true;
        closeChannel();
    }

    private void closeChannel() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException _) {
            // Nothing was written that could be lost.
        }
    }

    private static final class Outcome<V> extends CompletableFuture<V> implements CompletionHandler<V, Object> {
        @Override
        public void completed(V result, Object attachment) {
            complete(result);
        }

        @Override
        public void failed(Throwable failure, Object attachment) {
            completeExceptionally(failure);
        }
    }
}
