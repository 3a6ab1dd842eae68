package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * {@code GET /v1/invitations}. Never includes tokens.
 *
 * @param nodes those that have a certificate from an invitation. One of a reusable invitation is listed only until it has joined
 */
public record InvitationsReport(List<Invitation> invitations, List<InvitedNode> nodes) {
    /**
     * Times are RFC 3339.
     *
     * @param state {@code ended} after a rotation of the authority
     * @param nodes how many it admits; 0 if it is reusable
     * @param used how many it has admitted; 0 if it is reusable
     * @param by the creator
     */
    public record Invitation(
            String id,

            @Schema(values = {"open", "used", "expired", "ended"})
            String state,

            @Schema(values = {"auto", "core", "edge"}) String role,
            boolean reusable,
            int nodes,
            int used,
            @Schema(format = "date-time") String created,
            @Schema(format = "date-time") String expires,
            String by) {}

    /**
     * @param address of its peer port
     * @param invitation empty for the node that has issued the first one
     * @param since when it has got its certificate
     * @param joined whether it has been a member since
     */
    public record InvitedNode(
            String name,
            String address,
            String invitation,
            @Schema(format = "date-time") String since,
            boolean joined) {}

    /**
     * {@code POST /v1/invitations}.
     *
     * @param token shown only once
     * @param notes what a new machine needs besides the token
     */
    @Schema(name = "IssuedInvitation")
    public record Issued(Invitation invitation, String token, List<String> notes) {
        @Override
        public String toString() {
            return "Issued[" + invitation + "]";
        }
    }

    /**
     * The authority that signs the certificates of nodes.
     *
     * @param step of a rotation: nodes trust the new authority, get its certificates, and drop the old one
     * @param waitsFor each node that has not taken the step, with the reason
     * @param absent invited nodes that are neither members nor voters. After a rotation, they need a new invitation
     */
    @Schema(name = "ClusterAuthority")
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Authority(
            String subject,
            @Schema(format = "date-time") String expires,

            @Schema(values = {"none", "trust", "issue", "drop"})
            String step,

            List<String> waitsFor,
            List<String> absent) {}
}
