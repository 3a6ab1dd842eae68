package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/** {@code GET /v1/upstreams}: the queried node's view, on which all nodes of its region converge. */
public record UpstreamsReport(String healthView, List<Upstream> upstreams) {
    public UpstreamsReport {
        upstreams = List.copyOf(upstreams);
    }

    /**
     * @param balance e.g. {@code least-request}
     * @param tls {@code none}, {@code verified}, or {@code unverified} if certificate verification is disabled
     * @param names the endpoints that are DNS names
     */
    public record Upstream(
            String name,
            String balance,

            @Schema(values = {"none", "verified", "unverified"})
            String tls,

            List<Endpoint> endpoints,
            List<Name> names) {
        public Upstream {
            endpoints = List.copyOf(endpoints);
        }
    }

    /**
     * @param endpoint {@code host:port}
     * @param reduced it is usable, but the queried node gives it less than its weight
     * @param inFlight active exchanges of all nodes, or of those in the queried node's region
     * @param reasons why it is unusable, draining or reduced
     * @param probers the members that probe it
     * @param region absent if it has none
     * @param outOfReach it is in another region, and no probe from the queried node's region has passed; absent if false
     */
    public record Endpoint(
            String endpoint,
            int weight,
            boolean usable,
            boolean draining,
            boolean reduced,
            int inFlight,
            List<String> reasons,
            List<String> probers,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String region,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean outOfReach) {
        public Endpoint {
            reasons = List.copyOf(reasons);
            probers = List.copyOf(probers);
        }
    }

    /**
     * {@code POST /v1/upstreams/{u}/endpoints/{e}/drain} and {@code /undrain}.
     *
     * @param applied the nodes that confirmed
     * @param missing nodes that did not confirm in time, or were removed as unreachable and may still be serving
     */
    public record Drained(
            String upstream, String endpoint, boolean draining, List<String> applied, List<String> missing) {
        public Drained {
            applied = List.copyOf(applied);
            missing = List.copyOf(missing);
        }
    }

    /**
     * An endpoint that is a DNS name.
     *
     * @param lookedUpAt the time of this node's last look-up; empty before the first
     * @param error of that look-up; empty if it succeeded
     */
    @Schema(name = "ResolvedName")
    public record Name(String name, List<String> addresses, String lookedUpAt, String error) {}
}
