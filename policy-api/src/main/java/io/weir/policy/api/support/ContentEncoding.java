package io.weir.policy.api.support;

import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import org.jspecify.annotations.Nullable;

/** The {@code Content-Encoding} of a request, after the filters so far. */
public final class ContentEncoding {
    public static final HeaderName HEADER = HeaderName.of("content-encoding");

    private ContentEncoding() {}

    public static boolean isCoded(FilterContext exchange) {
        String codings = of(exchange);
        return codings != null && !codings.strip().equalsIgnoreCase("identity");
    }

    /** All values, joined by commas; null if there is none. */
    public static @Nullable String of(FilterContext exchange) {
        String forwarded = exchange.request().header(HEADER);
        String all = forwarded == null ? null : exchange.head().joined(HEADER, ",");
        return all == null ? forwarded : all;
    }
}
