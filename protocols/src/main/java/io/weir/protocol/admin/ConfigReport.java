package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to an accepted change of the configuration.
 *
 * @param revision the new revision, or the prospective one with {@code dryRun}
 * @param hash lower-case hex SHA-256 of the stored configuration
 * @param changes one line each, e.g. {@code "route canary: changed"}
 * @param missing nodes removed as unreachable, which may serve an older revision
 * @param warnings valid settings that may cause trouble for clients, one line each
 * @param objects the same as {@code changes}, for programs
 * @param diff of the texts, in unified format
 * @param pending only if this change has to be confirmed
 * @param restoredAccess only in a dry run: access that an earlier revision granted, and that this change gives back
 * @param unknownNames only in a dry run: new plans and groups of consumers that no policy names
 * @param hiddenValues only in a dry run: the fields that it sets to the placeholder of a viewer's copy
 * @param newAccess only in a dry run: who gains access to which routes
 * @param lostCounts only in a dry run: the counts and balances that it leaves behind or starts anew, one sentence each
 * @param toAccept only in a dry run: the effects for which the change needs the parameter accept, and lacks it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@Schema(name = "ConfigChange")
public record ConfigReport(
        long revision,
        String hash,
        boolean dryRun,
        List<String> changes,
        List<String> warnings,
        List<String> missing,
        List<ObjectChange> objects,
        String diff,
        @Nullable Pending pending,
        List<RemovedKey> removedKeys,
        @Nullable List<String> restoredAccess,
        @Nullable List<String> unknownNames,
        @Nullable List<String> hiddenValues,
        @Nullable List<AccessReport.Gain> newAccess,
        @Nullable List<String> lostCounts,
        @Nullable List<Consent> toAccept) {
    public ConfigReport {
        missing = List.copyOf(missing);
        warnings = List.copyOf(warnings);
        changes = List.copyOf(changes);
    }

    /** For a request that has nothing to change. */
    public static ConfigReport unchanged(long revision, String hash, boolean dryRun) {
        List<String> none = List.of();
        return new ConfigReport(
                revision, hash, dryRun, none, none, none, List.of(), "", null, List.of(), null, null, null, null, null,
                null);
    }

    /**
     * An API key that no consumer has any longer.
     *
     * @param key its name in quotes, or the start of its hash
     */
    public record RemovedKey(String consumer, String key, String sha256) {}

    /** @param name the value of the parameter accept */
    public record Consent(String name, String effect) {}

    /** @param change "added", "changed" or "removed" */
    public record ObjectChange(String section, String name, String change) {}

    /**
     * A change that is rolled back unless it is confirmed. Times are RFC 3339.
     *
     * @param base the revision before the change
     * @param routes those whose error rate is watched
     */
    @Schema(name = "PendingChange")
    public record Pending(
            long base, String by, String since, String deadline, List<String> parts, List<String> routes) {}

    /** {@code GET /v1/config/confirm}. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Confirmation(@Nullable Pending pending) {}
}
