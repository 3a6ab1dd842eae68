package io.weir.protocol.admin;

import java.util.List;
import java.util.stream.Stream;

/**
 * {@code POST /v1/restore}.
 *
 * @param revision the live revision afterwards, or the prospective one with {@code dryRun}
 * @param undone what the restore undoes, one phrase each
 * @param changes of the configuration, one line each
 * @param plan identifies the revision and the changes of access that {@code undone} is based on
 * @param warnings what is left out
 * @param missing nodes that have not confirmed it; they catch up later
 * @param newAccess with {@code lostCounts}, as in a {@link ConfigReport}
 * @param lostCounts the counts and balances that it leaves behind or starts anew
 * @param toAccept the withdrawn access of configured consumers, for which the restore needs the parameter accept
 */
public record RestoreReport(
        long revision,
        boolean dryRun,
        List<String> undone,
        List<String> changes,
        String plan,
        List<String> warnings,
        List<String> missing,
        List<AccessReport.Gain> newAccess,
        List<String> lostCounts,
        List<ConfigReport.Consent> toAccept) {

    /**
     * {@code POST /v1/restore/rows}: what happens to stored consumers and to the counts of quotas.
     *
     * @param consumersRegaining get a credential or attributes back, or are enabled again
     * @param regaining the first of their names
     * @param consumersWithheld do not get back the access that was withdrawn since the backup
     * @param withheld the first of their names
     */
    @Schema(name = "RestoredRows")
    public record Rows(
            long consumersAdded,
            long consumersChanged,
            long consumersDeleted,
            long countsLowered,
            long requestsLowered,
            long countsRaised,
            long consumersRegaining,
            List<String> regaining,
            long consumersWithheld,
            List<String> withheld) {
        public static final int MAX_NAMES = 100;
        public static final Rows NONE = new Rows(0, 0, 0, 0, 0, 0, 0, List.of(), 0, List.of());

        public Rows plus(Rows other) {
            return new Rows(
                    consumersAdded + other.consumersAdded,
                    consumersChanged + other.consumersChanged,
                    consumersDeleted + other.consumersDeleted,
                    countsLowered + other.countsLowered,
                    requestsLowered + other.requestsLowered,
                    countsRaised + other.countsRaised,
                    consumersRegaining + other.consumersRegaining,
                    first(regaining, other.regaining),
                    consumersWithheld + other.consumersWithheld,
                    first(withheld, other.withheld));
        }

        private static List<String> first(List<String> names, List<String> more) {
            return names.size() == MAX_NAMES || more.isEmpty()
                    ? names
                    : Stream.concat(names.stream(), more.stream())
                            .limit(MAX_NAMES)
                            .toList();
        }
    }

    /**
     * {@code POST /v1/restore/usage}.
     *
     * @param added the lines that this node lacked
     */
    @Schema(name = "RestoredUsage")
    public record Usage(int added) {}
}
