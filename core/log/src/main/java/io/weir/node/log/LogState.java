package io.weir.node.log;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The state machine: a pure function of the entries of the log. Confined to one thread. */
@SuppressWarnings("ArrayRecordComponent")
final class LogState {
    /** The library bounds its memory and its messages by numbers of entries, so entries have a bounded size. */
    static final int PART_BYTES = 16 * 1024;

    /** The text of a table among the names of {@link Frame.Read}. */
    static final String TABLE = "table";

    private static final int PIECE_BYTES = 512 * 1024;
    private static final int SLICES_OF_A_PIECE = 8;
    private static final int MAX_SESSIONS = 4096;

    private final History history;
    private final int maxTailBytes;
    private final Entries entries = new Entries();
    private final Tables tables;
    /** In the order of their last use. */
    private final Map<Long, Outcome> sessions = new LinkedHashMap<>();

    private final List<Part> unfinished = new ArrayList<>();
    /** The latest updates, for copies that are only a little behind. */
    private final Deque<Frame.Update> tail = new ArrayDeque<>();

    private int tailBytes;
    private long index;

    /** One entry of the log: a part of a batch of commands. */
    record Part(long session, long sequence, int number, int count, byte[] bytes) {
        /** Marks the start of a term. */
        static final Part NONE = new Part(0, 0, 0, 0, new byte[0]);

        static List<Part> of(Frame.Propose batch) {
            byte[] all = batch.commands();
            int count = (all.length + PART_BYTES - 1) / PART_BYTES;
            return IntStream.range(0, count)
                    .mapToObj(number -> new Part(
                            batch.session(),
                            batch.sequence(),
                            number,
                            count,
                            Arrays.copyOfRange(
                                    all, number * PART_BYTES, Math.min(all.length, (number + 1) * PART_BYTES))))
                    .toList();
        }

        static byte[] join(List<Part> parts) {
            if (parts.size() == 1) {
                return parts.getFirst().bytes;
            }
            ByteBuffer all = ByteBuffer.allocate(
                    parts.stream().mapToInt(part -> part.bytes.length).sum());
            parts.forEach(part -> all.put(part.bytes));
            return all.array();
        }
    }

    /** The result of a session's last batch. */
    record Outcome(
            long session,
            long sequence,
            List<Integer> rejected,
            @JsonSetter(nulls = Nulls.AS_EMPTY) List<Integer> refused) {}

    /** A piece of a snapshot. Only the first has sessions and parts. Each names all bases, so that a node can refuse it if it lacks one. */
    record Piece(
            long index,
            List<Outcome> sessions,
            List<Part> unfinished,
            List<Change> entries,
            Tables.@Nullable Saved tables) {
        Tables.Saved saved() {
            return tables == null ? Tables.Saved.NONE : tables;
        }
    }

    LogState(History history, TableDisk disk, int maxTailBytes) {
        this.history = history;
        this.maxTailBytes = maxTailBytes;
        tables = new Tables(history, disk, null);
    }

    /** The first snapshot of a log. */
    static List<Piece> founding(List<Change> entries) {
        Entries all = new Entries();
        entries.forEach(all::apply);
        return pieces(1, List.of(), List.of(), all, Tables.Saved.NONE);
    }

    /** The first snapshot of a log that goes on from this state. The indexes of its layers would mean nothing there. */
    List<Piece> founding() {
        Tables.Saved saved = tables.save(_ -> true);
        List<Tables.Slice> open = saved.slices().stream()
                .map(slice -> new Tables.Slice(slice.table(), 0, slice.packed()))
                .toList();
        return pieces(1, List.of(), List.of(), entries, new Tables.Saved(saved.bases(), open));
    }

    /** @param at the index of the snapshot */
    static LogState restore(History history, TableDisk disk, int maxTailBytes, List<Piece> pieces, long at) {
        LogState state = new LogState(history, disk, maxTailBytes);
        Map<String, Position> bases = new HashMap<>();
        List<Tables.Slice> slices = new ArrayList<>();
        for (Piece piece : pieces) {
            state.index = piece.index();
            piece.sessions().forEach(outcome -> state.sessions.put(outcome.session(), outcome));
            state.unfinished.addAll(piece.unfinished());
            piece.entries().forEach(state.entries::apply);
            bases.putAll(piece.saved().bases());
            slices.addAll(piece.saved().slices());
        }
        state.tables.restore(new Tables.Saved(bases, slices), at);
        return state;
    }

    List<Piece> snapshot() {
        return pieces(index, List.copyOf(sessions.values()), List.copyOf(unfinished), entries, tables.save(_ -> true));
    }

    private static List<Piece> pieces(
            long index, List<Outcome> sessions, List<Part> unfinished, Entries entries, Tables.Saved saved) {
        Tables.Saved bases = new Tables.Saved(saved.bases(), List.of());
        List<Piece> pieces = new ArrayList<>();
        pieces.add(new Piece(index, sessions, unfinished, new ArrayList<>(), bases));
        int bytes = 0;
        for (Change entry : entries.all().toList()) {
            if (bytes > PIECE_BYTES) {
                pieces.add(new Piece(index, List.of(), List.of(), new ArrayList<>(), bases));
                bytes = 0;
            }
            pieces.getLast().entries().add(entry);
            bytes += entry.bytes();
        }
        for (int from = 0; from < saved.slices().size(); from += SLICES_OF_A_PIECE) {
            List<Tables.Slice> some =
                    saved.slices().subList(from, Math.min(saved.slices().size(), from + SLICES_OF_A_PIECE));
            pieces.add(new Piece(index, List.of(), List.of(), List.of(), new Tables.Saved(saved.bases(), some)));
        }
        return pieces;
    }

    Entries entries() {
        return entries;
    }

    FixedState fix() {
        return new FixedState(all(), tables);
    }

    List<Change> all() {
        return entries.all().toList();
    }

    Tables tables() {
        return tables;
    }

    Position position() {
        return new Position(history, index);
    }

    Frame.Found read(Frame.Read read) {
        Map<String, String> texts = new HashMap<>(entries.set(read.set()));
        if (read.set().equals(Change.UNFOLLOWED)) {
            texts.putAll(entries.unfollowed());
            tables.names().forEach(name -> texts.put(name, TABLE));
        }
        return new Frame.Found(read.id(), position(), texts);
    }

    Frame.Selected select(Frame.Select select) {
        return select(tables, select);
    }

    static Frame.Selected select(Tables tables, Frame.Select select) {
        long index = tables.index(); // first: on another thread, the rows may be later ones
        Table table = tables.table(select.table());
        List<Row> keys = Row.unpack(select.keys());
        List<Row> rows = select.limit() > 0
                ? table.scan(keys.getFirst().key(), select.limit())
                : keys.stream()
                        .map(row -> new Row(row.key(), table.get(row.key())))
                        .toList();
        return new Frame.Selected(select.id(), index, Row.pack(rows));
    }

    /** Returns the reply to the proposer, if this part completes a batch that is not outdated. */
    Optional<Frame.Done> apply(long entryIndex, Part part) {
        return apply(entryIndex, part, _ -> {});
    }

    /** The same for a state whose tables others read. */
    Optional<Frame.Done> apply(long entryIndex, Part part, Consumer<Upcoming> observer) {
        Optional<Frame.Done> done = collect(part) ? complete(entryIndex, part, observer) : Optional.empty();
        tables.advance(entryIndex);
        return done;
    }

    private Optional<Frame.Done> complete(long entryIndex, Part last, Consumer<Upcoming> observer) {
        byte[] batch = Part.join(unfinished);
        unfinished.clear();
        Outcome outcome = sessions.get(last.session());
        if (outcome != null && outcome.sequence() > last.sequence()) {
            return Optional.empty();
        }
        boolean repeated = outcome != null && outcome.sequence() == last.sequence();
        Commands commands = new Commands(entries, tables, new Position(history, entryIndex), observer);
        for (Command command : Cbor.decode(batch, Command[].class)) {
            commands.run(command, repeated);
        }
        if (outcome == null || !repeated) {
            outcome = new Outcome(last.session(), last.sequence(), commands.rejected, commands.refused);
            remember(outcome);
        }
        if (!commands.followedChanges.isEmpty() || !commands.followedRows.isEmpty()) {
            keep(new Frame.Update(
                    index, new Position(history, entryIndex), commands.followedChanges, commands.followedRows, null));
            index = entryIndex;
        }
        return Optional.of(new Frame.Done(
                last.session(),
                last.sequence(),
                position(),
                outcome.rejected(),
                entryIndex,
                outcome.refused(),
                commands.counts()));
    }

    /** A leader appends the parts of a batch one after the other. If it fails in between, the batch is dropped. */
    private boolean collect(Part part) {
        boolean continues = part.number() > 0
                && part.number() == unfinished.size()
                && unfinished.getFirst().session() == part.session()
                && unfinished.getFirst().sequence() == part.sequence();
        if (!continues) {
            unfinished.clear();
        }
        if (part.count() == 0 || part.number() != unfinished.size()) {
            return false;
        }
        unfinished.add(part);
        return unfinished.size() == part.count();
    }

    private void remember(Outcome outcome) {
        sessions.remove(outcome.session());
        sessions.put(outcome.session(), outcome);
        if (sessions.size() > MAX_SESSIONS) {
            sessions.remove(sessions.keySet().iterator().next());
        }
    }

    private void keep(Frame.Update update) {
        tail.add(update);
        tailBytes += bytes(update);
        while (tailBytes > maxTailBytes && tail.size() > 1) {
            tailBytes -= bytes(tail.remove());
        }
    }

    private static int bytes(Frame.Update update) {
        return update.changes().stream().mapToInt(Change::bytes).sum()
                + update.rows().stream()
                        .mapToInt(rows -> rows.packed().length + 64)
                        .sum();
    }

    /**
     * What a copy at that position lacks. Empty if it lacks nothing.
     *
     * @param source this node's address; empty for its own client, which reads the tables in place
     */
    Optional<Frame.Update> since(Position copy, String source) {
        if (copy.includes(position()) || index == 0) {
            return Optional.empty();
        }
        Deque<Frame.Update> missed = new ArrayDeque<>();
        for (Iterator<Frame.Update> back = tail.descendingIterator();
                back.hasNext() && (missed.isEmpty() || missed.element().from() > copy.index()); ) {
            missed.addFirst(back.next());
        }
        if (copy.history().equals(history)
                && !missed.isEmpty()
                && missed.element().from() == copy.index()) {
            return Optional.of(new Frame.Update(
                    copy.index(),
                    position(),
                    missed.stream().flatMap(update -> update.changes().stream()).toList(),
                    missed.stream().flatMap(update -> update.rows().stream()).toList(),
                    null));
        }
        return Optional.of(whole(position(), source));
    }

    /** This state, which may have entries that never become final. */
    Frame.Update provisional(String source) {
        return whole(Position.provisional(history), source);
    }

    private Frame.Update whole(Position at, String source) {
        return new Frame.Update(
                Frame.Update.WHOLE,
                at,
                entries.all().filter(Change::followed).toList(),
                List.of(),
                source.isEmpty()
                        ? null
                        : new Frame.Whole(source, tables.save(name -> !name.startsWith(Change.UNFOLLOWED))));
    }
}
