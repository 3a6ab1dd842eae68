package io.weir.policy.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.weir.policy.api.RequestIds;
import io.weir.policy.grpc.MessageWriter.UnrepresentableException;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** A failed gRPC call as {@code application/problem+json}, with its code and details. Immutable. */
record CallProblem(MessageWriter messages, GrpcCode code, String text, List<Any> details, RequestIds ids) {
    static final String CONTENT_TYPE = "application/problem+json";

    private static final String TYPE = "urn:weir:problem:";
    private static final String RETRY_INFO = "/google.rpc.RetryInfo";

    /** @param fields the metadata that ended the call */
    static CallProblem of(CallMetadata fields, GrpcCode code, MessageWriter messages, RequestIds ids) {
        return new CallProblem(messages, code, fields.message(), details(fields.details()), ids);
    }

    private static List<Any> details(byte[] status) {
        try {
            return Status.parseFrom(status).getDetailsList();
        } catch (InvalidProtocolBufferException _) {
            return List.of();
        }
    }

    int status() {
        return code.httpStatus();
    }

    /** The retry delay requested by the backend; 0 if none. */
    long retryAfterSeconds() {
        for (Any detail : details) {
            if (detail.getTypeUrl().endsWith(RETRY_INFO)) {
                try {
                    var delay = RetryInfo.parseFrom(detail.getValue()).getRetryDelay();
                    return Math.max(0, delay.getSeconds() + (delay.getNanos() > 0 ? 1 : 0));
                } catch (InvalidProtocolBufferException _) {
                    return 0;
                }
            }
        }
        return 0;
    }

    byte[] json() {
        try {
            return MessageWriter.json(this::write);
        } catch (UnrepresentableException e) {
            throw new IllegalStateException("a problem cannot be serialized as JSON", e);
        }
    }

    private void write(JsonGenerator out) throws MessageWriter.UnrepresentableException {
        out.writeStartObject();
        out.writeStringProperty("type", TYPE + "call-failed");
        out.writeStringProperty("title", "The upstream returned a gRPC error");
        out.writeNumberProperty("status", status());
        if (!text.isEmpty()) {
            out.writeStringProperty("detail", text);
        }
        out.writeStringProperty("grpcStatus", code.name());
        if (!details.isEmpty()) {
            out.writeArrayPropertyStart("details");
            for (Any detail : details) {
                out.writeRawValue(new String(detail(detail), StandardCharsets.UTF_8));
            }
            out.writeEndArray();
        }
        writeIds(out, ids);
        out.writeEndObject();
    }

    /** Details of unknown types are passed on undecoded. */
    private byte[] detail(Any detail) throws UnrepresentableException {
        try {
            return messages.json(detail);
        } catch (UnrepresentableException _) {
            return MessageWriter.json(out -> {
                out.writeStartObject();
                out.writeStringProperty("@type", detail.getTypeUrl());
                out.writeStringProperty(
                        "value",
                        Base64.getEncoder().encodeToString(detail.getValue().toByteArray()));
                out.writeEndObject();
            });
        }
    }

    /** Formats one of the gateway's own problems the same way. */
    static byte[] json(Problem problem, RequestIds ids) {
        try {
            return MessageWriter.json(out -> {
                out.writeStartObject();
                out.writeStringProperty("type", TYPE + problem.type());
                out.writeStringProperty("title", problem.title());
                out.writeNumberProperty("status", problem.status());
                out.writeStringProperty("detail", problem.detail());
                writeIds(out, ids);
                out.writeEndObject();
            });
        } catch (UnrepresentableException e) {
            throw new IllegalStateException("a problem cannot be serialized as JSON", e);
        }
    }

    private static void writeIds(JsonGenerator out, RequestIds ids) {
        out.writeStringProperty("requestId", ids.requestId());
        if (!ids.traceId().isEmpty()) {
            out.writeStringProperty("traceId", ids.traceId());
        }
    }
}
