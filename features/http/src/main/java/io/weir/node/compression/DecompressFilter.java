package io.weir.node.compression;

import io.weir.config.model.ContentCoding;
import io.weir.node.coding.Codings;
import io.weir.node.coding.ContentDecoder;
import io.weir.node.coding.ContentEncodingHeader;
import io.weir.node.coding.Decompressor.ContentCodingException;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RequestTranslation;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The {@code decompress} policy: decodes request bodies for later filters and backends (RFC 9110 §8.4). */
public final class DecompressFilter implements Filter {
    private static final Problem UNKNOWN = Problem.of(415, "unsupported-media-type", "Unsupported content encoding");
    private static final List<HeaderName> OF_CODED_BYTES = List.of(
            ContentEncoding.HEADER,
            HeaderName.of("content-digest"),
            HeaderName.of("repr-digest"),
            HeaderName.of("content-md5"),
            HeaderName.of("digest"));

    private final CodingPolicy.Decompress policy;
    private final List<ContentCoding> codings;
    private final String accepted;

    public DecompressFilter(CodingPolicy.Decompress policy) {
        this.policy = policy;
        codings = Codings.available(policy.name(), policy.codings());
        accepted = codings.stream().map(ContentCoding::token).collect(Collectors.joining(", "));
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        String coded = ContentEncoding.of(exchange);
        if (coded == null || exchange.body().length() == 0 || exchange.isWebSocket()) {
            return Outcome.CONTINUE;
        }
        Optional<List<ContentCoding>> applied = ContentEncodingHeader.codings(coded, codings);
        if (applied.isEmpty()) {
            return exchange.ifBody(
                    () -> {
                        // RFC 9110 §15.5.16: list the supported codings.
                        exchange.response().addHeader("Accept-Encoding", accepted.isEmpty() ? "identity" : accepted);
                        return exchange.deny(UNKNOWN);
                    },
                    () -> Outcome.CONTINUE);
        } else if (exchange.body().length() > policy.mostBytes()) {
            return exchange.deny(DecodedRequest.TOO_LARGE);
        } else if (!applied.get().isEmpty()) {
            OF_CODED_BYTES.forEach(exchange.request()::removeClientHeader);
            exchange.body().translate(policy.mostBytes(), () -> new DecodedRequest(applied.get(), policy));
        }
        return Outcome.CONTINUE;
    }

    /** Decodes a request body in chunks and rejects it as soon as it exceeds a limit. */
    private static final class DecodedRequest implements RequestTranslation {
        static final Problem TOO_LARGE = Problem.of(413, "body-too-large", "The request body is too large")
                .withDetail("The decompressed body exceeds the limit.");
        private static final Problem MALFORMED =
                Problem.of(400, "malformed-coding", "The body does not match its Content-Encoding");

        private final ContentDecoder decoding;
        private final int maxBytes;
        private long given;

        DecodedRequest(List<ContentCoding> codings, CodingPolicy.Decompress policy) {
            decoding = new ContentDecoder(codings, policy.mostBytes(), policy.mostRatio());
            maxBytes = policy.mostBytes();
        }

        @Override
        public void onData(byte[] data, Request to) {
            given += data.length;
            if (given > maxBytes) {
                to.reject(TOO_LARGE);
            } else {
                decoding.feed(data);
            }
        }

        @Override
        public boolean processMore(Request to) {
            try {
                byte[] piece = decoding.next();
                to.body(piece);
                return piece.length > 0;
            } catch (ContentCodingException e) {
                to.reject(malformed(e));
            } catch (ContentDecoder.TooLarge _) {
                to.reject(TOO_LARGE);
            }
            return false;
        }

        /** Zero bytes are an empty body in any coding. */
        @Override
        public void onEnd(byte[] trailers, Request to) {
            try {
                if (given > 0) {
                    decoding.finish();
                }
                to.end();
            } catch (ContentCodingException e) {
                to.reject(malformed(e));
            }
        }

        private static Problem malformed(ContentCodingException why) {
            return MALFORMED.withDetail("It " + why.getMessage() + ".");
        }

        @Override
        public void onClose() {
            decoding.close();
        }
    }
}
