package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code POST /v1/restore}.
 *
 * @param revision the live revision afterwards, or the prospective one with {@code dryRun}
 * @param undone what the restore undoes, one phrase each
 * @param changes of the configuration, one line each
 * @param plan identifies the revision and the changes of access that {@code undone} is based on
 * @param missing nodes that have not confirmed it; they catch up later
 */
public record RestoreReport(
        long revision,
        boolean dryRun,
        List<String> undone,
        List<String> changes,
        String plan,
        List<String> warnings,
        List<String> missing) {

    /** {@code POST /v1/restore/usage}. */
    public record Usage(int added) {}
}
