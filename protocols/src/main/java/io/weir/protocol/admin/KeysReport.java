package io.weir.protocol.admin;

import java.util.List;

/** {@code GET /v1/consumers/{name}/keys}. */
@Schema(name = "ApiKeys")
public record KeysReport(String consumer, List<Key> keys, List<String> missing) {
    /**
     * Times and texts that are absent are empty.
     *
     * @param name as in logs and usage: the key's name, or else the start of its hash
     * @param state "valid", "revoked", "expired", "not-yet-valid", or "removed" for one that only
     *     usage still knows
     * @param lastUsed the last request with it that was not denied, within 31 days
     * @param requests in the last 24 hours, or for a stored consumer today and yesterday in UTC, of which {@code denied} were rejected for any reason
     */
    @Schema(name = "ApiKey")
    public record Key(
            String name,
            String sha256,
            String state,
            List<String> scopes,
            String expires,
            String lastUsed,
            String lastDenied,
            long requests,
            long denied) {}
}
