package io.weir.node.dataplane.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.weir.node.dataplane.http2.StreamBreaches;
import io.weir.node.dataplane.http3.Http3Client.Request;
import io.weir.node.testkit.Logged;
import io.weir.node.testkit.NoLeaks;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What RFC 9114 forbids clients. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
class Http3RulesTest {
    private static Http3Gateway h3;
    private static Http3Client shared;
    private static Logged logged;

    @BeforeAll
    static void start() {
        logged = Logged.of("io");
        h3 = new Http3Gateway().listener("timeouts: { idle: 1h }");
        shared = h3.client();
    }

    @AfterAll
    static void stop() {
        shared.close();
        h3.close();
        logged.close();
        assertThat(logged.lines()).isEmpty();
    }

    private static Arguments row(String name, Consumer<Request> act) {
        return Arguments.of(name, act);
    }

    private static Request post(Request request, String... more) {
        return request.headers(Stream.concat(
                        Stream.of(":method", "POST", ":scheme", "https", ":authority", "example.com", ":path", "/"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    static Stream<Arguments> malformed() {
        return Stream.concat(
                StreamBreaches.malformedHeads().entrySet().stream()
                        .map(head -> row(
                                head.getKey(),
                                request -> request.headers(head.getValue().toArray(String[]::new)))),
                Stream.of(
                        row(
                                "less DATA than Content-Length",
                                request -> post(request, "content-length", "5").data("1234")),
                        row(
                                "more DATA than Content-Length",
                                request -> post(request, "content-length", "5").data("123456")),
                        row("a Content-Length without any DATA", request -> post(request, "content-length", "5")),
                        row(
                                "trailers before Content-Length is reached",
                                request -> post(request, "content-length", "5").headers("a", "b")),
                        row(
                                "trailers with a pseudo-header",
                                request -> post(request).headers(":path", "/")),
                        row("trailers with Connection", request -> post(request).headers("connection", "close")),
                        row(
                                "trailers with a name in capitals",
                                request -> post(request).headers("A", "b")),
                        row(
                                "trailers with a line feed",
                                request -> post(request).headers("a", "b\nc: d"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("malformed")
    void aMalformedRequestResetsItsStreamAndReachesNoBackend(String name, Consumer<Request> act) {
        int before = h3.backend.requests().size();
        Request request = shared.open();

        act.accept(request);

        request.end().assertReset(Http3ErrorCode.H3_MESSAGE_ERROR);
        assertThat(shared.get("/").status()).isEqualTo(200);
        assertThat(h3.backend.requests()).hasSize(before + 1);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
        DATA before HEADERS,             false, 000161,         H3_FRAME_UNEXPECTED
        SETTINGS on a request stream,    true,  0400,           H3_FRAME_UNEXPECTED
        a frame type of HTTP/2,          true,  0600,           H3_FRAME_UNEXPECTED
        DATA after trailers,             true,  01020000000161, H3_FRAME_UNEXPECTED
        the end within DATA,             true,  000561,         H3_FRAME_ERROR
        the end within HEADERS,          false, 010500,         H3_FRAME_ERROR
        a reference to a dynamic table,  false, 0103020080,     QPACK_DECOMPRESSION_FAILED
        a truncated literal,             false, 010400005f7f,   QPACK_DECOMPRESSION_FAILED
        """)
    void aBrokenFrameEndsTheConnection(String name, boolean afterHead, String hex, Http3ErrorCode code) {
        try (Http3Client client = h3.client()) {
            (afterHead ? post(client.open()) : client.open()).bytes(hex).end();

            assertThat(client.closeCode()).isEqualTo(code.code());
        }
    }

    @Test
    void anInvalidLengthOrAHugeHeadGetsAnErrorResponse() {
        assertThat(post(shared.open(), "content-length", "1", "content-length", "2")
                        .data("1")
                        .end()
                        .response()
                        .status())
                .isEqualTo(400);
        assertThat(shared.open().bytes("0180100000").response().status()).isEqualTo(431);
        // 8 KiB of references to the static table, which decode to a hundred times that
        assertThat(shared.open()
                        .bytes("0160020000" + "fa".repeat(8192))
                        .end()
                        .response()
                        .status())
                .isEqualTo(431);
    }

    @Test
    void readsFramesThatAreSplitAnywhere() {
        byte[] stream =
                HexFormat.of().parseHex("01030000d1" + "c00000000000002102ffff" + "0000" + "0040026162" + "01020000");
        for (int size = 1; size <= stream.length; size++) {
            StringBuilder seen = new StringBuilder();
            Http3FrameReader reader = new Http3FrameReader(
                    new Http3FrameReader.Sink() {
                        @Override
                        public void onHeaders(@Nullable ByteBuf section) {
                            seen.append('[')
                                    .append(ByteBufUtil.hexDump(section))
                                    .append(']');
                        }

                        @Override
                        public void onData(ByteBuf data) {
                            seen.append(data.toString(StandardCharsets.US_ASCII));
                        }

                        @Override
                        public void onError(Http3ErrorCode code, String reason) {
                            seen.append(code);
                        }
                    },
                    100);
            for (int at = 0; at < stream.length; at += size) {
                reader.read(Unpooled.wrappedBuffer(stream, at, Math.min(size, stream.length - at)));
            }
            assertThat(seen).hasToString("[0000d1]ab[0000]");
            assertThat(reader.isInFrame()).isFalse();
        }
    }

    @Test
    void ignoresUnknownFrames() {
        assertThat(post(shared.open().bytes("2101ff"))
                        .data("a")
                        .bytes("3f02ffff")
                        .data("b")
                        .end()
                        .response()
                        .body())
                .isEqualTo("ab");
    }

    @Test
    void aFloodOfWastedStreamsEndsTheConnection() {
        h3.listener("limits: { streams: 5000 }");
        try (Http3Client client = h3.client()) {
            List<Request> all = Stream.generate(client::open).limit(2000).toList();

            all.forEach(request -> request.headers("a", "b").end());

            assertThat(client.closeCode()).isEqualTo(Http3ErrorCode.H3_EXCESSIVE_LOAD.code());
        }
    }
}
