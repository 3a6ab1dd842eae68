package io.weir.node.dataplane.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Importance;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A simulated event loop that can serve 500 requests a second. Each turn handles all that was ready at its start. */
@SuppressWarnings("EnumOrdinal") // counts by importance
class LoadShedderTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;
    private static final long COST = 2 * MILLI;
    private static final long REJECTION_COST = COST / 50;
    private static final long TICK = 17 * MILLI;
    private static final int CAPACITY = 500;

    private record Response(long readyAt, long sentAt, Importance importance) {}

    private static final class Loop {
        final LoadShedder shedder;
        final SplittableRandom random = new SplittableRandom(1);
        final Queue<Response> responses = new PriorityQueue<>(Comparator.comparingLong(Response::readyAt));
        /** Within 2 s, by importance. */
        int[] served = new int[3];

        int rejected;
        long now = -5 * SECOND;
        long arrival = now;
        long due = now;
        /** The part of the cost that comes before the backend is called. */
        long earlyCost = COST;

        long backend = 10 * MILLI;
        boolean handshakes;
        double criticalShare;
        double lowShare;

        /** A fixed number of clients send the requests, each one at a time. */
        boolean closed;

        int readyClients;
        boolean pauses;
        long nextPause = Long.MIN_VALUE;

        Loop(long maxLag) {
            this(maxLag, 0);
        }

        Loop(long maxLag, long warmUp) {
            shedder = new LoadShedder(maxLag, warmUp, now);
        }

        Loop() {
            this(500 * MILLI);
        }

        /** The share of the capacity that was served. */
        double run(double load, int seconds) {
            served = new int[3];
            rejected = 0;
            long start = now;
            while (now < start + seconds * SECOND) {
                if (pauses && now >= nextPause) {
                    now += 100 * MILLI;
                    nextPause = now + SECOND / 2;
                }
                long turn = now;
                boolean requestsFirst = random.nextBoolean();
                if (!requestsFirst) {
                    respond(turn);
                }
                if (closed) {
                    readClients();
                }
                for (;
                        !closed && arrival <= turn;
                        arrival += (long) (random.nextExponential() * SECOND / load / CAPACITY)) {
                    read();
                }
                respond(turn);
                if (now >= due) {
                    shedder.onTick(now, now - due);
                    due = now + TICK;
                }
                now = Math.max(now, turn + MILLI / 10);
            }
            return (served[0] + served[1] + served[2]) * (double) COST / (now - start);
        }

        private void readClients() {
            arrival = now;
            for (int left = readyClients; left > 0; left--) {
                readyClients--;
                read();
            }
        }

        private void read() {
            double draw = random.nextDouble();
            Importance importance = draw < criticalShare
                    ? Importance.CRITICAL
                    : draw < criticalShare + lowShare ? Importance.LOW : Importance.NORMAL;
            if (handshakes && shedder.isAlert() && !shedder.admitsHandshake(now, now - due)) {
                reject();
                return;
            }
            now += handshakes ? earlyCost : 0;
            if (shedder.isAlert() && !shedder.admitsRequest(now, now - due, importance)) {
                reject();
                return;
            }
            now += handshakes ? 0 : earlyCost;
            responses.add(new Response(now + random.nextLong(backend / 2, backend * 3 / 2), arrival, importance));
        }

        private void reject() {
            now += REJECTION_COST;
            rejected++;
            readyClients++;
        }

        private void respond(long turn) {
            while (!responses.isEmpty() && responses.peek().readyAt <= turn) {
                Response response = responses.remove();
                now += COST - earlyCost;
                shedder.onServed();
                readyClients++;
                served[response.importance.ordinal()] += now - response.sentAt < 2 * SECOND ? 1 : 0;
            }
        }
    }

    @Test
    void rejectsNothingInItsFirstSecondsUnderLoadHoweverLongItWasIdle() {
        Loop loop = new Loop(500 * MILLI, 8 * SECOND);
        loop.run(0.001, 60);

        loop.run(2, 3);
        assertThat(loop.rejected).isZero();

        loop.run(2, 10);
        assertThat(loop.run(2, 10)).isGreaterThan(0.85);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "3400, false"})
    void theWarmUpLastsLongerBesideBusyProcesses(long starvedMillis, boolean sheds) {
        LoadShedder shedder = new LoadShedder(500 * MILLI, 8 * SECOND, 0);
        for (long now = 4 * SECOND; now <= 32 * SECOND; now += 4 * SECOND) {
            shedder.onStarved(starvedMillis * MILLI);
            shedder.onTick(now, 600 * MILLI);
            for (int request = 0; request < 100; request++) {
                shedder.admitsRequest(now, 600 * MILLI, Importance.NORMAL);
            }
        }
        assertThat(shedder.isShedding()).isEqualTo(sheds);
    }

    @ParameterizedTest
    @CsvSource({
        "3, 100, 10, false",
        "3, 5, 10, false",
        "3, 5, 300, false",
        "3, 50, 1000, false",
        "3, 5, 1000, false",
        "1.3, 50, 10, false",
        "3, 90, 10, true"
    })
    void servesItsCapacityUnderOverloadAndEverythingAfterwards(
            double load, int earlyPercent, int backendMillis, boolean handshakes) {
        Loop loop = new Loop();
        loop.earlyCost = COST * earlyPercent / 100;
        loop.backend = backendMillis * MILLI;
        loop.handshakes = handshakes;
        loop.run(load, 15);
        assertThat(loop.run(load, 30)).isGreaterThan(0.9);
        loop.run(0.7, 2);
        loop.run(0.7, 15);
        assertThat(loop.rejected).isZero();
        assertThat(loop.shedder.isAlert()).isFalse();
    }

    @Test
    void recoversSoonFromACapacityThatWasMeasuredDuringStalls() {
        Loop loop = new Loop();
        for (int stall = 0; stall < 3; stall++) {
            loop.now += SECOND;
            loop.shedder.onTick(loop.now, SECOND);
        }
        loop.run(0.8, 9);
        assertThat(loop.rejected).isPositive();

        loop.run(0.8, 5);
        assertThat(loop.rejected).isZero();
    }

    @ParameterizedTest
    @CsvSource({"50, false", "330, true", "1000, true"})
    void shedsOnlyIfItsOwnWorkMakesItLate(long cpuMillisEachSecond, boolean sheds) {
        LoadShedder shedder = new LoadShedder(500 * MILLI, 0, 0);
        for (long now = SECOND; now < 10 * SECOND; now += SECOND) {
            shedder.onTick(now, LoadShedder.ownLag(SECOND, cpuMillisEachSecond * MILLI));
            for (int request = 0; request < 200; request++) {
                shedder.admitsRequest(now, 0, Importance.NORMAL);
            }
        }
        assertThat(shedder.isShedding()).isEqualTo(sheds);
    }

    /** Each asks again as soon as it has a response or a rejection. A turn with all of them takes 160 to 400 ms, which is not too long. */
    @ParameterizedTest
    @CsvSource({"80, 100", "200, 100", "200, 20"})
    void stopsRejectingClientsThatWaitForTheirResponses(int clients, int earlyPercent) {
        Loop loop = new Loop();
        loop.earlyCost = COST * earlyPercent / 100;
        loop.run(3, 10);
        assertThat(loop.shedder.isShedding()).isTrue();

        loop.closed = true;
        loop.readyClients = clients - loop.responses.size();
        loop.run(0, 45);
        assertThat(loop.run(0, 15)).isGreaterThan(0.9);
        assertThat(loop.rejected).isZero();
        assertThat(loop.shedder.isShedding()).isFalse();
    }

    /** A short pause in each second keeps the estimate from growing. */
    @Test
    void stopsRejectingThemAlsoIfItsCapacityWasMeasuredDuringStalls() {
        Loop loop = new Loop();
        for (int stall = 0; stall < 3; stall++) {
            loop.now += SECOND;
            loop.shedder.onTick(loop.now, SECOND);
        }
        loop.closed = true;
        loop.readyClients = 150;
        loop.pauses = true;
        loop.run(0, 3);
        assertThat(loop.rejected).isPositive();

        loop.run(0, 7);
        loop.run(0, 15);
        assertThat(loop.rejected).isZero();
    }

    @Test
    void withoutSheddingOverloadServesNobody() {
        Loop loop = new Loop(0);
        loop.run(3, 10);
        assertThat(loop.run(3, 10)).isZero();
        assertThat(loop.rejected).isZero();
    }

    @Test
    void lessImportantRequestsAreRejectedFirst() {
        Loop loop = new Loop();
        loop.criticalShare = 0.1;
        loop.lowShare = 0.5;
        loop.run(3, 15);
        loop.run(3, 20);
        assertThat(loop.served[Importance.CRITICAL.ordinal()]).isGreaterThan(95 * 3 * CAPACITY * 20 / 1000);
        assertThat(loop.served[Importance.NORMAL.ordinal()]).isGreaterThan(CAPACITY * 20 / 2);
        assertThat(loop.served[Importance.LOW.ordinal()]).isZero();
    }

    @Test
    void aPauseABurstAndAFullLoadCauseNoRejections() {
        Loop loop = new Loop();
        loop.run(0.05, 5);
        loop.now += 8 * SECOND;
        loop.run(0.05, 15);
        assertThat(loop.rejected).isZero();
        loop.run(2, 1);
        assertThat(loop.rejected).isZero();
        loop.run(0.2, 5);
        assertThat(loop.rejected).isZero();
        loop.run(0.95, 60);
        assertThat(loop.rejected).isZero();
    }
}
