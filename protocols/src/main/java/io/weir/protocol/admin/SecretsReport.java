package io.weir.protocol.admin;

import java.util.List;

/** {@code GET /v1/secrets}: the named secrets that are set or used, without their values. */
public record SecretsReport(List<Secret> secrets) {
    /**
     * @param state {@code missing} if the configuration names it but it is not set; {@code unreadable} if this node has another cluster secret
     * @param at when it was last set, RFC 3339; empty unless the state is {@code set}
     * @param usedBy the fields that name it, such as {@code upstreams/orders credentials.bearer}
     */
    @Schema(name = "NamedSecret")
    public record Secret(
            String name,

            @Schema(values = {"set", "missing", "unreadable"})
            String state,

            String at,
            String by,
            List<String> usedBy) {}

    /**
     * The response to a change of a secret.
     *
     * @param everywhere false if some nodes have not confirmed it; they catch up later
     */
    @Schema(name = "SecretChange")
    public record Changed(String name, List<String> usedBy, boolean everywhere) {}
}
