package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.CopyMessage;
import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Pong;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.OwnerState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** One incarnation of the partition's owner, at the node where it lives. Asks wait while it recovers. */
final class OwnerSeat {
    private static final long RECOVERY_TICK = 50 * Setting.MS;

    private final World world;
    private final SimNode node;
    private final OwnerState book;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final long since;
    private boolean reporting;
    private boolean outdated;
    private boolean stopped;

    OwnerSeat(World world, SimNode node, OwnerState book) {
        this.world = world;
        this.node = node;
        this.book = book;
        this.since = node.now();
        this.reporting = book.incarnation() > 1;
    }

    void start() {
        node.own(this);
        node.desk().ping();
        recover();
        world.scheduler().after(node.late(Setting.SECOND), node, this::sweep);
    }

    /** Learns what the pings have brought; the time of everything that follows. */
    private long now() {
        long now = node.now();
        if (outdated) {
            book.freeze();
        }
        node.desk().pulse().feed(book, since, now);
        world.slip().fed(book, node.view().members(), now);
        book.advance(now);
        return now;
    }

    private void recover() {
        if (!stopped && book.isRecovering()) {
            now();
            world.scheduler().after(node.late(RECOVERY_TICK), node, this::recover);
        }
        recovered();
    }

    private void recovered() {
        if (!stopped) {
            sendOthers();
        }
        if (!book.isRecovering()) {
            reporting = false;
        }
        while (!book.isRecovering() && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    private void sweep() {
        if (!stopped) {
            book.forgetIdle(now());
            sendOthers();
            world.scheduler().after(node.late(Setting.SECOND), node, this::sweep);
        }
    }

    /** A member tells what it holds. */
    void answered(Pong pong) {
        if (!stopped) {
            book.onPong(world.slip().ignoresRemoval() ? asMine(pong) : pong, node.now());
            now();
            recovered();
        }
    }

    private Pong asMine(Pong pong) {
        return new Pong(
                pong.partition(),
                book.incarnation(),
                pong.node(),
                pong.fenced(),
                pong.awake(),
                pong.awakeNanos(),
                pong.retired(),
                pong.pingSent(),
                pong.pongSent(),
                pong.held());
    }

    /** Some member knows a newer incarnation. */
    void outdated() {
        outdated = true;
    }

    boolean isOutdated() {
        return outdated;
    }

    /** It is new, and waits for what members have to report. */
    boolean isReporting() {
        return reporting;
    }

    void ask(Ask ask, SimNode from) {
        if (stopped) {
            return;
        }
        now();
        if (book.isRecovering()) {
            waiting.add(() -> ask(ask, from));
            return;
        }
        Optional<Grant> grant = book.ask(ask, now());
        grant.ifPresent(given -> {
            world.slip().granted(this, ask, given);
            world.wire().send(node, from, () -> from.granted(given));
        });
        sendOthers();
    }

    private void deliver(CopyMessage message, SimNode to) {
        Optional<CopyMessage> reply = message instanceof CopyMessage.Store store
                ? to.copies().store(store, to.now())
                : to.copies().fetch((CopyMessage.Fetch) message, to.now());
        reply.ifPresent(one -> world.wire().send(to, node, () -> {
            if (!stopped) {
                book.onCopyReply(to.name(), one, now());
                sendOthers();
            }
        }));
    }

    private void sendOthers() {
        for (CopyMessage.Addressed one : book.copyMessages(now())) {
            world.cluster().nodes(List.of(one.node())).forEach(to -> world.wire()
                    .send(node, to, () -> deliver(one.message(), to)));
        }
        for (OwnerState.Reply reply : book.pendingMessages()) {
            Grant grant = reply.grant();
            if (grant.tokens() > 0) {
                Ask ask = new Ask(grant.key(), reply.node(), grant.tokens(), 0, 0, 0, grant.askSent());
                world.slip().granted(this, ask, grant);
            }
            world.cluster().nodes(List.of(reply.node())).forEach(to -> world.wire()
                    .send(node, to, () -> to.granted(grant)));
        }
    }

    void returned(Return back) {
        if (!stopped) {
            book.returned(back, now());
            sendOthers();
        }
    }

    /** In so many nanoseconds of this node's clock. */
    void later(long nanos, Runnable action) {
        world.scheduler().after(node.trueNanos(nanos), node, action);
    }

    /** Stops in peace. */
    Optional<HandoverState> handOver() {
        Optional<HandoverState> carry = book.carry(now());
        stop();
        node.desk().ping();
        return carry;
    }

    void stop() {
        stopped = true;
        node.own(null);
    }

    SimNode node() {
        return node;
    }

    int partition() {
        return world.placement().partition();
    }

    long incarnation() {
        return book.incarnation();
    }
}
