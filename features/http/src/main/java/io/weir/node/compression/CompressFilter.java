package io.weir.node.compression;

import io.netty.util.concurrent.FastThreadLocal;
import io.weir.config.model.ContentCoding;
import io.weir.config.model.Route.Action;
import io.weir.node.coding.Codings;
import io.weir.node.coding.Compressor;
import io.weir.node.support.Parallelism;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.support.Preconditions;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.MediaTypeSet;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The {@code compress} policy: encodes responses in the client's preferred coding (RFC 9110 §12.5.3). */
public final class CompressFilter implements Filter {
    static final HeaderName ACCEPT_ENCODING = HeaderName.of("accept-encoding");

    /** Active compressors per loop. Each takes up to 1.5 MiB, and event streams can last for hours. */
    private static final int MAX_ACTIVE = Parallelism.ofProcess().limitPerLoop(256);

    private static final FastThreadLocal<int[]> ACTIVE = new FastThreadLocal<>() {
        @Override
        protected int[] initialValue() {
            return new int[1];
        }
    };

    private final CodingPolicy.Compress policy;
    private final List<ContentCoding> codings;
    private final MediaTypeSet types;

    public CompressFilter(CodingPolicy.Compress policy) {
        this.policy = policy;
        this.codings = Codings.available(policy.name(), policy.codings());
        this.types = new MediaTypeSet(policy.types());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        String accepted = exchange.head().joined(ACCEPT_ENCODING, ",");
        Optional<ContentCoding> coding = accepted == null ? Optional.empty() : AcceptEncoding.choose(accepted, codings);
        boolean isHead = exchange.head().method() == Method.HEAD;
        String held = Preconditions.restoreWeakened(exchange.request());
        exchange.response().translate(() -> new CompressedResponse(this, coding, isHead, held, exchange));
        return Outcome.CONTINUE;
    }

    /** Those that this node can use, in the order of preference. */
    public List<ContentCoding> codings() {
        return codings;
    }

    public boolean compresses(String contentType, long length) {
        return length >= minBytes() && compresses(contentType);
    }

    /** Compresses whole bodies, which takes too long for a loop. */
    public UnaryOperator<byte[]> compressing(ContentCoding coding) {
        return plain -> compressed(plain, coding, policy);
    }

    private static byte[] compressed(byte[] plain, ContentCoding coding, CodingPolicy.Compress policy) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(plain.length / 2);
        try (Compressor compressor =
                Codings.compressor(coding, policy.levels().getOrDefault(coding, coding.defaultLevel()))) {
            for (int at = 0; at < plain.length; at += Compressor.PIECE) {
                compressor.add(plain, at, Math.min(Compressor.PIECE, plain.length - at), out::writeBytes);
            }
            compressor.finish(out::writeBytes);
        }
        return out.toByteArray();
    }

    boolean compresses(String contentType) {
        return types.contains(contentType);
    }

    /** Called when a compressor from {@link #compressor} is closed. */
    void ended() {
        ACTIVE.get()[0]--;
    }

    long minBytes() {
        return policy.leastBytes();
    }

    /** Null if this loop has reached its limit of active compressors. */
    @Nullable
    Compressor compressor(ContentCoding coding) {
        int[] count = ACTIVE.get();
        if (count[0] == MAX_ACTIVE) {
            return null;
        }
        Compressor begun = Codings.compressor(coding, policy.levels().getOrDefault(coding, coding.defaultLevel()));
        count[0]++;
        return begun;
    }

    /**
     * Compresses a response, flushing after each chunk so that nothing is delayed. Passes it through if it is already
     * encoded or partial, or if the client accepts no coding.
     */
    private static final class CompressedResponse implements ResponseTranslation {
        private static final byte[] NOTHING = {};
        private static final String ACCEPT_ENCODING = "Accept-Encoding";

        private final CompressFilter filter;
        private final Optional<ContentCoding> coding;
        private final boolean isHead;
        private final @Nullable String held;
        private final FilterContext exchange;
        private @Nullable Compressor compressor;
        private byte[] data = NOTHING;
        private int position;
        private long left = -1;
        private long bytesIn;
        private long bytesOut;

        CompressedResponse(
                CompressFilter filter,
                Optional<ContentCoding> coding,
                boolean isHead,
                @Nullable String held,
                FilterContext exchange) {
            this.filter = filter;
            this.coding = coding;
            this.isHead = isHead;
            this.held = held;
            this.exchange = exchange;
        }

        private void emit(byte[] coded, Response to) {
            bytesOut += coded.length;
            to.body(coded);
        }

        @Override
        public void onHead(ParsedResponse head, Response to) {
            ResponseHeaderLines lines = ResponseHeaderLines.of(head);
            int status = head.status();
            long length = head.headers().contentLength();
            if (status == 304) {
                if (!lines.confirmHeldTag(held) && coding.isPresent()) {
                    lines.weakTag(); // a date has identified the copy, which may be compressed
                }
                to.passThrough(status, lines.vary(ACCEPT_ENCODING).bytes());
            } else if (status == 204
                    || status == 205
                    || status == 101
                    || !isCompressible(lines)
                    || length >= 0 && length < filter.minBytes()) {
                to.passThrough(head);
            } else if (status == 206 || coding.isEmpty()) {
                to.passThrough(status, lines.vary(ACCEPT_ENCODING).bytes());
            } else {
                begin(status, length, coding.get(), lines, to);
            }
        }

        /** Some responses must not be transformed (RFC 9110 §7.7, RFC 9111 §5.2.2.6). */
        private boolean isCompressible(ResponseHeaderLines lines) {
            String type = lines.value("content-type");
            String coded = lines.joined("content-encoding");
            boolean plain = coded == null || coded.isBlank() || coded.equalsIgnoreCase("identity");
            return type != null
                    && plain
                    && !type.toLowerCase(Locale.ROOT).startsWith("application/grpc")
                    && filter.compresses(type)
                    && !lines.hasDirective("no-transform");
        }

        private void begin(int status, long length, ContentCoding chosen, ResponseHeaderLines lines, Response to) {
            Compressor begun = isHead ? null : filter.compressor(chosen);
            if (begun == null && !isHead) {
                to.passThrough(status, lines.vary(ACCEPT_ENCODING).bytes());
                return;
            }
            compressor = begun;
            left = length;
            lines.onBodyReplaced().set("Content-Encoding", chosen.token()).vary(ACCEPT_ENCODING);
            to.head(status, lines.bytes());
        }

        @Override
        public void onData(byte[] more, Response to) {
            data = more;
            position = 0;
            processMore(to);
        }

        @Override
        public void onEnd(byte[] lines, Response to) {
            Compressor known = compressor;
            if (known != null) {
                known.finish(coded -> emit(coded, to));
            }
            to.end(lines);
        }

        @Override
        public boolean processMore(Response to) {
            Compressor known = compressor;
            if (known == null || position == data.length) {
                return false;
            }
            int length = Math.min(Compressor.PIECE, data.length - position);
            known.add(data, position, length, coded -> emit(coded, to));
            bytesIn += length;
            position += length;
            left -= left < 0 ? 0 : length;
            if (position < data.length) {
                return true;
            }
            data = NOTHING;
            position = 0;
            if (left != 0) { // otherwise the end follows and flushes everything
                known.flush(coded -> emit(coded, to));
            }
            return false;
        }

        @Override
        public void onClose() {
            Compressor known = compressor;
            compressor = null;
            if (known != null) {
                known.close();
                filter.ended();
                coding.ifPresent(chosen -> exchange.log().compression(chosen.token(), bytesIn, bytesOut));
            }
        }
    }

    /** The {@code compress} policy for fixed responses. The body is compressed once, at compile time. */
    public static final class FixedResponseFilter implements Filter {
        private final Action.Respond response;
        private final byte[] plain;
        private final List<ContentCoding> codings;
        private final Map<ContentCoding, byte[]> coded = new EnumMap<>(ContentCoding.class);

        private FixedResponseFilter(CodingPolicy.Compress policy, Action.Respond response, byte[] plain) {
            this.response = response;
            this.plain = plain;
            this.codings = Codings.available(policy.name(), policy.codings());
            for (ContentCoding coding : codings) {
                coded.put(coding, compressed(plain, coding, policy));
            }
        }

        /** Empty if the policy does not compress this response. */
        public static Optional<Filter> of(CodingPolicy.Compress policy, Action.Respond response) {
            byte[] plain = response.body().getBytes(StandardCharsets.UTF_8);
            boolean fits = plain.length > 0
                    && plain.length >= policy.leastBytes()
                    && new MediaTypeSet(policy.types()).contains(response.contentType());
            return fits ? Optional.of(new FixedResponseFilter(policy, response, plain)) : Optional.empty();
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            String accepted = exchange.head().joined(CompressFilter.ACCEPT_ENCODING, ",");
            Optional<ContentCoding> chosen =
                    accepted == null ? Optional.empty() : AcceptEncoding.choose(accepted, codings);
            byte[] body = chosen.map(coded::get).orElse(plain);
            exchange.response().addHeader("Vary", "Accept-Encoding");
            if (chosen.isPresent()) {
                exchange.response().addHeader("Content-Encoding", chosen.get().token());
                exchange.log().compression(chosen.get().token(), plain.length, body.length);
            }
            exchange.response().send(response.status(), response.contentType(), body);
            return Outcome.RESPONDED;
        }
    }
}
