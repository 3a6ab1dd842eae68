package io.weir.node.x509;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Collects the {@link UsedCertificate}s of a node, for its status, its metrics and its alerts. Whatever presents or trusts a certificate
 * adds a source here. Files are read only when someone asks, so there is no timer. Thread-safe; never blocks.
 */
public final class UsedCertificates {
    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private final InstantSource clock;
    private final Executor blocking;
    private volatile List<UsedCertificate> latest = List.of();

    /** The reading that has not begun yet. */
    private @Nullable CompletableFuture<List<UsedCertificate>> next;

    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    public interface Source {
        /** May block. One thread calls it at a time. */
        List<UsedCertificate> read(Instant now);
    }

    public UsedCertificates(InstantSource clock, Executor blocking) {
        this.clock = clock;
        this.blocking = blocking;
    }

    public void add(Source source) {
        sources.add(source);
    }

    /** Sorted by name. Readings take turns, and those who wait share one, so a disk that hangs holds one thread. */
    public synchronized CompletionStage<List<UsedCertificate>> read() {
        CompletableFuture<List<UsedCertificate>> reading = next;
        if (reading == null) {
            reading = new CompletableFuture<>();
            next = reading;
            CompletableFuture<?> before = last;
            last = reading;
            CompletableFuture<List<UsedCertificate>> result = reading;
            before.whenComplete((_, _) -> result.completeAsync(this::readSources, blocking));
        }
        return reading;
    }

    /** The result of the last reading. */
    public List<UsedCertificate> latest() {
        return latest;
    }

    private List<UsedCertificate> readSources() {
        synchronized (this) {
            next = null;
        }
        latest = sources.stream()
                .flatMap(source -> source.read(clock.instant()).stream())
                .sorted(Comparator.comparing(UsedCertificate::name))
                .toList();
        return latest;
    }
}
