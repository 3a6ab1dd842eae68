package io.weir.protocol.admin;

import java.util.List;

/**
 * The response to an accepted {@code PUT /v1/config}.
 *
 * @param revision the new revision, or the prospective one with {@code dryRun}
 * @param hash lower-case hex SHA-256 of the canonical configuration
 * @param changes one line each, e.g. {@code "route canary: changed"}
 * @param missing nodes removed as unreachable, which may serve an older revision
 * @param warnings valid settings that may cause trouble for clients, one line each
 */
public record ConfigReport(
        long revision, String hash, boolean dryRun, List<String> changes, List<String> warnings, List<String> missing) {
    public ConfigReport {
        missing = List.copyOf(missing);
        warnings = List.copyOf(warnings);
        changes = List.copyOf(changes);
    }
}
