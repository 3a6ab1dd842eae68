package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/** {@code GET /v1/routes}: the queried node's live routes. Each API version is a route. */
public record RoutesReport(long revision, List<Route> routes) {
    public RoutesReport {
        routes = List.copyOf(routes);
    }

    /**
     * Empty members are omitted.
     *
     * @param name the route name or {@code api/version}
     * @param versionBy how the version is selected, e.g. {@code header:X-Version}
     * @param headers {@code NAME}, {@code NAME=VALUE} or {@code NAME~REGEX}; likewise {@code query} and {@code cookies}
     * @param conditions the others, e.g. {@code "site shop"}, {@code "scheme https"}, {@code "not (path /a, method POST)"}
     * @param to e.g. {@code "orders (weight 95)"}, {@code "redirect 308 /new"}, {@code "respond 204"}
     * @param deprecated ISO date
     * @param sunset ISO date
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Route(
            String name,
            List<String> hosts,
            String path,
            String versionBy,
            List<String> methods,
            List<String> headers,
            List<String> query,
            List<String> cookies,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int priority,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int rank,
            List<String> listeners,
            List<String> conditions,
            List<String> policies,
            List<String> to,
            String deprecated,
            String sunset) {}

    /** {@code GET /v1/maintenance}. */
    public record Maintenance(List<State> policies) {
        /** @param source {@code configuration} or {@code admin-api} */
        @Schema(name = "MaintenanceState")
        public record State(
                String policy,
                boolean enabled,

                @Schema(values = {"configuration", "admin-api"})
                String source) {}

        /** The result of a switch, with the nodes that have applied it and those that have not yet. */
        @Schema(name = "MaintenanceSwitched")
        public record Switched(String policy, boolean enabled, List<String> applied, List<String> missing) {}
    }
}
