package io.weir.protocol.admin;

import java.util.List;

/**
 * The bans that hold now, the newest first.
 *
 * @param total how many match the query; {@code bans} may have fewer
 * @param policies the names of all {@code ban} policies
 */
public record BansReport(List<Ban> bans, int total, List<String> policies) {
    /**
     * @param kind {@code address} or {@code consumer}
     * @param client the address, network or name
     * @param issuer of the token, if its subject is no declared consumer; otherwise empty
     * @param times 1 for a first ban, and one more for each repetition
     * @param by the admin who added it; empty if the policy did
     * @param shadow whether it is only reported
     */
    public record Ban(
            String policy,
            String kind,
            String client,
            String issuer,
            String since,
            String until,
            int times,
            String reason,
            String by,
            boolean shadow) {}

    /**
     * @param bans the first hundred that were added or lifted
     * @param total the number of all of them
     */
    public record BansChanged(
            List<Ban> bans, int total, List<String> warnings, List<String> applied, List<String> missing) {}
}
