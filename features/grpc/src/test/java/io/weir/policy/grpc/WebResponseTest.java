package io.weir.policy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import io.weir.policy.grpc.WebCallFilter.WebResponse;
import io.weir.policy.grpc.WebCallFilter.WebType;
import io.weir.protocol.grpc.GrpcFrames;
import io.weir.protocol.grpc.GrpcWebForm;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers of backends in gRPC-Web, and its bodies as text. */
final class WebResponseTest {
    private static final String GRPC = "content-type: application/grpc";
    private final Collected collected = new Collected();

    private static WebResponse answer(boolean text) {
        return new WebResponse(new GrpcWebForm("application/grpc-web+proto", text));
    }

    private static String trailersOf(byte[] body, int from) {
        GrpcFrames frames = new GrpcFrames(10_000);
        frames.add(body, from, body.length - from);
        assertThat(frames.next()).isEqualTo(GrpcFrames.Found.MESSAGE);
        assertThat(frames.flags()).isEqualTo(GrpcFrames.TRAILERS);
        assertThat(frames.isEmpty()).isTrue();
        return new String(frames.message(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void messagesStayAndTrailersAreAFrameAtTheEnd() {
        WebResponse response = answer(false);
        response.onHead(Collected.head(200, GRPC, "x-a: 1", "content-length: 7"), collected);
        assertThat(collected.lines()).isEqualTo("Content-Type: application/grpc-web+proto\r\nx-a: 1\r\n");
        byte[] frame = GrpcFrames.frame(0, new byte[] {1, 2});
        response.onData(frame, collected);
        assertThat(collected.bytes()).isEqualTo(frame);
        response.onEnd(Collected.trailers("grpc-status: 0", "X-More: Yes: No"), collected);
        assertThat(trailersOf(collected.bytes(), frame.length)).isEqualTo("grpc-status: 0\r\nx-more: Yes: No\r\n");
        assertThat(collected.isOver()).isTrue();
    }

    @Test
    void aCodeInTheHeadIsAFrameAsWell() {
        answer(false).onHead(Collected.head(200, GRPC, "grpc-status: 5", "grpc-message: no", "x-a: 1"), collected);
        assertThat(trailersOf(collected.bytes(), 0)).isEqualTo("grpc-status: 5\r\ngrpc-message: no\r\nx-a: 1\r\n");
        assertThat(collected.lines()).contains("x-a: 1").doesNotContain("grpc-status");
        assertThat(collected.isOver()).isTrue();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"200, 2", "503, 14", "404, 12", "401, 16"})
    void whatIsNotGrpcIsACode(int status, int code) {
        answer(false).onHead(Collected.head(status, "content-type: text/html", "x-a: 1"), collected);
        assertThat(collected.status()).isEqualTo(200);
        assertThat(trailersOf(collected.bytes(), 0)).startsWith("grpc-status: " + code + "\r\n");
    }

    @Test
    void compressedMessagesKeepTheNameOfTheirEncoding() {
        answer(false).onHead(Collected.head(200, GRPC, "grpc-encoding: gzip", "grpc-accept-encoding: gzip"), collected);
        assertThat(collected.lines()).contains("grpc-encoding: gzip\r\n", "grpc-accept-encoding: gzip\r\n");
    }

    @ParameterizedTest(name = "after {0} bytes")
    @CsvSource({"1, true", "4, true", "5, true", "304, true", "305, false", "306, true", "610, false"})
    void trailersNeverInterruptAMessage(int sent, boolean cut) {
        WebResponse response = answer(false);
        response.onHead(Collected.head(200, GRPC), collected);
        byte[] frame = GrpcFrames.frame(0, new byte[300]);
        for (int i = 0; i < sent; i++) {
            response.onData(new byte[] {frame[i % frame.length]}, collected);
        }
        response.onEnd(Collected.trailers("grpc-status: 4"), collected);
        assertThat(collected.isCut()).isEqualTo(cut);
    }

    @Test
    void anEndWithoutACodeIsOne() {
        WebResponse response = answer(false);
        response.onHead(Collected.head(200, GRPC), collected);
        response.onEnd(new byte[0], collected);
        assertThat(trailersOf(collected.bytes(), 0)).startsWith("grpc-status: 2\r\n");
    }

    @Test
    void asTextEachPartIsAPieceOfItsOwn() {
        WebResponse response = answer(true);
        response.onHead(Collected.head(200, GRPC), collected);
        response.onData(new byte[] {0}, collected);
        response.onData(new byte[] {0, 0}, collected);
        assertThat(collected.text()).isEqualTo("AA==AAA=");
        response.onData(new byte[] {0, 0}, collected);
        response.onEnd(Collected.trailers("grpc-status: 0"), collected);
        byte[] decoded = Objects.requireNonNull(WebBodyFilter.decodeText(collected.bytes()));
        assertThat(decoded).startsWith(0, 0, 0);
        assertThat(trailersOf(decoded, 5)).isEqualTo("grpc-status: 0\r\n");
    }

    @Test
    void piecesOfTextAreReadHoweverTheyWereCut() {
        long seed = Seeds.ofCommit();
        Random random = new Random(seed);
        for (int turn = 0; turn < 1_000; turn++) {
            byte[] bytes = new byte[random.nextInt(60)];
            random.nextBytes(bytes);
            StringBuilder text = new StringBuilder();
            int at = 0;
            while (at < bytes.length) {
                int length = Math.min(bytes.length - at, 1 + random.nextInt(20));
                byte[] piece = java.util.Arrays.copyOfRange(bytes, at, at + length);
                text.append(Base64.getEncoder().encodeToString(piece));
                at += length;
            }
            assertThat(WebBodyFilter.decodeText(text.toString().getBytes(StandardCharsets.US_ASCII)))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(textBlock = """
        'A',      one character
        'AA=A',   padding in the middle
        '====',   padding alone
        'AA A',   a space
        'AA-_',   another alphabet
        'AA==A',  something behind
        """)
    void whatIsNoTextIsNone(String text, String reason) {
        assertThat(WebBodyFilter.decodeText(text.getBytes(StandardCharsets.US_ASCII)))
                .as(reason)
                .isNull();
    }

    @ParameterizedTest(name = "{0}: {4}")
    @CsvSource(delimiter = '|', textBlock = """
        application/grpc-web              | true  | false | application/grpc       | nothing is said of messages
        application/grpc-web+proto        | true  | false | application/grpc+proto | the usual one
        application/grpc-web-text         | true  | true  | application/grpc       | as text
        application/grpc-web-text+proto   | true  | true  | application/grpc+proto | as text
        application/grpc-web+x.y-1        | true  | false | application/grpc+x.y-1 | messages of another kind
        application/grpc                  | false | false |                        | gRPC itself
        application/grpc-webs             | false | false |                        | another type
        application/grpc-web-texts        | false | false |                        | another type
        application/grpc-web+             | false | false |                        | a kind without a name
        application/grpc-web+a, text/html | false | false |                        | two types
        application/json                  | false | false |                        | another type
        """)
    void callsAreKnownByTheirType(String type, boolean call, boolean text, String grpc, String reason) {
        WebType parsed = WebType.parse(type);
        assertThat(parsed != null).as(reason).isEqualTo(call);
        if (parsed != null) {
            assertThat(parsed.text()).as(reason).isEqualTo(text);
            assertThat(parsed.grpc()).as(reason).isEqualTo(grpc);
        }
    }
}
