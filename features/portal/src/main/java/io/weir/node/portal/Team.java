package io.weir.node.portal;

import io.weir.config.adapt.JsonBody;
import io.weir.protocol.json.DataFormat;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The logins that share an account, and the open invitations. The names of the fields are part of the stored format. Pure: a change
 * returns the next team or throws a {@link Refusal}.
 */
record Team(List<Member> members, List<Invitation> invitations) {
    static final Team NONE = new Team(List.of(), List.of());
    static final int MAX_MEMBERS = 100;
    static final int MAX_INVITATIONS = 20;
    static final String OWNER = "owner";
    static final String MEMBER = "member";

    /** @param byClaim it is a member only while its login has the company's claim */
    record Member(
            String id,
            String issuer,
            String subject,
            String name,
            String email,
            boolean emailVerified,
            boolean owner,
            boolean byClaim) {
        static Member of(Login login, boolean owner, boolean byClaim) {
            return new Member(
                    login.id(),
                    login.issuer(),
                    login.subject(),
                    login.name(),
                    login.email(),
                    login.emailVerified(),
                    owner,
                    byClaim);
        }

        /** Keeps what the login lacks, as access tokens often do. */
        Member updatedBy(Login login) {
            boolean sameEmail = login.email().isEmpty() || login.email().equals(email);
            boolean verified = sameEmail && emailVerified || !login.email().isEmpty() && login.emailVerified();
            return new Member(
                    id,
                    issuer,
                    subject,
                    login.name().isEmpty() ? name : login.name(),
                    sameEmail ? email : login.email(),
                    verified,
                    owner,
                    byClaim);
        }

        Member asOwner(boolean owns) {
            return new Member(id, issuer, subject, name, email, emailVerified, owns, byClaim);
        }

        /** For the audit log. Only the id is unique. */
        String label() {
            return id + " (" + (email.isEmpty() ? subject : email) + ")";
        }
    }

    /**
     * @param sha256 of its token
     * @param email that the login must have; empty for any
     * @param by the id of the owner who has made it
     */
    record Invitation(String sha256, String email, boolean owner, String by, long expiresSeconds) {
        private static final int ID_DIGITS = 16;

        String id() {
            return sha256.substring(0, ID_DIGITS);
        }
    }

    static String role(boolean owner) {
        return owner ? OWNER : MEMBER;
    }

    static Team read(byte[] row) {
        return row.length == 0 ? NONE : DataFormat.JSON.decode(row, Team.class);
    }

    byte[] row() {
        return members.isEmpty() ? new byte[0] : JsonBody.bytes(DataFormat.JSON.tree(this));
    }

    Optional<Member> find(String id) {
        return members.stream().filter(member -> member.id.equals(id)).findFirst();
    }

    Member member(String id) {
        return find(id).orElseThrow(() -> Refusal.notFound("The account has no such member."));
    }

    /** The account's contact while that is an owner, and otherwise the owner who has joined first. */
    Member contact(Account account) {
        return members.stream()
                .filter(Member::owner)
                .min(Comparator.comparing(owner -> !account.hasContact(owner.issuer, owner.subject)))
                .orElseThrow();
    }

    /** Adds or replaces it. */
    Team with(Member member) {
        if (find(member.id).isPresent()) {
            return withMembers(members.stream().map(old -> old.id.equals(member.id) ? member : old));
        }
        requireRoom();
        return withMembers(Stream.concat(members.stream(), Stream.of(member)));
    }

    Team without(Member member) {
        return withMembers(members.stream().filter(other -> !other.id.equals(member.id)));
    }

    /** The invitations of a former owner end, because that person could return with one. */
    private Team withMembers(Stream<Member> next) {
        List<Member> all = next.toList();
        Set<String> owners = all.stream().filter(Member::owner).map(Member::id).collect(Collectors.toSet());
        if (owners.isEmpty()) {
            throw Refusal.conflict("An account needs an owner. Make another member an owner first.");
        }
        return new Team(
                all, invitations.stream().filter(one -> owners.contains(one.by)).toList());
    }

    private void requireRoom() {
        if (members.size() >= MAX_MEMBERS) {
            throw Refusal.conflict(
                    "The account has " + MAX_MEMBERS + " members already. An owner must remove one first.");
        }
    }

    List<Invitation> open(Instant now) {
        return invitations.stream()
                .filter(one -> now.getEpochSecond() < one.expiresSeconds)
                .toList();
    }

    Team invite(Invitation invitation, Instant now) {
        requireRoom();
        if (open(now).size() >= MAX_INVITATIONS) {
            throw Refusal.conflict("You can have " + MAX_INVITATIONS + " open invitations. Withdraw one first.");
        }
        return new Team(
                members,
                Stream.concat(open(now).stream(), Stream.of(invitation)).toList());
    }

    Team withoutInvitation(String id) {
        List<Invitation> others =
                invitations.stream().filter(one -> !one.id().equals(id)).toList();
        if (others.size() == invitations.size()) {
            throw Refusal.notFound("The account has no such invitation.");
        }
        return new Team(members, others);
    }
}
