package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * {@code GET /v1/cache/lookup}: the queried node's entries for a URL.
 *
 * @param trusted whether it has all purges; otherwise it serves nothing from cache
 */
@Schema(name = "StoredAnswers")
public record StoredReport(boolean trusted, List<Answer> answers) {
    /**
     * One stored variant, by request headers or the policy's key.
     *
     * @param age in seconds
     * @param ttl the remaining freshness in seconds; 0 or less if stale
     * @param bytes the body size
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @Schema(name = "StoredAnswer")
    public record Answer(
            String policy, String route, int status, long age, long ttl, long bytes, String etag, List<String> tags) {}
}
