package io.weir.policy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.HttpBody;
import com.google.api.HttpBodyProto;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Duration;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.testkit.Seeds;
import io.weir.policy.grpc.BindingReader.MethodBinding;
import io.weir.policy.grpc.DescriptorFiles.InvalidDescriptorsException;
import io.weir.policy.grpc.TranscodedResponse.JsonStreamFormat;
import io.weir.policy.grpc.decide.BindingTable;
import io.weir.policy.grpc.decide.BindingTable.Found;
import io.weir.protocol.grpc.GrpcFrames;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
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

    private final Collected collected = new Collected();

    private static BindingTable<MethodBinding> bindings() {
        try {
            return BindingReader.read(Library.FILES, List.of("weir.test.Library"));
        } catch (InvalidDescriptorsException e) {
            throw new IllegalStateException(e);
        }
    }

    private static TranscodedResponse answer(String path) {
        return answer(((Found<MethodBinding>) BINDINGS.find("GET", path)).value());
    }

    private static TranscodedResponse answer(MethodBinding binding) {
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
                collected);
        response.onData(frame("a"), collected);
        assertThat(collected.status()).isZero();
        response.onEnd(Collected.trailers("grpc-status: 0", "x-more: 1"), collected);
        assertThat(collected.status()).isEqualTo(200);
        assertThat(collected.text()).isEqualTo("{\"title\":\"a\"}");
        assertThat(collected.lines())
                .isEqualTo("Content-Type: application/json\r\nContent-Length: 13\r\nX-Shelf: 1\r\ndate: now\r\n");
        assertThat(collected.isOver()).isTrue();
    }

    @Test
    void aLargeMessageIsWrittenByWorkers() {
        String title = "x".repeat(90_000);
        TranscodedResponse response = answer(UNARY);
        response.onHead(Collected.head(200, GRPC), collected);
        response.onData(frame(title), collected);
        response.onEnd(Collected.trailers("grpc-status: 0"), collected);
        assertThat(collected.isOver()).isFalse();
        collected.runLater();
        assertThat(collected.text()).isEqualTo("{\"title\":\"" + title + "\"}");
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
        response.onHead(Collected.head(200, GRPC), collected);
        response.onData(frame("x".repeat(90_000)), collected);
        response.onEnd(Collected.trailers("grpc-status: 0"), collected);
        collected.runLater();
        assertThat(collected.status()).isEqualTo(503);
        assertThat(collected.text()).contains("urn:weir:problem:overloaded", "\"traceId\":\"trace-1\"");
    }

    @Test
    void messagesOfAStreamAreToldOneByOne() {
        TranscodedResponse response = answer(STREAM);
        response.onHead(Collected.head(200, GRPC), collected);
        byte[] frame = frame("a");
        for (byte b : frame) {
            response.onData(new byte[] {b}, collected);
        }
        assertThat(collected.text()).isEqualTo("{\"title\":\"a\"}\n");
        assertThat(collected.isOver()).isFalse();
        response.onData(frame("b"), collected);
        assertThat(collected.text()).isEqualTo("{\"title\":\"a\"}\n{\"title\":\"b\"}\n");
        response.onEnd(Collected.trailers("grpc-status: 0"), collected);
        assertThat(collected.isOver()).isTrue();
    }

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
        200 | content-type: text/html            | The response is not gRPC: HTTP status 200
        200 |                                    | The response is not gRPC: HTTP status 200
        200 | content-type: application/grpc-web | The response is not gRPC: HTTP status 200
        200 | content-type: application/grpcx    | The response is not gRPC: HTTP status 200
        503 | content-type: application/grpc     | The response is not gRPC: HTTP status 503
        """)
    void whatIsNotGrpcIsABadResponse(int status, String line, String why) {
        answer(UNARY).onHead(line == null ? Collected.head(status) : Collected.head(status, line, "X-A: 1"), collected);
        isBad(why);
        assertThat(collected.lines()).doesNotContain("X-A");
    }

    private void isBad(String why) {
        assertThat(collected.isOver()).isTrue();
        assertThat(collected.status()).isEqualTo(502);
        assertThat(collected.text())
                .contains("\"type\":\"urn:weir:problem:bad-answer\"", "\"detail\":\"" + why + "\"", "request-1");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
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
        response.onHead(Collected.head(200, GRPC), collected);
        switch (kind) {
            case "compressed" -> response.onData(GrpcFrames.frame(GrpcFrames.COMPRESSED, new byte[3]), collected);
            case "flagged" -> response.onData(GrpcFrames.frame(2, new byte[3]), collected);
            case "web" -> response.onData(GrpcFrames.frame(GrpcFrames.TRAILERS, new byte[3]), collected);
            case "large" -> response.onData(new byte[] {0, 0, 1, (byte) 0x86, (byte) 0xa1}, collected);
            case "twice" -> response.onData(two(), collected);
            case "garbage" -> response.onData(GrpcFrames.frame(0, new byte[] {(byte) 0xff, (byte) 0xff}), collected);
            case "cut" -> response.onData(new byte[] {0, 0, 0, 0, 9, 1}, collected);
            default -> response.onData(new byte[0], collected);
        }
        if (!collected.isOver()) {
            response.onEnd(Collected.trailers("grpc-status: 0"), collected);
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

    @ParameterizedTest
    @CsvSource({"0, false", "13, true"})
    void aStreamOfHttpBodiesIsOneBody(int code, boolean cut) throws Exception {
        var method = MethodDescriptorProto.newBuilder()
                .setName("Download")
                .setInputType(".google.api.HttpBody")
                .setOutputType(".google.api.HttpBody")
                .setServerStreaming(true);
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName("files.proto")
                .addDependency("google/api/httpbody.proto")
                .addService(ServiceDescriptorProto.newBuilder().setName("Files").addMethod(method))
                .build();
        MethodBinding binding = new MethodBinding(
                FileDescriptor.buildFrom(file, new FileDescriptor[] {HttpBodyProto.getDescriptor()})
                        .getServices()
                        .getFirst()
                        .getMethods()
                        .getFirst(),
                List.of(),
                false,
                Optional.empty(),
                Optional.empty());
        TranscodedResponse response = answer(binding);
        response.onHead(Collected.head(200, GRPC), collected);
        for (String type : List.of("text/csv", "")) {
            HttpBody part = HttpBody.newBuilder()
                    .setContentType(type)
                    .setData(ByteString.copyFromUtf8("a,b\n"))
                    .build();
            response.onData(GrpcFrames.frame(0, part.toByteArray()), collected);
        }
        response.onEnd(Collected.trailers("grpc-status: " + code), collected);
        assertThat(collected.lines()).startsWith("Content-Type: text/csv\r\n");
        assertThat(collected.text()).isEqualTo("a,b\na,b\n");
        assertThat(collected.isCut()).isEqualTo(cut);
    }

    @Test
    void aStreamThatIsBadInItsMiddleIsCut() {
        TranscodedResponse response = answer(STREAM);
        response.onHead(Collected.head(200, GRPC), collected);
        response.onData(frame("a"), collected);
        response.onData(GrpcFrames.frame(2, new byte[3]), collected);
        assertThat(collected.isCut()).isTrue();
        assertThat(collected.text()).isEqualTo("{\"title\":\"a\"}\n");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        grpc-status: 5  | 404
        grpc-status: 14 | 503
        grpc-status: 99 | 500
        grpc-status: x  | 500
        x-a: 1          | 500
        """)
    void aCodeIsAStatusWhereverItStands(String line, int status) {
        TranscodedResponse response = answer(UNARY);
        response.onHead(Collected.head(200, GRPC, line, "grpc-message: no %C3%A4"), collected);
        if (!collected.isOver()) {
            response.onEnd(Collected.trailers("x-b: 1"), collected);
        }
        assertThat(collected.status()).isEqualTo(status);
        assertThat(collected.lines()).doesNotContain("grpc-");
        if (line.startsWith("grpc")) {
            assertThat(collected.text()).contains("\"detail\":\"no ä\"");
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
        response.onHead(Collected.head(200, GRPC, "grpc-status: 14", "grpc-status-details-bin: " + details), collected);
        assertThat(collected.lines()).contains("Retry-After: 3\r\n");
        assertThat(collected.text())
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
        long seed = Seeds.ofCommit();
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
