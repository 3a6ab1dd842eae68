package io.weir.policy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.grpc.BindingReader.MethodBinding;
import io.weir.policy.grpc.MessageWriter.UnrepresentableException;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.grpc.GrpcFrames;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Translates a gRPC response to JSON: a unary message whole, a stream message by message, an error as a problem. The
 * head is delayed until a message or status arrives, so that errors get an HTTP status.
 */
final class TranscodedResponse implements ResponseTranslation {
    /** Takes about a millisecond on the loop. Larger unary messages go to a worker; streamed ones never do. */
    private static final int SMALL = 32 * 1024;

    private static final int OK = 200;
    private static final String BYTES = "application/octet-stream";
    private static final Problem BAD_RESPONSE = Problem.of(502, "bad-answer", "Invalid upstream response");

    private final MethodBinding binding;
    private final MessageWriter messages;
    private final BoundedWork workers;
    private final GrpcFrames frames;
    private final JsonStreamFormat form;
    private final RequestIds ids;
    private CallMetadata head = CallMetadata.of(new byte[0]);
    private byte @Nullable [] only;
    private boolean begun;

    /** @param maxBytes of one message */
    TranscodedResponse(
            MethodBinding binding,
            MessageWriter messages,
            int maxBytes,
            JsonStreamFormat form,
            RequestIds ids,
            BoundedWork workers) {
        this.binding = binding;
        this.messages = messages;
        this.frames = new GrpcFrames(maxBytes);
        this.form = form;
        this.ids = ids;
        this.workers = workers;
    }

    private boolean streams() {
        return binding.method().isServerStreaming();
    }

    @Override
    public void onHead(ParsedResponse response, Response to) {
        head = CallMetadata.of(response);
        if (response.status() != OK || !head.isGrpc()) {
            bad("The response is not gRPC: HTTP status " + response.status(), to);
        } else if (head.code() != null) {
            ended(head, to);
        }
    }

    @Override
    public void onData(byte[] data, Response to) {
        frames.add(data, 0, data.length);
        try {
            messages(to);
        } catch (UnrepresentableException e) {
            bad("The response message " + e.getMessage(), to);
        } catch (InvalidProtocolBufferException _) {
            bad(
                    "The response message is not a valid "
                            + binding.method().getOutputType().getFullName(),
                    to);
        }
    }

    private void messages(Response to) throws InvalidProtocolBufferException, UnrepresentableException {
        while (true) {
            switch (frames.next()) {
                case NOTHING -> {
                    return;
                }
                case TOO_LARGE -> {
                    bad("A message is larger than policies[].transcode.max-message", to);
                    return;
                }
                case MALFORMED -> {
                    bad("The response has malformed frames", to);
                    return;
                }
                case MESSAGE -> {
                    if (!message(to)) {
                        return;
                    }
                }
            }
        }
    }

    /** Returns false if the response has ended. */
    private boolean message(Response to) throws InvalidProtocolBufferException, UnrepresentableException {
        if (frames.flags() != 0) {
            bad("A message is compressed, which was not requested", to);
            return false;
        }
        if (streams()) {
            Message message = parsed(frames.message());
            if (binding.returnsRaw()) {
                RawBody part = raw(message);
                begin(part.contentType(), to);
                to.body(part.data());
            } else {
                byte[] line = form.message(json(message));
                begin(form.contentType(), to);
                to.body(line);
            }
            return true;
        }
        if (only != null) {
            bad("The response has more than one message", to);
            return false;
        }
        only = frames.message();
        return true;
    }

    private void begin(String contentType, Response to) {
        if (!begun) {
            begun = true;
            to.head(OK, lines(contentType, -1, "Cache-Control: no-cache\r\nVary: Accept\r\n"));
        }
    }

    private byte[] lines(String contentType, long length, String more) {
        String counted = length < 0 ? "" : "Content-Length: " + length + "\r\n";
        return ("Content-Type: " + contentType + "\r\n" + counted + head.others() + more)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private Message parsed(byte[] message) throws InvalidProtocolBufferException {
        return DynamicMessage.parseFrom(binding.method().getOutputType(), message);
    }

    private byte[] json(Message message) throws UnrepresentableException {
        return binding.response().isPresent()
                ? messages.json(message, binding.response().get())
                : messages.json(message);
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        ended(CallMetadata.of(trailers), to);
    }

    private void ended(CallMetadata fields, Response to) {
        GrpcCode code = fields.code() == null ? GrpcCode.UNKNOWN : fields.code();
        if (code != GrpcCode.OK) {
            failed(CallProblem.of(fields, code, messages, ids), to);
        } else if (!frames.isEmpty()) {
            bad("The response ends within a message", to);
        } else if (streams()) {
            begin(binding.returnsRaw() ? BYTES : form.contentType(), to);
            to.end();
        } else if (only == null) {
            bad("The response has no message", to);
        } else {
            whole(only, to);
        }
    }

    private void failed(CallProblem problem, Response to) {
        if (begun && binding.returnsRaw()) {
            to.abort(); // the client would take an error message for a part of the file
            return;
        }
        byte[] json = problem.json();
        if (begun) {
            to.body(form.error(json));
        } else {
            long seconds = problem.retryAfterSeconds();
            String retry = seconds == 0 ? "" : "Retry-After: " + seconds + "\r\n";
            to.head(problem.status(), lines(CallProblem.CONTENT_TYPE, json.length, retry));
            to.body(json);
        }
        to.end();
    }

    private void whole(byte[] bytes, Response to) {
        if (bytes.length <= SMALL) {
            written(bytes).send(to);
            return;
        }
        Executor later = to.suspend();
        if (!workers.trySubmit(() -> written(bytes), later, written -> written.send(to))) {
            later.execute(() -> problem(GrpcProblems.OVERLOADED, to));
        }
    }

    private Deferred<Response> written(byte[] bytes) {
        try {
            Message message = parsed(bytes);
            if (binding.returnsRaw()) {
                RawBody body = raw(message);
                return to -> whole(body.contentType(), body.data(), to);
            }
            byte[] json = json(message);
            return to -> whole("application/json", json, to);
        } catch (UnrepresentableException e) {
            return to -> bad("The response message " + e.getMessage(), to);
        } catch (InvalidProtocolBufferException _) {
            return to -> bad(
                    "The response message is not a valid "
                            + binding.method().getOutputType().getFullName(),
                    to);
        }
    }

    private record RawBody(String contentType, byte[] data) {}

    /** {@code google.api.HttpBody}: {@code content_type} is 1, {@code data} 2. */
    private RawBody raw(Message message) {
        Message body = binding.response().isPresent()
                ? (Message) message.getField(binding.response().get())
                : message;
        String type = (String) body.getField(body.getDescriptorForType().findFieldByNumber(1));
        ByteString data = (ByteString) body.getField(body.getDescriptorForType().findFieldByNumber(2));
        return new RawBody(isFieldValue(type) ? type : BYTES, data.toByteArray());
    }

    private static boolean isFieldValue(String text) {
        return !text.isBlank() && text.chars().allMatch(c -> c >= ' ' && c < 0x7f);
    }

    private void whole(String contentType, byte[] body, Response to) {
        to.head(OK, lines(contentType, body.length, ""));
        to.body(body);
        to.end();
    }

    private void bad(String why, Response to) {
        if (begun) {
            to.abort();
            return;
        }
        problem(BAD_RESPONSE.withDetail(why), to);
    }

    private void problem(Problem problem, Response to) {
        byte[] json = CallProblem.json(problem, ids);
        head = CallMetadata.of(new byte[0]);
        to.head(problem.status(), lines(CallProblem.CONTENT_TYPE, json.length, ""));
        to.body(json);
        to.end();
    }

    /** The framing of streamed JSON messages. */
    enum JsonStreamFormat {
        /** One on each line. */
        LINES("application/x-ndjson", "", "\n", "{\"@error\":", "}\n"),
        /** Server-sent events (HTML standard, 9.2). */
        EVENTS("text/event-stream", "data: ", "\n\n", "event: error\ndata: ", "\n\n");

        private final String contentType;
        private final byte[] before;
        private final byte[] after;
        private final byte[] beforeError;
        private final byte[] afterError;

        JsonStreamFormat(String contentType, String before, String after, String beforeError, String afterError) {
            this.contentType = contentType;
            this.before = before.getBytes(StandardCharsets.US_ASCII);
            this.after = after.getBytes(StandardCharsets.US_ASCII);
            this.beforeError = beforeError.getBytes(StandardCharsets.US_ASCII);
            this.afterError = afterError.getBytes(StandardCharsets.US_ASCII);
        }

        String contentType() {
            return contentType;
        }

        byte[] message(byte[] json) {
            return joined(before, json, after);
        }

        /** The final item of a stream that failed midway. No field name starts with {@code @}. */
        byte[] error(byte[] json) {
            return joined(beforeError, json, afterError);
        }

        private static byte[] joined(byte[] first, byte[] second, byte[] third) {
            byte[] all = new byte[first.length + second.length + third.length];
            System.arraycopy(first, 0, all, 0, first.length);
            System.arraycopy(second, 0, all, first.length, second.length);
            System.arraycopy(third, 0, all, first.length + second.length, third.length);
            return all;
        }
    }
}
