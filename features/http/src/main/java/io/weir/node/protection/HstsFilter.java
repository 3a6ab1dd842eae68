package io.weir.node.protection;

import io.weir.config.model.FieldEdits;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Adds {@code Strict-Transport-Security} to responses, over TLS only (RFC 6797 §7.2). */
public final class HstsFilter implements Filter {
    /** Removes the backend's header, which would be a duplicate or be sent over plaintext. */
    public static final FieldEdits REMOVE_UPSTREAM_HSTS =
            new FieldEdits(Map.of(), Map.of(), List.of("Strict-Transport-Security"));

    private final byte[] line;

    public HstsFilter(HttpsPolicy.Hsts policy) {
        String text = "Strict-Transport-Security: max-age=" + policy.maxAge().toSeconds()
                + (policy.includeSubdomains() ? "; includeSubDomains" : "")
                + (policy.preload() ? "; preload" : "");
        line = text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.isSecure()) {
            exchange.response().addLine(line, 0, line.length);
        }
        return Outcome.CONTINUE;
    }
}
