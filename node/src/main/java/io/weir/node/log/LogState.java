package io.weir.node.log;

import java.io.ByteArrayOutputStream;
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
import java.util.stream.IntStream;

/** The state machine: a pure function of the entries of the log. Confined to one thread. */
@SuppressWarnings("ArrayRecordComponent")
final class LogState {
    /** The library bounds its memory and its messages by numbers of entries, so entries have a bounded size. */
    static final int PART_BYTES = 16 * 1024;

    private static final int PIECE_BYTES = 512 * 1024;
    private static final int MAX_SESSIONS = 4096;
    private static final int TAIL_BYTES = 2 << 20;

    private final History history;
    private final Entries entries = new Entries();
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
    }

    /** The result of a session's last batch. */
    record Outcome(long session, long sequence, List<Integer> rejected) {}

    /** A piece of a snapshot. Only the first has sessions and parts. */
    record Piece(long index, List<Outcome> sessions, List<Part> unfinished, List<Change> entries) {}

    LogState(History history) {
        this.history = history;
    }

    /** The first snapshot of a log. */
    static List<Piece> founding(List<Change> entries) {
        LogState state = new LogState(History.NONE);
        entries.forEach(state.entries::apply);
        state.index = 1;
        return state.snapshot();
    }

    static LogState restore(History history, List<Piece> pieces) {
        LogState state = new LogState(history);
        for (Piece piece : pieces) {
            state.index = piece.index();
            piece.sessions().forEach(outcome -> state.sessions.put(outcome.session(), outcome));
            state.unfinished.addAll(piece.unfinished());
            piece.entries().forEach(state.entries::apply);
        }
        return state;
    }

    List<Piece> snapshot() {
        List<Piece> pieces = new ArrayList<>();
        pieces.add(new Piece(index, List.copyOf(sessions.values()), List.copyOf(unfinished), new ArrayList<>()));
        int bytes = 0;
        for (Change entry : all()) {
            if (bytes > PIECE_BYTES) {
                pieces.add(new Piece(index, List.of(), List.of(), new ArrayList<>()));
                bytes = 0;
            }
            pieces.get(pieces.size() - 1).entries().add(entry);
            bytes += entry.bytes();
        }
        return pieces;
    }

    List<Change> all() {
        return entries.all().toList();
    }

    Position position() {
        return new Position(history, index);
    }

    Frame.Found read(Frame.Read read) {
        Map<String, String> texts =
                read.set().equals(Change.UNFOLLOWED) ? entries.unfollowed() : entries.set(read.set());
        return new Frame.Found(read.id(), position(), Map.copyOf(texts));
    }

    /** Returns the reply to the proposer, if this part completes a batch that is not outdated. */
    Optional<Frame.Done> apply(long entryIndex, Part part) {
        if (!collect(part)) {
            return Optional.empty();
        }
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        unfinished.forEach(each -> batch.writeBytes(each.bytes()));
        unfinished.clear();
        Outcome outcome = sessions.get(part.session());
        if (outcome == null || outcome.sequence() < part.sequence()) {
            Command[] commands = Cbor.decode(batch.toByteArray(), Command[].class);
            outcome = new Outcome(part.session(), part.sequence(), run(entryIndex, commands));
            remember(outcome);
        }
        return outcome.sequence() == part.sequence()
                ? Optional.of(new Frame.Done(part.session(), part.sequence(), position(), outcome.rejected()))
                : Optional.empty();
    }

    /** A leader appends the parts of a batch one after the other. If it fails in between, the batch is dropped. */
    private boolean collect(Part part) {
        boolean continues = part.number() > 0
                && part.number() == unfinished.size()
                && unfinished.get(0).session() == part.session()
                && unfinished.get(0).sequence() == part.sequence();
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

    private List<Integer> run(long entryIndex, Command[] commands) {
        List<Integer> rejected = new ArrayList<>();
        List<Change> followed = new ArrayList<>();
        for (int number = 0; number < commands.length; number++) {
            if (!holds(commands[number])) {
                rejected.add(number);
                continue;
            }
            for (Change change : commands[number].changes()) {
                if (entries.apply(change) && change.followed()) {
                    followed.add(change);
                }
            }
        }
        if (!followed.isEmpty()) {
            keep(new Frame.Update(index, new Position(history, entryIndex), followed));
            index = entryIndex;
        }
        return rejected;
    }

    private boolean holds(Command command) {
        Map<List<String>, String> changed = new HashMap<>();
        for (Change change : command.changes()) {
            List<String> entry = List.of(change.set(), change.id());
            String before = changed.getOrDefault(entry, text(change));
            // It would fail on every voter, and again after each restart.
            if (!change.fits(before)) {
                return false;
            }
            changed.put(entry, change.applyTo(before));
        }
        return command.conditions().stream().allMatch(wanted -> text(wanted).equals(wanted.text()));
    }

    private String text(Change change) {
        return entries.text(change.set(), change.id());
    }

    private void keep(Frame.Update update) {
        tail.add(update);
        tailBytes += bytes(update);
        while (tailBytes > TAIL_BYTES && tail.size() > 1) {
            tailBytes -= bytes(tail.remove());
        }
    }

    private static int bytes(Frame.Update update) {
        return update.changes().stream().mapToInt(Change::bytes).sum();
    }

    /** What a copy at that position lacks. Empty if it lacks nothing. */
    Optional<Frame.Update> since(Position copy) {
        if (copy.includes(position()) || index == 0) {
            return Optional.empty();
        }
        Deque<Change> changes = new ArrayDeque<>();
        for (Iterator<Frame.Update> back = tail.descendingIterator();
                back.hasNext() && copy.history().equals(history); ) {
            Frame.Update update = back.next();
            for (int i = update.changes().size() - 1; i >= 0; i--) {
                changes.addFirst(update.changes().get(i));
            }
            if (update.from() == copy.index()) {
                return Optional.of(new Frame.Update(copy.index(), position(), List.copyOf(changes)));
            }
        }
        return Optional.of(new Frame.Update(
                Frame.Update.WHOLE,
                position(),
                entries.all().filter(Change::followed).toList()));
    }
}
