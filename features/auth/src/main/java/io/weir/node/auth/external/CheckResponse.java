package io.weir.node.auth.external;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weir.config.parse.ValueParsers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The decision in {@code envoy.service.auth.v3.CheckResponse}. The numbers are those of its fields in {@code external_auth.proto}.
 *
 * @param status of the response to the client; 0 if the request is allowed
 * @param headers of the request if it is allowed, otherwise of the response
 */
record CheckResponse(
        int status,
        List<Header> headers,
        byte[] body,
        List<String> removedHeaders,
        List<Header> responseHeaders,
        Map<String, String> setParameters,
        List<String> removedParameters) {
    private static final int FORBIDDEN = 403;

    /** @param value its bytes as ISO-8859-1 */
    record Header(String name, String value, boolean appends) {}

    /** Empty if it is malformed, or reports an error of the server. */
    static Optional<CheckResponse> parse(byte[] bytes) {
        try {
            Message response = Message.parse(ByteString.copyFrom(bytes));
            if (response.has(5)) {
                return Optional.empty();
            }
            return Optional.of(
                    response.message(1).number(1) == 0 && !response.has(2)
                            ? allowed(response.message(3))
                            : denied(response));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    private static CheckResponse allowed(Message ok) throws InvalidProtocolBufferException {
        Map<String, String> parameters = new LinkedHashMap<>();
        ok.messages(7)
                .forEach(pair -> parameters.put(
                        pair.bytes(1).toStringUtf8(), pair.bytes(2).toStringUtf8()));
        List<String> removed =
                texts(ok, 5).stream().filter(CheckResponse::mayEdit).toList();
        return new CheckResponse(0, headers(ok, 2), new byte[0], removed, headers(ok, 6), parameters, texts(ok, 8));
    }

    /** A denial stays one if its details are malformed, or {@code when-down: allow} would let the request pass. */
    private static CheckResponse denied(Message response) {
        try {
            Message denied = response.message(2);
            long status = denied.message(1).number(1);
            return denial(
                    status >= 200 && status <= 599 ? (int) status : FORBIDDEN,
                    headers(denied, 2),
                    denied.bytes(3).toByteArray());
        } catch (InvalidProtocolBufferException _) {
            return denial(FORBIDDEN, List.of(), new byte[0]);
        }
    }

    private static CheckResponse denial(int status, List<Header> headers, byte[] body) {
        return new CheckResponse(status, headers, body, List.of(), List.of(), Map.of(), List.of());
    }

    private static List<String> texts(Message message, int field) {
        return message.all(field).stream().map(ByteString::toStringUtf8).toList();
    }

    private static List<Header> headers(Message message, int field) throws InvalidProtocolBufferException {
        List<Header> headers = new ArrayList<>();
        for (Message option : message.messages(field)) {
            Message header = option.message(1);
            String name = header.bytes(1).toStringUtf8();
            String value = header.bytes(header.has(3) ? 3 : 2).toString(StandardCharsets.ISO_8859_1);
            if (value.chars().anyMatch(c -> c < ' ' && c != '\t' || c == 0x7f)) {
                throw new InvalidProtocolBufferException("a header has a control character");
            }
            if (mayEdit(name)) {
                headers.add(new Header(name, value.strip(), option.message(2).number(1) != 0));
            }
        }
        return headers;
    }

    private static boolean mayEdit(String name) {
        return ValueParsers.headerName(name).isPresent() && ValueParsers.mayEdit(name);
    }
}
