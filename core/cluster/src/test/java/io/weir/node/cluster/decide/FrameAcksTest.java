package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FrameAcksTest {
    private static final long MS = 1_000_000;

    private final FrameAcks one = new FrameAcks(0);
    private final FrameAcks other = new FrameAcks(0);

    @Test
    void theWaitIsThatOfTheOldestFrameWithoutAnAcknowledgement() {
        send(one, other, 0);
        one.onSend(10 * MS);
        one.onSend(20 * MS);
        assertThat(one.waitNanos(30 * MS)).isEqualTo(30 * MS);

        send(other, one, 40 * MS);

        assertThat(one.waitNanos(50 * MS)).isEqualTo(40 * MS);
    }

    @Test
    void framesInTheOtherDirectionDoNotHideAStall() {
        one.onSend(0);
        for (long now = 0; now <= FrameAcks.STALLED_NANOS; now += 50 * MS) {
            send(other, one, now);
        }

        assertThat(one.waitNanos(FrameAcks.STALLED_NANOS)).isEqualTo(FrameAcks.STALLED_NANOS);
    }

    @Test
    void aConnectionWhoseAcknowledgementsComeLateIsNotStalledAsSoon() {
        send(one, other, 0);
        assertThat(one.isStalled(0, 250 * MS)).isTrue();
        send(other, one, 600 * MS);

        one.onSend(700 * MS);

        assertThat(one.isStalled(0, 1_300 * MS)).isFalse();
        assertThat(one.isStalled(0, 3_000 * MS)).isTrue();
    }

    @Test
    void pingsAndTheirRepliesNeedNoOtherAcknowledgements() {
        for (long now = 0; now < 1000 * MS; now += 100 * MS) {
            assertThat(one.isAckDue(now)).isFalse();
            assertThat(other.waitNanos(now)).isLessThan(FrameAcks.STALLED_NANOS);
            send(one, other, now);
            send(other, one, now + MS);
        }
    }

    @Test
    void theLastFrameIsAcknowledgedBeforeItCountsAsStalled() {
        send(one, other, 0);
        long latest = FrameAcks.ACK_AFTER_NANOS + FrameAcks.CHECK_NANOS;
        assertThat(other.isAckDue(FrameAcks.ACK_AFTER_NANOS)).isTrue();
        assertThat(one.waitNanos(latest)).isLessThan(FrameAcks.STALLED_NANOS);

        one.onAcknowledged(other.acknowledge(), latest);

        assertThat(one.waitNanos(10_000 * MS)).isZero();
        assertThat(one.owes() || other.owes()).isFalse();
    }

    @Test
    void aCountBeyondTheSentFramesAcknowledgesNoLaterOne() {
        one.onAcknowledged(5, 0);
        one.onSend(0);

        assertThat(one.waitNanos(MS)).isEqualTo(MS);
    }

    @Test
    void aQuietConnectionIsInDoubtUntilItsProbeIsAcknowledged() {
        assertThat(one.isInDoubt(29_000 * MS)).isFalse();
        assertThat(one.isInDoubt(30_000 * MS)).isTrue();

        send(one, other, 30_000 * MS);
        assertThat(one.isInDoubt(30_001 * MS) && one.awaitsAck()).isTrue();
        one.onAcknowledged(other.acknowledge(), 30_100 * MS);

        assertThat(one.isInDoubt(30_100 * MS) || one.awaitsAck()).isFalse();
    }

    private static void send(FrameAcks from, FrameAcks to, long nowNanos) {
        to.onAcknowledged(from.onSend(nowNanos), nowNanos);
        to.onReceive(nowNanos);
    }
}
