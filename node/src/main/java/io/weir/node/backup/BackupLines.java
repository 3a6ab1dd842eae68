package io.weir.node.backup;

import static io.weir.node.support.Waits.await;

import io.weir.config.parse.Parts;
import io.weir.node.configuration.LoggedRevision;
import io.weir.node.log.Row;
import io.weir.node.usage.ClusterUsage;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The lines of one backup, read as they are needed. One thread at a time; it blocks. Close it soon, since it keeps files. */
final class BackupLines implements AutoCloseable {
    private static final int PIECE_BYTES = 512 * 1024;

    private final BackupService.State state;
    private final BackupLine.Head head;
    private final Deque<BackupLine> ready = new ArrayDeque<>();
    private final Deque<String> tables;
    /** The sizes of the live revision's bundled files, by digest. */
    private final Deque<Map.Entry<String, Integer>> files;

    private final Deque<Supplier<CompletionStage<Optional<ClusterUsage.Counts>>>> periods;
    private byte[] from = Row.NONE;
    private boolean ended;

    /**
     * The usage is not in the log. It is collected first, so that it has no request that the counts of quotas lack.
     *
     * @param encrypted whether the lines go into an encrypted file, so that they may have a generated cluster secret
     */
    static BackupLines open(BackupService backups, ClusterUsage usage, InstantSource clock, boolean encrypted) {
        Optional<String> secret = encrypted ? backups.generatedSecret() : Optional.empty();
        ClusterUsage.Export counts = await(usage.export());
        return new BackupLines(await(backups.fix()), counts, clock.instant(), secret);
    }

    private BackupLines(BackupService.State state, ClusterUsage.Export counts, Instant now, Optional<String> secret) {
        this.state = state;
        tables = new ArrayDeque<>(state.tables());
        periods = new ArrayDeque<>(counts.periods());
        LoggedRevision revision = LoggedRevision.NONE.after(state.sets().getOrDefault(LoggedRevision.SET, Map.of()));
        files = new ArrayDeque<>(Parts.contentsOf(revision.text()).entrySet());
        head = new BackupLine.Head(
                BackupLine.FORMAT,
                now.truncatedTo(ChronoUnit.SECONDS).toString(),
                revision.mark().number(),
                counts.missing(),
                state.tables(),
                counts.crashes(),
                state.index(),
                secret.orElse(null));
        ready.add(BackupLine.of(head));
        state.sets()
                .forEach((set, texts) ->
                        texts.forEach((id, text) -> ready.add(BackupLine.of(new BackupLine.Entry(set, id, text)))));
    }

    BackupLine.Head head() {
        return head;
    }

    /** Empty after the last one. */
    Optional<BackupLine> next() {
        while (ready.isEmpty() && !ended) {
            if (!files.isEmpty()) {
                readFile(files.remove());
            } else if (!tables.isEmpty()) {
                readPage();
            } else if (!periods.isEmpty()) {
                close();
                await(periods.remove().get()).ifPresent(counts -> ready.add(BackupLine.of(counts)));
            } else {
                ready.add(BackupLine.END);
                ended = true;
            }
        }
        return Optional.ofNullable(ready.poll());
    }

    private void readFile(Map.Entry<String, Integer> file) {
        byte[] content = state.content(file.getKey(), file.getValue());
        for (int from = 0; from == 0 || from < content.length; from += PIECE_BYTES) {
            ready.add(BackupLine.of(new BackupLine.FilePiece(
                    file.getKey(),
                    content.length,
                    Arrays.copyOfRange(content, from, Math.min(content.length, from + PIECE_BYTES)))));
        }
    }

    private void readPage() {
        TablePage page = state.page(tables.element(), from);
        ready.add(BackupLine.of(page));
        from = page.until();
        if (from.length == 0) {
            tables.remove();
        }
    }

    @Override
    public void close() {
        state.close();
    }
}
