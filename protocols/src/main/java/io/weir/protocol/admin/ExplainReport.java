package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /v1/explain}. Texts are empty for steps that the request does not reach.
 *
 * @param status of the gateway's own response; 0 if the request would be forwarded or served from the cache
 * @param routes the chosen route, then those that come closest
 * @param avoided the endpoints of the upstream that get less than their weight, or nothing
 * @param backendRequest as HTTP/1.1
 * @param country of the client, or {@code unknown}; empty without a database
 * @param asn of the client, in the same way
 */
@Schema(name = "Explanation")
public record ExplainReport(
        long revision,
        String summary,
        String listener,
        String certificate,
        String route,
        String consumer,
        int status,
        String problem,
        List<Candidate> routes,
        List<Step> policies,
        String upstream,
        String endpoint,
        List<Avoided> avoided,
        String backendRequest,
        String country,
        String asn) {
    public ExplainReport withBackendRequest(String request) {
        return new ExplainReport(
                revision,
                summary,
                listener,
                certificate,
                route,
                consumer,
                status,
                problem,
                routes,
                policies,
                upstream,
                endpoint,
                avoided,
                request,
                country,
                asn);
    }

    /** An endpoint that gets less than its weight, or nothing. */
    @Schema(name = "AvoidedEndpoint")
    public record Avoided(String endpoint, List<String> reasons) {}

    @Schema(name = "RouteCandidate")
    public record Candidate(String name, boolean chosen, String reason) {}

    /**
     * @param outcome {@code passed}, {@code responded} or {@code not-reached}
     * @param decided for a rate limit: whether this node decides locally, and otherwise why not
     */
    @Schema(name = "PolicyStep")
    public record Step(
            String name,
            String kind,
            String outcome,
            String detail,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            LimitView limit,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String decided) {}
}
