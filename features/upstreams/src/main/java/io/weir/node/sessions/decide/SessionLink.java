package io.weir.node.sessions.decide;

import io.weir.node.sessions.decide.SessionItem.Known;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers items to one member in order, over a network that may lose and reorder messages. A few batches are under way at most, so they
 * grow with the load, and a slow member gets no more messages than a quick one. If too many items wait, they are dropped, and both ends
 * learn of that.
 */
final class SessionLink {
    /** For items that no request waits for. Under load they travel with others. */
    static final long LAZY_NANOS = 10_000_000;

    static final long PING_NANOS = 200_000_000;
    private static final int WINDOW = 4;

    /** By the upper bounds of the items, which are some times their size. */
    private static final int BATCH_BYTES = 128 * 1024;

    private static final int MAX_QUEUED = 100_000;

    final String member;
    private final Queue<SessionItem> queue = new ArrayDeque<>();
    private final Deque<Sent> unacknowledged = new ArrayDeque<>();
    private final Map<Integer, Transfer> transfers = new LinkedHashMap<>();

    private long generation;
    private long lastNumber;
    private long peerGeneration;
    private long received;
    private long echoNanos;

    private boolean mustAcknowledge;
    private boolean pings;
    private boolean isDue;
    private long dueNanos;
    private long sentNanos;
    private long repeatedNanos;

    /** Of the member: it has replied that it cannot reach an owner. */
    long unableUntilNanos;

    private record Sent(long number, List<SessionItem> items, long nanos) {}

    /** @param end follows the entries */
    private record Transfer(Iterator<SessionId> rest, boolean current, Optional<SessionItem> end) {}

    /** @param generation higher than any that this member has used for that one */
    SessionLink(String member, long generation, long nowNanos) {
        this.member = member;
        this.generation = generation;
        sentNanos = nowNanos;
        unableUntilNanos = nowNanos;
    }

    void add(SessionItem item, boolean awaited, long nowNanos) {
        queue.add(item);
        sendBy(awaited ? nowNanos : nowNanos + LAZY_NANOS);
    }

    /** Sends the entries of a group when nothing else waits. It replaces an earlier transfer in the same role. */
    void transfer(int group, Iterator<SessionId> ids, Optional<SessionItem> end, long nowNanos) {
        transfers.put(end.isPresent() ? group : ~group, new Transfer(ids, end.isEmpty(), end));
        sendBy(nowNanos);
    }

    /** An owner that is deposed may have outdated entries. */
    void cancelCopy(int group) {
        transfers.remove(~group);
    }

    /** A reply is awaited, so the member must show that it is there. */
    void ping(long nowNanos) {
        if (unacknowledged.isEmpty() && nowNanos - sentNanos >= PING_NANOS) {
            pings = true;
            sendBy(nowNanos);
        }
    }

    void sendBy(long nanos) {
        dueNanos = isDue && dueNanos - nanos < 0 ? dueNanos : nanos;
        isDue = true;
    }

    boolean isFull() {
        return queue.size() > MAX_QUEUED;
    }

    void drop(long nextGeneration) {
        queue.clear();
        transfers.clear();
        // The member stays silent, and learns of the loss from the next repetition.
        long since = unacknowledged.isEmpty() ? sentNanos : unacknowledged.getFirst().nanos;
        unacknowledged.clear();
        unacknowledged.add(new Sent(1, List.of(), since));
        generation = nextGeneration;
        lastNumber = 1;
    }

    /** How long the oldest batch has waited for its acknowledgement. */
    long waitedNanos(long nowNanos) {
        return unacknowledged.isEmpty() ? 0 : nowNanos - unacknowledged.getFirst().nanos;
    }

    /** Returns the time of the round trip if it acknowledges further batches, and otherwise 0. */
    long onAcknowledgement(SessionBatch batch, long nowNanos) {
        long waited = 0;
        while (batch.acknowledgedGeneration() == generation
                && !unacknowledged.isEmpty()
                && unacknowledged.getFirst().number <= batch.acknowledged()) {
            unacknowledged.removeFirst();
            waited = Math.max(1, nowNanos - batch.echoNanos());
        }
        return waited;
    }

    /** Returns whether items of the member, or for it, may have been lost. Call it before {@link #isNext}. */
    boolean showsLoss(SessionBatch batch) {
        if (batch.generation() <= peerGeneration) {
            return false;
        }
        boolean lost = peerGeneration != 0 || batch.first() > 1 || (int) batch.generation() != 1;
        peerGeneration = batch.generation();
        received = batch.first() - 1;
        return lost;
    }

    /** Whether its items are to be handled. Another batch is a repetition, or will be repeated. */
    boolean isNext(SessionBatch batch, long nowNanos) {
        if (batch.number() == 0 || batch.generation() != peerGeneration) {
            return false;
        }
        boolean isNext = batch.number() == received + 1;
        received += isNext ? 1 : 0;
        mustAcknowledge = true;
        echoNanos = batch.sentNanos();
        sendBy(batch.number() - batch.first() >= WINDOW / 2 ? nowNanos : nowNanos + LAZY_NANOS);
        return isNext;
    }

    /**
     * Sends what is due. Returns the nanoseconds until the next call is needed; 0 if there is no such time.
     *
     * @param repeatNanos after which a batch without an acknowledgement is sent again
     */
    long flush(
            String self,
            SessionTables tables,
            BiConsumer<String, SessionBatch> network,
            long repeatNanos,
            long nowNanos) {
        if (waitedNanos(nowNanos) >= repeatNanos && nowNanos - repeatedNanos >= repeatNanos) {
            repeatedNanos = nowNanos;
            // One is enough to find out whether a member that has been silent for long is back.
            unacknowledged.stream()
                    .limit(waitedNanos(nowNanos) > 8 * repeatNanos ? 1 : WINDOW)
                    .forEach(sent -> send(self, sent.number, sent.items, network, nowNanos));
        }
        if (isDue && dueNanos - nowNanos <= 0) {
            while (hasWork() && unacknowledged.size() < WINDOW) {
                Sent sent = new Sent(++lastNumber, take(tables, nowNanos), nowNanos);
                repeatedNanos = unacknowledged.isEmpty() ? nowNanos : repeatedNanos;
                unacknowledged.add(sent);
                sentNanos = nowNanos;
                pings = false;
                send(self, sent.number, sent.items, network, nowNanos);
            }
            if (mustAcknowledge) {
                send(self, 0, List.of(), network, nowNanos);
            }
            isDue = hasWork();
        }
        boolean waitsForTime = isDue && dueNanos - nowNanos > 0;
        return waitsForTime ? dueNanos - nowNanos : unacknowledged.isEmpty() ? 0 : SessionNode.TICK_NANOS;
    }

    private boolean hasWork() {
        return pings || !queue.isEmpty() || !transfers.isEmpty();
    }

    private void send(
            String self,
            long number,
            List<SessionItem> items,
            BiConsumer<String, SessionBatch> network,
            long nowNanos) {
        mustAcknowledge = false;
        long first = unacknowledged.isEmpty() ? lastNumber + 1 : unacknowledged.getFirst().number;
        network.accept(
                member,
                new SessionBatch(
                        self, generation, number, first, peerGeneration, received, nowNanos, echoNanos, items));
    }

    private List<SessionItem> take(SessionTables tables, long nowNanos) {
        List<SessionItem> items = new ArrayList<>();
        int bytes = 0;
        while (bytes < BATCH_BYTES && !(queue.isEmpty() && transfers.isEmpty())) {
            SessionItem item = queue.isEmpty() ? nextOfTransfer(tables, nowNanos) : queue.remove();
            if (item != null) {
                items.add(item);
                bytes += SessionBatch.maxBytes(item);
            }
        }
        return items;
    }

    /** Those for a new owner come first, because requests wait for them. */
    private @Nullable SessionItem nextOfTransfer(SessionTables tables, long nowNanos) {
        Integer key = null;
        for (Integer one : transfers.keySet()) {
            key = key == null || key < 0 && one >= 0 ? one : key;
        }
        Transfer transfer = Objects.requireNonNull(transfers.get(key));
        if (!transfer.rest.hasNext()) {
            transfers.remove(key);
            return transfer.end.orElse(null);
        }
        SessionId session = transfer.rest.next();
        Assignment entry = tables.live(session.upstream(), session.id(), nowNanos);
        return entry == null ? null : new Known(entry, transfer.current);
    }
}
