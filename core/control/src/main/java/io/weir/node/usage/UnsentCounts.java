package io.weir.node.usage;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.YearMonth;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the counts for bills that a node could not write before it stopped or its {@link BillJournal} filled up, and writes them later. The last write before the
 * stop may have taken effect without a reply. So each batch also stores its number in a row of its process, its <b>receipt</b>, and is repeated only
 * if that has a lower one. Thread-safe.
 */
final class UnsentCounts {
    private static final Logger LOG = LoggerFactory.getLogger(UnsentCounts.class);

    /** Part of the stored format: each such file has one command as JSON, whose last part is the receipt. */
    private static final String PREFIX = "unsent-";

    private final Path folder;
    private final ClusterLog log;
    final long process = new SecureRandom().nextLong();
    private final AtomicLong batches = new AtomicLong();
    private final Queue<Saved> saved = new ConcurrentLinkedQueue<>();

    /** @param own whether this process has made it, so that no later batch may overtake it */
    private record Saved(SealedFile file, boolean own) {}

    /** Reads what earlier processes have left. Blocks. */
    UnsentCounts(Path folder, ClusterLog log) throws IOException {
        this.folder = folder;
        this.log = log;
        recoverJournal();
        for (SealedFile file : files(folder)) {
            try {
                file.read();
                saved.add(new Saved(file, false));
            } catch (DamagedException e) {
                Quarantine.beside(folder)
                        .setAside(file.path(), e.getMessage() + ", so bills lack the requests before the last stop");
            }
        }
    }

    /** The file of a batch that exists already is the more complete one. */
    private void recoverJournal() throws IOException {
        Optional<BillJournal.Left> left = BillJournal.read(folder);
        for (BillJournal.Batch batch : left.map(BillJournal.Left::batches).orElse(List.of())) {
            List<Rows> rows = batch.counts().rows();
            SealedFile file = file(left.orElseThrow().process(), batch.number());
            if (!rows.isEmpty() && Files.notExists(file.path())) {
                YearMonth month = batch.month();
                String table = month == null ? rows.getLast().table() : PlanCounts.table(month);
                write(
                        file,
                        Command.of(rows.toArray(Rows[]::new))
                                .plus(receipt(table, left.get().process(), batch.number())));
            }
        }
        BillJournal.delete(folder);
    }

    private SealedFile file(long ofProcess, long batch) {
        return file(
                folder,
                PREFIX + HexFormat.of().toHexDigits(ofProcess) + HexFormat.of().toHexDigits(batch));
    }

    private static void write(SealedFile file, Command batch) throws IOException {
        file.write(DataFormat.JSON.bytes(batch));
    }

    /** Those of one process are in the order of their numbers. */
    private static List<SealedFile> files(Path folder) {
        return Stream.of(Objects.requireNonNullElse(folder.toFile().list(), new String[0]))
                .filter(name -> name.startsWith(PREFIX) && !name.contains("."))
                .sorted()
                .map(name -> file(folder, name))
                .toList();
    }

    private static SealedFile file(Path folder, String name) {
        return new SealedFile(folder.resolve(name), _ -> false);
    }

    static void verify(Path folder, FileCheck check) throws IOException {
        for (SealedFile file : files(folder)) {
            check.read(file.path(), file::read);
        }
    }

    /** Adds a receipt to a batch that ends with {@link PlanCounts}. Its key comes before those of all consumers. */
    Command withReceipt(Command batch) {
        String table = lastOf(batch).table();
        if (!PlanCounts.isTable(table)) {
            return batch;
        }
        return batch.plus(receipt(table, process, batches.incrementAndGet()));
    }

    private static List<Rows> receipt(String table, long ofProcess, long number) {
        byte[] key = ('\1' + HexFormat.of().toHexDigits(ofProcess) + '\0').getBytes(StandardCharsets.US_ASCII);
        return List.of(Rows.of(table, Rows.Op.PUT, List.of(new Row(key, Row.counts(number)))));
    }

    static boolean hasReceipt(Command batch) {
        return lastOf(batch).op() == Rows.Op.PUT;
    }

    static long numberOf(Command batch) {
        return Row.count(receiptOf(batch).value());
    }

    static YearMonth monthOf(Command batch) {
        return PlanCounts.monthOf(lastOf(batch).table());
    }

    private static Rows lastOf(Command batch) {
        return batch.rows().getLast();
    }

    private static Row receiptOf(Command batch) {
        return Row.unpack(lastOf(batch).packed()).getFirst();
    }

    /** Keeps a batch with a receipt in a file until {@link #send} has written it. Returns false if that fails. Blocks. */
    boolean save(Command batch) {
        SealedFile file = file(process, numberOf(batch));
        try {
            write(file, batch);
            saved.add(new Saved(file, true));
            LOG.warn("the last requests are on no bill until this node can write {} to the log", file.path());
            return true;
        } catch (IOException e) {
            LOG.error("{} cannot be written, so the last requests may be on no bill: {}", file.path(), e.toString());
            return false;
        }
    }

    boolean hasOwn() {
        return saved.stream().anyMatch(Saved::own);
    }

    boolean isEmpty() {
        return saved.isEmpty();
    }

    /** Completes with whether the log has all saved batches. One call at a time. */
    CompletionStage<Boolean> send() {
        Saved next = saved.peek();
        if (next == null) {
            return CompletableFuture.completedFuture(true);
        }
        return CompletableFuture.supplyAsync(() -> read(next.file))
                .thenCompose(
                        batch -> batch.map(this::sendOnce).orElseGet(() -> CompletableFuture.completedFuture(true)))
                .thenComposeAsync(stored -> {
                    if (stored) {
                        next.file.path().toFile().delete();
                        saved.remove();
                    }
                    return send();
                });
    }

    /** A long cut leaves many files, so they are not kept in memory. Empty if it is gone or has been damaged since the start. */
    private static Optional<Command> read(SealedFile file) {
        try {
            Optional<byte[]> json = file.read();
            return json.isEmpty() ? Optional.empty() : Optional.of(DataFormat.JSON.read(json.get(), Command.class));
        } catch (DamagedException e) {
            LOG.error("{}, so bills lack its requests", e.getMessage());
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CompletionStage<Boolean> sendOnce(Command batch) {
        String table = lastOf(batch).table();
        Row receipt = receiptOf(batch);
        return log.get(table, List.of(receipt.key()))
                .thenCompose(found -> Row.count(found.rows().getFirst().value()) >= Row.count(receipt.value())
                        ? CompletableFuture.completedFuture(true)
                        : log.writeRows(
                                        batch.plus(List.of(Rows.of(table, Rows.Op.EXPECT, found.rows()))),
                                        ClusterLog.PATIENCE)
                                .thenApply(Optional::isPresent));
    }
}
