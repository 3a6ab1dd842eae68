package io.weir.policy.grpc;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.grpc.WebCallFilter.WebType;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The second stage of {@code grpc-web}: decodes text bodies. Binary bodies are already in gRPC format. */
public final class WebBodyFilter implements Filter {
    private static final int QUAD = 4;

    private final int maxBytes;

    /** @param maxBytes the size limit of a text body */
    public WebBodyFilter(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        WebType type = WebType.of(exchange.head());
        if (type == null || !type.text() || exchange.body().length() == 0) {
            return Outcome.CONTINUE;
        }
        Outcome collected = exchange.body().collect(maxBytes, () -> exchange.resume(decode(exchange)));
        return collected == Outcome.CONTINUE ? decode(exchange) : collected;
    }

    private static Outcome decode(FilterContext exchange) {
        byte[] body = exchange.body().bytes();
        byte[] decoded = body == null ? null : decodeText(body);
        if (decoded == null) {
            return exchange.deny(GrpcProblems.NOT_BASE64);
        }
        exchange.body().replace(decoded);
        return Outcome.CONTINUE;
    }

    /**
     * Decodes {@code application/grpc-web-text}: concatenated Base64 chunks with optional padding. Null if malformed.
     */
    static byte @Nullable [] decodeText(byte[] text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length * 3 / QUAD);
        int start = 0;
        while (start < text.length) {
            int end = decodePiece(text, start);
            try {
                bytes.writeBytes(Base64.getDecoder().decode(Arrays.copyOfRange(text, start, end)));
            } catch (IllegalArgumentException _) {
                return null;
            }
            start = end;
        }
        return bytes.toByteArray();
    }

    /** A chunk ends with the first padded group of four characters. */
    private static int decodePiece(byte[] text, int start) {
        for (int end = start + QUAD; end <= text.length; end += QUAD) {
            if (text[end - 1] == '=') {
                return end;
            }
        }
        return text.length;
    }
}
