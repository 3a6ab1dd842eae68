package io.weir.protocol.admin;

import java.util.List;

/** Responses about the customers of portals. Absent texts are empty. */
public final class SignUpReports {
    private SignUpReports() {}

    /**
     * @param state {@code pending}, {@code active}, {@code rejected}, {@code left} or {@code disabled}
     * @param name and {@code email} are what the identity provider claims
     * @param requested the plan that waits for approval
     */
    public record SignUp(
            String consumer,

            @Schema(values = {"pending", "active", "rejected", "left", "disabled"})
            String state,

            String name,
            String email,
            boolean emailVerified,
            String issuer,
            String subject,
            String plan,
            String requested,
            String requestedAt) {}

    /** {@code GET /v1/sign-ups}. {@code next} is the {@code after} of the next page. */
    @Schema(name = "SignUps")
    public record Page(List<SignUp> signUps, String next) {}

    /** @param missing nodes that have not confirmed the change; they catch up later */
    @Schema(name = "SignUpDecision")
    public record Decided(SignUp signUp, List<String> missing) {}

    /** @param byClaim it has joined by the portal's company claim */
    @Schema(name = "AccountMember")
    public record Member(
            String id,
            @Schema(values = {"owner", "member"}) String role,
            String name,
            String email,
            boolean byClaim,
            String issuer,
            String subject) {}

    /**
     * @param members empty if the account is not shared
     * @param missing nodes that have not confirmed a change; they catch up later
     */
    @Schema(name = "AccountMembers")
    public record Members(List<Member> members, List<String> missing) {}
}
