package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/access}.
 *
 * @param access one entry for each way into a route
 * @param closed routes that nobody can reach; empty if the question names a caller
 * @param unknown a sentence for each name of the question that the cluster does not know
 */
public record AccessReport(long revision, List<Entry> access, List<String> closed, List<String> unknown) {
    /**
     * One way into a route.
     *
     * @param who if the question names a caller, only what it needs besides being that
     * @param conditional it depends on more than the configuration, such as an expression or another server
     * @param rules the policies that grant it; {@code plans} for those
     * @param consumers only if the question names a route and no caller: the first that can use this way
     * @param moreConsumers whether there may be more of them
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @Schema(name = "AccessEntry")
    public record Entry(
            String route,
            String who,
            boolean conditional,
            List<String> rules,
            @Nullable List<String> consumers,
            @Nullable Boolean moreConsumers) {}

    /**
     * Access that a change gives.
     *
     * @param reason empty if a rule or a consumer has changed
     * @param text all of it as one line
     */
    @Schema(name = "AccessGain")
    public record Gain(String who, List<String> routes, boolean conditional, String reason, String text) {
        private static final int MAX_NAMED = 5;

        public static Gain of(String who, List<String> routes, boolean conditional, String reason) {
            return new Gain(
                    who,
                    routes,
                    conditional,
                    reason,
                    (routes.size() == 1 ? "route " : "routes ") + some(routes) + ": " + who
                            + (reason.isEmpty() ? "" : " (" + reason + ")"));
        }

        /** Of a credential, whose routes are not worked out. */
        public static Gain ofAllRoutes(String who, String reason) {
            return new Gain(who, List.of(), false, reason, "its routes: " + who + " (" + reason + ")");
        }

        /** The first names, and how many follow. */
        public static String some(List<String> names) {
            return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                    + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
        }
    }
}
