package io.weir.node.bundle;

import io.weir.config.parse.Manifest;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.BundleService;
import io.weir.node.admin.BundleService.Uploader;
import io.weir.node.admin.ConfigService;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.support.OnDemandTask;
import io.weir.policy.api.StagingException;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.hash.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** Keeps the contents of bundled files in the replicated log. Without such files it has no timer, and writes nothing. */
public final class ClusterBundles implements BundleService {
    private static final Duration CLEAN_UP_AFTER = Duration.ofSeconds(5);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_REMOVED = 200;

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final ContentIndex index = new ContentIndex();
    private final LocalCopies copies;
    private final Supplier<Logged> logged;
    private final Supplier<ConfigService.Live> running;
    private final OnDemandTask cleanUp;
    private volatile boolean hasCopies;

    /**
     * The cluster's live revision, as the log has it.
     *
     * @param manualCount the number of manual revisions up to it
     * @param isLive the condition that it is still live
     */
    public record Logged(long manualCount, String text, Change isLive) {}

    /** @param running the revision that this node serves, which may be older than the one that its log has */
    public ClusterBundles(
            ActorSystem<?> system, Path dataDir, Supplier<Logged> logged, Supplier<ConfigService.Live> running) {
        this.system = system;
        this.logged = logged;
        this.running = running;
        log = ClusterLog.get(system);
        copies = new LocalCopies(dataDir);
        hasCopies = Files.exists(dataDir.resolve(Bundle.FOLDER));
        cleanUp = Periodic.onDemandBlocking(system, "bundled-files", CLEAN_UP_AFTER, this::cleanUp);
    }

    /** Call it before the revisions are followed, so that a revision never arrives before the index of its files. */
    public void start() {
        log.subscribe(ContentIndex.SET, texts -> {
            index.update(texts);
            onChange();
        });
        Members.onChange(system, this::onChange);
    }

    /** A revision, a content or the leading node may have changed. Never blocks. */
    public void onChange() {
        if (hasCopies || !index.isEmpty()) {
            cleanUp.wake();
        }
    }

    @Override
    public CompletionStage<?> catchUp() {
        return log.catchUp(ClusterLog.TIMEOUT);
    }

    @Override
    public OptionalInt size(String sha256, Uploader asker) {
        return asker.isTeam() && !index.isUploadedBy(sha256, asker) ? OptionalInt.empty() : index.storedSize(sha256);
    }

    @Override
    public long evictedUpTo() {
        return index.evictedUpTo();
    }

    @Override
    public Optional<byte[]> read(String sha256) {
        OptionalInt size = index.storedSize(sha256);
        return size.isEmpty()
                ? Optional.empty()
                : ContentRows.read(log.table(ContentRows.TABLE), sha256, size.getAsInt());
    }

    @Override
    public void store(byte[] content, Uploader uploader) {
        String sha256 = Sha256.hex(content);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (tryToStore(sha256, content, uploader)) {
                return;
            }
            catchUp().toCompletableFuture().join();
        }
        throw AdminException.notStored("Other uploads or changes came in between; repeat it.");
    }

    /** False if a condition has not held. */
    private boolean tryToStore(String sha256, byte[] content, Uploader uploader) {
        if (index.storedSize(sha256).isPresent()) {
            return write(ContentIndex.repetition(
                    sha256, content.length, uploader, log.clock().millis()));
        }
        Logged revision = logged.get();
        Retention retention = retention(revision);
        boolean written = remove(retention.roomFor(content.length, uploader), retention, revision);
        for (int piece = 0; written && piece < ContentRows.pieces(content.length); piece++) {
            written = write(
                    index.piece(sha256, content, piece, uploader, log.clock().millis()));
        }
        return written;
    }

    /** Waits until this node has applied it, which also keeps an upload from running ahead of the disk. */
    private boolean write(Command command) {
        Optional<LogClient.Written> written =
                log.writeRows(command, WRITE_TIMEOUT).toCompletableFuture().join();
        written.ifPresent(done ->
                log.await(done.position(), WRITE_TIMEOUT).toCompletableFuture().join());
        return written.isPresent();
    }

    private Retention retention(Logged revision) {
        return new Retention(
                index.items(),
                Parts.contentsOf(revision.text()).keySet(),
                revision.manualCount(),
                log.clock().millis());
    }

    private boolean remove(List<Retention.Item> items, Retention retention, Logged revision) {
        boolean written = true;
        for (int from = 0; written && from < items.size(); from += MAX_REMOVED) {
            List<Retention.Item> some = items.subList(from, Math.min(items.size(), from + MAX_REMOVED));
            written = write(ContentIndex.removal(
                    some, revision.isLive(), Math.max(index.evictedUpTo(), retention.lastRevisionOf(some))));
        }
        return written;
    }

    @Override
    public void prepare(String stored) {
        prepare(stored, false);
    }

    /** @param decided the cluster has the revision, so a copy on this node is enough */
    public void prepare(String stored, boolean decided) {
        LocalCopies.of(stored).forEach((reference, content) -> {
            if (!decided) {
                requireStored(reference, content);
            }
            hasCopies = true;
            copies.prepare(
                    reference,
                    content,
                    () -> bytes(reference, content),
                    log.clock().nanos());
        });
        onChange();
    }

    private void requireStored(String reference, Manifest.Content content) {
        if (index.storedSize(content.sha256()).isEmpty()) {
            throw new StagingException(
                    reference + ": the cluster no longer has this content (expected weir apply FOLDER with the file)");
        }
    }

    private byte[] bytes(String reference, Manifest.Content content) {
        requireStored(reference, content);
        // No reason to reject a change: the table may be under repair.
        return read(content.sha256())
                .orElseThrow(
                        () -> new IllegalStateException(Bundle.shown(reference) + " has not arrived on this node yet"));
    }

    /** Returns whether it has to be repeated. */
    private boolean cleanUp() {
        ConfigService.Live live = running.get();
        if (hasCopies && live.revision() > 0) {
            Set<String> used = LocalCopies.of(live.configuration().text()).keySet();
            if (copies.deleteUnused(
                    used,
                    sha256 -> index.storedSize(sha256).isPresent(),
                    log.clock().nanos())) {
                cleanUp.wakeAfter(LocalCopies.STAGED_FOR);
            }
        }
        if (index.isEmpty() || !Members.of(system).leads()) {
            return false;
        }
        if (!log.caughtUp()) {
            return true;
        }
        Logged revision = logged.get();
        Retention retention = retention(revision);
        List<Retention.Item> expired = retention.expired();
        if (expired.isEmpty()) {
            retention
                    .nextExpiryMillis()
                    .ifPresent(at -> cleanUp.wakeAfter(Duration.ofMillis(at - retention.nowMillis())));
            return false;
        }
        try {
            return !remove(expired, retention, revision);
        } catch (CompletionException noMajority) {
            return true;
        }
    }
}
