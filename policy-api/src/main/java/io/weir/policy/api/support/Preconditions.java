package io.weir.policy.api.support;

import io.weir.policy.api.FilterContext;
import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.ByteRanges;
import io.weir.protocol.http.value.EntityTags;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The conditions and the range of a request whose response may be changed (RFC 9110 §13.1, §14.2). */
public final class Preconditions {
    public static final HeaderName IF_MATCH = HeaderName.of("if-match");
    public static final HeaderName IF_NONE_MATCH = HeaderName.of("if-none-match");

    private static final HeaderName RANGE = HeaderName.of("range");
    private static final HeaderName IF_RANGE = HeaderName.of("if-range");

    private Preconditions() {}

    /** Asks the backend for all bytes of a response that will be changed. Other units select data, and other methods write a range. */
    public static void withholdByteRange(FilterContext exchange) {
        Method method = exchange.head().method();
        String range = method == Method.GET || method == Method.HEAD
                ? exchange.request().header(RANGE)
                : null;
        if (range != null && ByteRanges.isKnown(range)) {
            exchange.request().removeClientHeader(RANGE);
            exchange.request().removeClientHeader(IF_RANGE);
        }
    }

    /**
     * Gives the backend its own tags for those that the gateway has {@linkplain EntityTags#weaken weakened}. Those of {@code If-Range}
     * stay weak, because a range of the backend's bytes cannot extend a changed copy.
     *
     * @return {@code If-None-Match} as it was, or null
     */
    public static @Nullable String restoreWeakened(UpstreamRequest request) {
        map(request, IF_MATCH, EntityTags::restore);
        return map(request, IF_NONE_MATCH, EntityTags::restore);
    }

    /** Replaces each tag of the header, and returns its former value. A header in which no tag changes is not touched. */
    public static @Nullable String map(UpstreamRequest request, HeaderName name, UnaryOperator<String> change) {
        String tags = request.header(name);
        if (tags != null) {
            String changed = EntityTags.map(tags, change);
            if (!changed.equals(tags)) {
                request.setHeader(name, changed);
            }
        }
        return tags;
    }
}
