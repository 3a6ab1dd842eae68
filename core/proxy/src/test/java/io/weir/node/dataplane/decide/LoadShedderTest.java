package io.weir.node.dataplane.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Importance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A simulated event loop that can serve 500 requests a second. Each turn handles all that was ready at its start, in random order. */
@SuppressWarnings("EnumOrdinal") // counts by importance
class LoadShedderTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;
    private static final long MAX_LAG = 500 * MILLI;
    private static final long COST = 2 * MILLI;
    private static final long TICK = 17 * MILLI;
    private static final int CAPACITY = 500;

    private record Response(long readyAt, Loop.Request request) {}

    private static final class Loop implements LoadShedder.Clock {
        final LoadShedder shedder;
        final SplittableRandom random = new SplittableRandom(1);
        final Queue<Response> responses = new PriorityQueue<>(Comparator.comparingLong(Response::readyAt));
        final Queue<Request> sent = new ArrayDeque<>();

        /** Within 2 s, by importance. */
        int[] served = new int[3];

        int rejected;
        long shortestRejection = Long.MAX_VALUE;
        long now = -5 * SECOND;
        long cpu;
        long cpuAtTick;
        long arrival = now;
        long due = now;
        long turnEnd;

        long cost = COST;

        /** In percent of a request: a rejection, of which half is reading; and all that comes before the backend is called. */
        int rejectionCost = 2;

        int earlyCost = 100;

        /** The loop gets one part in so many of a processor. */
        int share = 1;

        long backend = 10 * MILLI;
        boolean handshakes;
        double criticalShare;
        double lowShare;
        int retries;

        /** The clients have so many connections, and send nothing while all are in use. */
        int maxOpen = Integer.MAX_VALUE;

        /** Of each turn, for long downloads. */
        long streaming;

        int maxInProgress = Integer.MAX_VALUE;

        /** A fixed number of clients send the requests, each one at a time. */
        boolean closed;

        Loop(long maxLag) {
            shedder = new LoadShedder(maxLag, this, () -> turnEnd = now);
        }

        Loop() {
            this(MAX_LAG);
        }

        final class Request extends WaitingList.Entry {
            final long sentAt;
            final Importance importance;
            final int attempt;
            boolean needsHandshake = handshakes;

            Request(long sentAt, Importance importance, int attempt) {
                this.sentAt = sentAt;
                this.importance = importance;
                this.attempt = attempt;
            }

            @Override
            protected void serve() {
                if (needsHandshake) {
                    work(earlyCost - rejectionCost);
                    needsHandshake = false;
                    sent.add(this);
                } else {
                    work(handshakes ? 0 : earlyCost - rejectionCost / 2);
                    responses.add(new Response(now + random.nextLong(backend / 2, backend * 3 / 2), this));
                }
            }

            @Override
            protected void reject() {
                work(rejectionCost / 2);
                rejected++;
                shortestRejection = Math.min(shortestRejection, now - sentAt);
                if (closed || attempt < retries) {
                    sent.add(new Request(now, importance, attempt + 1));
                }
            }
        }

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long cpuNanos() {
            return cpu;
        }

        void work(int percent) {
            spend(cost * percent / 100);
        }

        void spend(long nanos) {
            cpu += nanos;
            now += nanos * share;
        }

        void connect(int clients) {
            closed = true;
            for (int i = 0; i < clients; i++) {
                sent.add(new Request(now, Importance.NORMAL, 0));
            }
        }

        /** The share of the capacity that was served within 2 s. */
        double run(double load, int seconds) {
            served = new int[3];
            rejected = 0;
            long start = now;
            while (now < start + seconds * SECOND) {
                long turn = now;
                arrive(load);
                handleSockets();
                if (now >= due) {
                    shedder.onLag(lag());
                    cpuAtTick = cpu;
                    due = now + TICK;
                }
                if (shedder.isBehind() && now >= turnEnd) {
                    turnEnd = now + LoadShedder.MIN_TURN;
                    shedder.endTurn();
                }
                now = Math.max(now, turn + MILLI / 10);
            }
            return (served[0] + served[1] + served[2]) * (double) COST / (now - start);
        }

        private long lag() {
            return LoadShedder.ownLag(now - due, cpu - cpuAtTick);
        }

        private void arrive(double load) {
            if (load == 0) {
                arrival = now;
            }
            for (;
                    load > 0 && arrival <= now;
                    arrival += (long) (random.nextExponential() * SECOND / load / CAPACITY)) {
                double draw = random.nextDouble();
                Importance importance = draw < criticalShare
                        ? Importance.CRITICAL
                        : draw < criticalShare + lowShare ? Importance.LOW : Importance.NORMAL;
                if (sent.size() + shedder.waiting() + responses.size() < maxOpen) {
                    sent.add(new Request(arrival, importance, 0));
                }
            }
        }

        private void handleSockets() {
            Queue<Request> ready = new ArrayDeque<>();
            while (!responses.isEmpty() && responses.peek().readyAt <= now) {
                ready.add(responses.remove().request);
            }
            for (int unread = sent.size(); unread + ready.size() > 0; ) {
                if (random.nextInt(unread + ready.size()) < unread) {
                    unread--;
                    read(sent.remove());
                } else {
                    respond(ready.remove());
                }
            }
            spend(streaming);
            shedder.onStreaming();
        }

        private void read(Request request) {
            work(rejectionCost / 2);
            shedder.onLag(lag());
            if (shedder.waiting() + responses.size() >= maxInProgress) {
                request.reject();
                shedder.onRead();
            } else if (!shedder.isBehind()) {
                request.serve();
            } else if (request.needsHandshake) {
                shedder.addHandshake(request);
            } else {
                shedder.addRequest(request, request.importance);
            }
        }

        private void respond(Request request) {
            work(100 - earlyCost);
            shedder.onEnded();
            served[request.importance.ordinal()] += closed || now - request.sentAt < 2 * SECOND ? 1 : 0;
            if (closed) {
                sent.add(new Request(now, request.importance, 0));
            }
        }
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
        loop.earlyCost = earlyPercent;
        loop.backend = backendMillis * MILLI;
        loop.handshakes = handshakes;
        loop.run(load, 15);
        assertThat(loop.run(load, 30)).isGreaterThan(0.9);
        assertThat(loop.shortestRejection).isGreaterThanOrEqualTo(MAX_LAG);
        assertThat(loop.shedder.isShedding()).isTrue();

        loop.run(0.7, 2);
        loop.run(0.7, 15);
        assertThat(loop.rejected).isZero();
        assertThat(loop.shedder.isShedding()).isFalse();
    }

    /** For 20 s, everything costs four times as much, as on a new node. */
    @ParameterizedTest
    @CsvSource({"0.5, 0, 5", "0.5, 3, 6", "0.8, 2, 15"})
    void recoversFromAColdStartAlthoughARejectionCostsHalfARequest(double load, int retries, int seconds) {
        Loop loop = new Loop();
        loop.rejectionCost = 50;
        loop.earlyCost = 50;
        loop.retries = retries;
        loop.maxOpen = 1000;
        loop.cost = 4 * COST;
        loop.run(load, 20);
        assertThat(loop.rejected).isPositive();

        loop.cost = COST;
        loop.run(load, seconds);
        assertThat(loop.run(load, 30)).isGreaterThan(0.95 * load);
        assertThat(loop.rejected).isZero();
    }

    /** With the last two, most requests find no memory and are rejected at once. */
    @ParameterizedTest
    @CsvSource({"150, 100000, 0.99", "400, 100000, 0.8", "1000, 100000, 0.8", "700, 300, 0.8", "5000, 3000, 0.8"})
    void clientsThatAskAgainAtOnceLeaveMostOfTheCapacity(int clients, int maxInProgress, double share) {
        Loop loop = new Loop();
        loop.rejectionCost = 50;
        loop.earlyCost = 50;
        loop.maxInProgress = maxInProgress;
        loop.cost = 4 * COST;
        loop.connect(clients);
        loop.run(0, 20);

        loop.cost = COST;
        loop.run(0, 20);
        assertThat(loop.run(0, 60)).isGreaterThan(share);
    }

    /** All of them are 160 to 400 ms of work, which is not too long. */
    @ParameterizedTest
    @CsvSource({"80, 100", "200, 100", "200, 20"})
    void stopsRejectingClientsThatWaitForTheirResponses(int clients, int earlyPercent) {
        Loop loop = new Loop();
        loop.earlyCost = earlyPercent;
        loop.connect(clients);
        loop.cost = 10 * COST;
        loop.run(0, 10);
        assertThat(loop.rejected).isPositive();

        loop.cost = COST;
        loop.run(0, 2);
        assertThat(loop.run(0, 15)).isGreaterThan(0.95);
        assertThat(loop.rejected).isZero();
    }

    @Test
    void servesCheapRequestsAtOnceAfterAnOverloadOfExpensiveOnes() {
        Loop loop = new Loop();
        loop.earlyCost = 20;
        loop.run(3, 10);

        loop.cost = COST / 20;
        loop.run(10, 2);
        assertThat(loop.run(10, 3)).isGreaterThan(9.5);
        assertThat(loop.rejected).isZero();
    }

    @Test
    void aLoopThatSharesItsProcessorServesWhatItCan() {
        Loop loop = new Loop();
        loop.earlyCost = 20;
        loop.share = 2;
        loop.run(2, 10);
        assertThat(loop.run(2, 20)).isGreaterThan(0.44);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 300})
    void longDownloadsCauseNoRejections(int millisEachTurn) {
        Loop loop = new Loop();
        loop.streaming = millisEachTurn * MILLI;
        loop.run(0.3, 5);
        assertThat(loop.run(0.3, 20)).isGreaterThan(0.27);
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
    void aPauseAShortBurstAndAFullLoadCauseNoRejections() {
        Loop loop = new Loop();
        loop.run(0.05, 5);
        loop.now += 8 * SECOND;
        loop.run(0.05, 15);
        assertThat(loop.rejected).isZero();
        loop.run(1.4, 1);
        assertThat(loop.rejected).isZero();
        loop.run(0.2, 5);
        assertThat(loop.rejected).isZero();
        assertThat(loop.shedder.isBehind()).isFalse();
        loop.run(0.95, 60);
        assertThat(loop.rejected).isZero();
    }

    @Test
    void onlyAWaitOfAFewTurnsOfALoopThatIsBehindIsItsOwn() {
        Loop loop = new Loop();
        assertThat(loop.shedder.explainsWaitSince(loop.shedder.turn())).isFalse();
        loop.shedder.onLag(SECOND);
        long turn = loop.shedder.turn();
        for (boolean expected : List.of(true, true, false)) {
            loop.shedder.endTurn();
            assertThat(loop.shedder.explainsWaitSince(turn)).isEqualTo(expected);
        }
    }

    @Test
    void aPauseDoesNotCountAsWaiting() {
        Loop loop = new Loop();
        loop.connect(200);
        loop.run(0, 3);
        assertThat(loop.shedder.waiting()).isGreaterThan(LoadShedder.MIN_WAITING_TO_REJECT);
        loop.now += 8 * SECOND;
        loop.run(0, 3);
        assertThat(loop.rejected).isZero();
    }

    @Test
    void aFewSlowRequestsAreNoOverload() {
        Loop loop = new Loop();
        loop.cost = 100 * MILLI;
        loop.connect(LoadShedder.MIN_WAITING_TO_REJECT - 1);
        loop.run(0, 30);
        assertThat(loop.rejected).isZero();
    }

    @Test
    void aRequestThatHasLeftIsNeitherServedNorRejected() {
        Loop loop = new Loop();
        loop.shedder.onLag(SECOND);
        List<Loop.Request> requests = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            requests.add(loop.new Request(loop.now, Importance.NORMAL, 0));
            loop.shedder.addRequest(requests.get(i), Importance.NORMAL);
        }
        List.of(0, 2, 4).forEach(i -> requests.get(i).leave());
        loop.run(0, 1);
        assertThat(loop.served).containsExactly(0, 2, 0);
        assertThat(loop.rejected).isZero();
    }
}
