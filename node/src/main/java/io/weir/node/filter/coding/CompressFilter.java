package io.weir.node.filter.coding;

import io.netty.util.concurrent.FastThreadLocal;
import io.weir.config.model.CodingPolicy;
import io.weir.config.model.ContentCoding;
import io.weir.node.decide.coding.AcceptEncoding;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.MediaTypes;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@code compress} policy: encodes responses in the client's preferred coding (RFC 9110 §12.5.3). */
public final class CompressFilter implements Filter {
    static final FieldName ACCEPT_ENCODING = FieldName.of("accept-encoding");
    private static final FieldName IF_MATCH = FieldName.of("if-match");

    /** Active compressors per loop. Each takes up to 1.5 MiB, and event streams can last for hours. */
    private static final int MAX_AT_WORK = 256;

    private static final FastThreadLocal<int[]> AT_WORK = new FastThreadLocal<>() {
        @Override
        protected int[] initialValue() {
            return new int[1];
        }
    };

    private final CodingPolicy.Compress policy;
    private final List<ContentCoding> codings;
    private final MediaTypes types;

    public CompressFilter(CodingPolicy.Compress policy) {
        this.policy = policy;
        this.codings = Codings.available(policy.name(), policy.codings());
        this.types = new MediaTypes(policy.types());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        String accepted = exchange.head().joined(ACCEPT_ENCODING, ",");
        Optional<ContentCoding> coding = accepted == null ? Optional.empty() : AcceptEncoding.choose(accepted, codings);
        boolean isHead = exchange.head().method() == Method.HEAD;
        strengthen(exchange);
        exchange.response().translate(() -> new CompressedAnswer(this, coding, isHead, exchange));
        return Outcome.CONTINUE;
    }

    /**
     * Restores tags that compression weakened, because If-Match compares strongly (RFC 9110 §13.1.1). A tag that is
     * also weak at the backend never matches.
     */
    private static void strengthen(FilterContext exchange) {
        if (exchange.head().indexOf(IF_MATCH, 0) < 0) {
            return;
        }
        String tags = exchange.request().header(IF_MATCH);
        if (tags != null && tags.contains("W/\"")) {
            String all = exchange.head().joined(IF_MATCH, ", ");
            exchange.request().setHeader(IF_MATCH, strong(all == null ? tags : all));
        }
    }

    /** Removes {@code W/} outside quotes only. */
    static String strong(String tags) {
        StringBuilder strong = new StringBuilder(tags.length());
        boolean quoted = false;
        for (int i = 0; i < tags.length(); i++) {
            char c = tags.charAt(i);
            if (!quoted && tags.startsWith("W/\"", i)) {
                i++;
                continue;
            }
            quoted ^= c == '"';
            strong.append(c);
        }
        return strong.toString();
    }

    boolean compresses(String contentType) {
        return types.contains(contentType);
    }

    /** Called when a compressor from {@link #compressor} is closed. */
    void ended() {
        AT_WORK.get()[0]--;
    }

    long leastBytes() {
        return policy.leastBytes();
    }

    /** Null if this loop has reached its limit of active compressors. */
    @Nullable
    Compressor compressor(ContentCoding coding) {
        int[] count = AT_WORK.get();
        if (count[0] == MAX_AT_WORK) {
            return null;
        }
        Compressor begun = Codings.compressor(coding, policy.levels().getOrDefault(coding, coding.usualLevel()));
        count[0]++;
        return begun;
    }
}
