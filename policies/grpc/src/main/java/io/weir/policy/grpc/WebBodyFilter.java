package io.weir.policy.grpc;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** grpc-web, the second part: bodies that come as text are decoded. Binary ones are what gRPC has. */
public final class WebBodyFilter implements Filter {
    private final int mostBytes;

    /** @param mostBytes of such a body */
    public WebBodyFilter(int mostBytes) {
        this.mostBytes = mostBytes;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        WebType type = WebType.of(exchange.head());
        if (type == null || !type.text() || exchange.body().length() == 0) {
            return Outcome.CONTINUE;
        }
        Outcome collected = exchange.body().collect(mostBytes, () -> exchange.resume(decode(exchange)));
        return collected == Outcome.CONTINUE ? decode(exchange) : collected;
    }

    private static Outcome decode(FilterContext exchange) {
        byte[] body = exchange.body().bytes();
        byte[] decoded = body == null ? null : WebText.decode(body);
        if (decoded == null) {
            exchange.deny(GrpcRefusals.NOT_BASE64);
            return Outcome.ANSWERED;
        }
        exchange.body().replace(decoded);
        return Outcome.CONTINUE;
    }

    /** Bodies of {@code application/grpc-web-text}: pieces of Base64 one after the other, each padded or not. */
    static final class WebText {
        private static final int QUAD = 4;

        private WebText() {}

        /** Null when it is none. */
        static byte @Nullable [] decode(byte[] text) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length * 3 / QUAD);
            int start = 0;
            while (start < text.length) {
                int end = piece(text, start);
                try {
                    bytes.writeBytes(Base64.getDecoder().decode(Arrays.copyOfRange(text, start, end)));
                } catch (IllegalArgumentException e) {
                    return null;
                }
                start = end;
            }
            return bytes.toByteArray();
        }

        /** Up to the first four characters that end with padding; pieces begin anew behind them. */
        private static int piece(byte[] text, int start) {
            for (int end = start + QUAD; end <= text.length; end += QUAD) {
                if (text[end - 1] == '=') {
                    return end;
                }
            }
            return text.length;
        }
    }
}
