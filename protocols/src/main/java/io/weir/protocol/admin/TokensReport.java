package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/** {@code GET /v1/tokens}. Never includes secrets. */
public record TokensReport(List<Token> tokens) {
    /**
     * Times are RFC 3339; unknown values are omitted.
     *
     * @param expires omitted for never
     * @param by the creator
     * @param lastUsed accurate to a few minutes; omitted if never used
     * @param part the part of the configuration that it is limited to
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Token(
            String id,
            String name,

            @Schema(values = {"viewer", "operator", "admin", "consumers", "preview"})
            String role,

            @Schema(format = "date-time") String created,
            @Schema(format = "date-time") String expires,
            String by,
            @Schema(format = "date-time") String lastUsed,
            String part) {}

    /**
     * {@code POST /v1/tokens}.
     *
     * @param secret the token, shown only once
     * @param applied the nodes that have it
     * @param missing members that did not confirm within a second
     */
    @Schema(name = "IssuedToken")
    public record Issued(Token token, String secret, List<String> applied, List<String> missing) {
        @Override
        public String toString() {
            return "Issued[" + token + "]";
        }
    }
}
