package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.RecentRequests;
import io.weir.node.state.RecentRequests.Cursor;
import io.weir.node.state.RecentRequests.Page;
import io.weir.node.state.RecentRequests.Request;
import io.weir.node.testkit.Allocations;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.RequestParser;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RequestRingTest {
    private final RequestRing ring = new RequestRing(new WallClock(InstantSource.system()));

    private static void write(RequestRing.Writer loop, int from, int to) {
        SampleExchange exchange = new SampleExchange();
        for (int i = from; i < to; i++) {
            exchange.head = SampleHead.get(path(i));
            exchange.bytesOut = i;
            loop.add(exchange);
        }
    }

    private static String path(long number) {
        return "/" + number + "x".repeat((int) number % 400);
    }

    @Test
    void keepsTheLastTenThousandEvenOfOneLoopAmongSeveral() {
        ring.forLoop();
        write(ring.forLoop(), 0, 25_000);
        Page page = ring.after(Cursor.START, _ -> true, Integer.MAX_VALUE);
        assertThat(page.requests()).hasSizeBetween(10_000, 10_200);
        assertThat(page.requests().stream().mapToLong(Request::bytesOut).toArray())
                .isEqualTo(LongStream.range(page.lost(), 25_000).toArray());
    }

    @Test
    void aReaderGetsEachRequestIntactAndOnceOrCountsItAsLost() {
        CompletableFuture<?> writing = CompletableFuture.allOf(
                CompletableFuture.runAsync(() -> write(ring.forLoop(), 0, 100_000)),
                CompletableFuture.runAsync(() -> write(ring.forLoop(), 100_000, 200_000)));
        Set<Long> seen = new HashSet<>();
        long lost = 0;
        for (Cursor at = Cursor.START; !writing.isDone() || !at.equals(ring.end()); ) {
            Page page = ring.after(at, _ -> true, 100);
            assertThat(page.requests())
                    .allMatch(
                            request -> request.path().equals(path(request.bytesOut())) && seen.add(request.bytesOut()));
            lost += page.lost();
            at = page.next();
        }
        assertThat(seen.size() + lost).isEqualTo(200_000);
    }

    @Test
    void cutsLongPathsAndWritesIpv6AsTheAccessLogDoes() {
        SampleExchange exchange = new SampleExchange();
        exchange.head = new SampleHead(
                Method.OTHER,
                "h",
                "/".repeat(5000),
                "key=1",
                HexFormat.of().parseHex("20010db8000000000000000000000001"));
        ring.forLoop().add(exchange);
        assertThat(ring.all().getFirst().path()).hasSize(RecentRequests.MAX_PATH);
        assertThat(ring.all().getFirst().client()).isEqualTo("2001:db8::1");
    }

    @Test
    void allocatesNothingOnceItIsFull() {
        ParsedRequest head = new ParsedRequest(256);
        assertThat(new RequestParser(head).parseWhole(Octets.ascii("GET /a HTTP/1.1\r\nHost: h\r\n\r\n")))
                .isTrue();
        SampleExchange exchange = new SampleExchange();
        exchange.head = head;
        RequestRing.Writer loop = ring.forLoop();
        assertThat(Allocations.leastOf(() -> {
                    for (int i = 0; i < 200; i++) {
                        loop.add(exchange);
                    }
                }))
                .isZero();
    }
}
