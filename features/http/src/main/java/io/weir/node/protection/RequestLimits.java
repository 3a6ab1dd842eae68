package io.weir.node.protection;

import io.weir.config.model.Policy;
import java.util.List;

/**
 * Request limits in addition to the listener's.
 *
 * @param bodyBytes 0 for no limit
 * @param uriBytes path and query as forwarded without a rewrite; 0 for no limit
 * @param contentTypes lower-case, such as {@code application/json}, {@code text/*} or {@code application/*+json};
 *     empty for any
 * @param requireContentType rejects bodies without a content type
 */
public record RequestLimits(
        String name, long bodyBytes, int uriBytes, List<String> contentTypes, boolean requireContentType)
        implements Policy {
    public RequestLimits {
        contentTypes = List.copyOf(contentTypes);
    }

    /** Whether no limit is set. */
    public boolean isUnrestricted() {
        return bodyBytes == 0 && uriBytes == 0 && contentTypes.isEmpty() && !requireContentType;
    }
}
