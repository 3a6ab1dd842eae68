package io.weir.policy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.RequestIds;
import io.weir.policy.grpc.BindingReader.MethodBinding;
import io.weir.policy.grpc.DescriptorFiles.InvalidDescriptorsException;
import io.weir.policy.grpc.TranscodedResponse.JsonStreamFormat;
import io.weir.policy.grpc.decide.BindingTable;
import io.weir.policy.grpc.decide.BindingTable.Found;
import io.weir.protocol.grpc.GrpcFrames;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers of backends, good and bad ones, as JSON. */
final class TranscodedResponseTest {
    private static final String GRPC = "content-type: application/grpc";
    private static final String UNARY = "/v1/books/a";
    private static final String STREAM = "/v1/shelves/a/books:watch";
    private static final BindingTable<MethodBinding> BINDINGS = bindings();

    private static final BoundedWork WORKERS = new BoundedWork(Runnable::run, 1, 1);

    private final Collected told = new Collected();

    private static BindingTable<MethodBinding> bindings() {
        try {
            return BindingReader.read(Library.FILES, List.of("weir.test.Library"));
        } catch (InvalidDescriptorsException e) {
            throw new IllegalStateException(e);
        }
    }

    private static TranscodedResponse answer(String path) {
        MethodBinding binding = ((Found<MethodBinding>) BINDINGS.find("GET", path)).value();
        return new TranscodedResponse(
                binding,
                new MessageWriter(Library.TYPES, false),
                100_000,
                JsonStreamFormat.LINES,
                new RequestIds("request-1", "trace-1"),
                WORKERS);
    }

    private static byte[] frame(String title) {
        return GrpcFrames.frame(0, LibraryBackend.book(title));
    }

    @Test
    void aMessageIsToldWhenItIsKnownToBeAll() {
        TranscodedResponse response = answer(UNARY);
        response.onHead(
                Collected.head(
                        200, GRPC, "X-Shelf: 1", "grpc-encoding: identity", "content-encoding: gzip", "date: now"),
                told);
        response.onData(frame("a"), told);
        assertThat(told.status()).isZero();
        response.onEnd(Collected.trailers("grpc-status: 0", "x-more: 1"), told);
        assertThat(told.status()).isEqualTo(200);
        assertThat(told.text()).isEqualTo("{\"title\":\"a\"}");
        assertThat(told.lines())
                .isEqualTo("Content-Type: application/json\r\nContent-Length: 13\r\nX-Shelf: 1\r\ndate: now\r\n");
        assertThat(told.isOver()).isTrue();
    }

    @Test
    void aLargeMessageIsWrittenByWorkers() {
        String title = "x".repeat(90_000);
        TranscodedResponse response = answer(UNARY);
        response.onHead(Collected.head(200, GRPC), told);
        response.onData(frame(title), told);
        response.onEnd(Collected.trailers("grpc-status: 0"), told);
        assertThat(told.isOver()).isFalse();
        told.runLater();
        assertThat(told.text()).isEqualTo("{\"title\":\"" + title + "\"}");
    }

    @Test
    void aLargeMessageIsNotWrittenWhereWorkersHaveTooMuchToDo() {
        MethodBinding binding = ((Found<MethodBinding>) BINDINGS.find("GET", UNARY)).value();
        BoundedWork busy = new BoundedWork(Runnable::run, 1, 0);
        TranscodedResponse response = new TranscodedResponse(
                binding,
                new MessageWriter(Library.TYPES, false),
                100_000,
                JsonStreamFormat.LINES,
                new RequestIds("request-1", "trace-1"),
                busy);
        response.onHead(Collected.head(200, GRPC), told);
        response.onData(frame("x".repeat(90_000)), told);
        response.onEnd(Collected.trailers("grpc-status: 0"), told);
        told.runLater();
        assertThat(told.status()).isEqualTo(503);
        assertThat(told.text()).contains("urn:weir:problem:overloaded", "\"traceId\":\"trace-1\"");
    }

    @Test
    void messagesOfAStreamAreToldOneByOne() {
        TranscodedResponse response = answer(STREAM);
        response.onHead(Collected.head(200, GRPC), told);
        byte[] frame = frame("a");
        for (byte b : frame) {
            response.onData(new byte[] {b}, told);
        }
        assertThat(told.text()).isEqualTo("{\"title\":\"a\"}\n");
        assertThat(told.isOver()).isFalse();
        response.onData(frame("b"), told);
        assertThat(told.text()).isEqualTo("{\"title\":\"a\"}\n{\"title\":\"b\"}\n");
        response.onEnd(Collected.trailers("grpc-status: 0"), told);
        assertThat(told.isOver()).isTrue();
    }

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        200 | content-type: text/html            | The response is not gRPC: HTTP status 200
        200 |                                    | The response is not gRPC: HTTP status 200
        200 | content-type: application/grpc-web | The response is not gRPC: HTTP status 200
        200 | content-type: application/grpcx    | The response is not gRPC: HTTP status 200
        503 | content-type: application/grpc     | The response is not gRPC: HTTP status 503
        """)
    void whatIsNotGrpcIsABadResponse(int status, String line, String why) {
        answer(UNARY).onHead(line == null ? Collected.head(status) : Collected.head(status, line, "X-A: 1"), told);
        isBad(why);
        assertThat(told.lines()).doesNotContain("X-A");
    }

    private void isBad(String why) {
        assertThat(told.isOver()).isTrue();
        assertThat(told.status()).isEqualTo(502);
        assertThat(told.text())
                .contains("\"type\":\"urn:weir:problem:bad-answer\"", "\"detail\":\"" + why + "\"", "request-1");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        compressed  | A message is compressed, which was not requested
        flagged     | The response has malformed frames
        web         | A message is compressed, which was not requested
        large       | A message is larger than policies[].transcode.max-message
        twice       | The response has more than one message
        garbage     | The response message is not a valid weir.test.Book
        cut         | The response ends within a message
        none        | The response has no message
        """)
    void aBadMessageIsABadResponse(String kind, String why) {
        TranscodedResponse response = answer(UNARY);
        response.onHead(Collected.head(200, GRPC), told);
        switch (kind) {
            case "compressed" -> response.onData(GrpcFrames.frame(GrpcFrames.COMPRESSED, new byte[3]), told);
            case "flagged" -> response.onData(GrpcFrames.frame(2, new byte[3]), told);
            case "web" -> response.onData(GrpcFrames.frame(GrpcFrames.TRAILERS, new byte[3]), told);
            case "large" -> response.onData(new byte[] {0, 0, 1, (byte) 0x86, (byte) 0xa1}, told);
            case "twice" -> response.onData(two(), told);
            case "garbage" -> response.onData(GrpcFrames.frame(0, new byte[] {(byte) 0xff, (byte) 0xff}), told);
            case "cut" -> response.onData(new byte[] {0, 0, 0, 0, 9, 1}, told);
            default -> response.onData(new byte[0], told);
        }
        if (!told.isOver()) {
            response.onEnd(Collected.trailers("grpc-status: 0"), told);
        }
        isBad(why);
    }

    private static byte[] two() {
        byte[] one = frame("a");
        byte[] both = new byte[one.length * 2];
        System.arraycopy(one, 0, both, 0, one.length);
        System.arraycopy(one, 0, both, one.length, one.length);
        return both;
    }

    @Test
    void aStreamThatIsBadInItsMiddleIsCut() {
        TranscodedResponse response = answer(STREAM);
        response.onHead(Collected.head(200, GRPC), told);
        response.onData(frame("a"), told);
        response.onData(GrpcFrames.frame(2, new byte[3]), told);
        assertThat(told.isCut()).isTrue();
        assertThat(told.text()).isEqualTo("{\"title\":\"a\"}\n");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        grpc-status: 5  | 404
        grpc-status: 14 | 503
        grpc-status: 99 | 500
        grpc-status: x  | 500
        x-a: 1          | 500
        """)
    void aCodeIsAStatusWhereverItStands(String line, int status) {
        TranscodedResponse response = answer(UNARY);
        response.onHead(Collected.head(200, GRPC, line, "grpc-message: no %C3%A4"), told);
        if (!told.isOver()) {
            response.onEnd(Collected.trailers("x-b: 1"), told);
        }
        assertThat(told.status()).isEqualTo(status);
        assertThat(told.lines()).doesNotContain("grpc-");
        if (line.startsWith("grpc")) {
            assertThat(told.text()).contains("\"detail\":\"no ä\"");
        }
    }

    @Test
    void aBackendMaySayWhenToComeAgain() {
        Status status = Status.newBuilder()
                .addDetails(Any.pack(RetryInfo.newBuilder()
                        .setRetryDelay(Duration.newBuilder().setSeconds(2).setNanos(1))
                        .build()))
                .build();
        String details = Base64.getEncoder().withoutPadding().encodeToString(status.toByteArray());
        TranscodedResponse response = answer(UNARY);
        response.onHead(Collected.head(200, GRPC, "grpc-status: 14", "grpc-status-details-bin: " + details), told);
        assertThat(told.lines()).contains("Retry-After: 3\r\n");
        assertThat(told.text())
                .contains(
                        "\"details\":[{\"@type\":\"type.googleapis.com/google.rpc.RetryInfo\",\"retryDelay\":\"2.000000001s\"}]");
    }

    @Test
    void detailsThatAreNoneAreLeftOut() {
        for (String details : List.of("!", "AAAA", "CgU=")) {
            Collected one = new Collected();
            answer(UNARY)
                    .onHead(Collected.head(200, GRPC, "grpc-status: 3", "grpc-status-details-bin: " + details), one);
            assertThat(one.status()).isEqualTo(400);
            assertThat(one.text()).doesNotContain("details");
        }
    }

    @Test
    void anyBytesComeToOneEnd() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int turn = 0; turn < 3_000; turn++) {
            Collected one = new Collected();
            TranscodedResponse response = answer(random.nextBoolean() ? UNARY : STREAM);
            response.onHead(Collected.head(200, GRPC), one);
            for (int part = random.nextInt(4); part > 0 && !one.isOver(); part--) {
                byte[] bytes = random.nextBoolean() ? frame("a") : new byte[random.nextInt(20)];
                if (random.nextInt(3) == 0 && bytes.length > 0) {
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
                }
                response.onData(bytes, one);
            }
            if (!one.isOver()) {
                response.onEnd(Collected.trailers("grpc-status: " + random.nextInt(3)), one);
            }
            assertThat(one.isOver()).as("seed %d", seed).isTrue();
        }
    }
}
