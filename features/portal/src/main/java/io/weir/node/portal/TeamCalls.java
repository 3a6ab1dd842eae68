package io.weir.node.portal;

import io.weir.config.model.Consumer;
import io.weir.node.consumers.PortalRows;
import io.weir.protocol.hash.Sha256;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The calls for the members of an account and its invitations. */
final class TeamCalls {
    private static final Duration VALIDITY = Duration.ofDays(7);
    private static final Pattern EMAIL = Pattern.compile("[^@\\s]+@[^@\\s]+");
    private static final int SECRET_BYTES = 20;

    /** The digits of the consumer's name, and the secret. */
    private static final Pattern TOKEN =
            Pattern.compile("[0-9a-f]{" + (Consumer.SIGNED_UP_DIGITS + 2 * SECRET_BYTES) + "}");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final String realm;
    private final Accounts accounts;

    TeamCalls(String realm, Accounts accounts) {
        this.realm = realm;
        this.accounts = accounts;
    }

    Reply show(Seat seat) {
        ObjectNode json = Reply.object().put("name", seat.account().fact(Account.COMPANY));
        ArrayNode members = json.putArray("members");
        seat.team()
                .members()
                .forEach(member -> members.addObject()
                        .put("id", member.id())
                        .put("name", member.name())
                        .put("email", member.email())
                        .put("role", Team.role(member.owner()))
                        .put("byClaim", member.byClaim())
                        .put("you", member.id().equals(seat.me().id())));
        ArrayNode invitations = json.putArray("invitations");
        if (seat.me().owner()) {
            seat.team().open(accounts.now()).forEach(invitation -> invitations.add(view(invitation)));
        }
        return Reply.json(200, json);
    }

    private static ObjectNode view(Team.Invitation invitation) {
        return Reply.object()
                .put("id", invitation.id())
                .put("email", invitation.email())
                .put("role", Team.role(invitation.owner()))
                .put(
                        "expires",
                        Instant.ofEpochSecond(invitation.expiresSeconds()).toString());
    }

    private CompletionStage<Seat> asOwner(Call call, Function<Seat, Accounts.Change> edit) {
        return accounts.change(call, seat -> edit.apply(accounts.enabled(seat).requireOwner()));
    }

    private static boolean isOwner(JsonNode role) {
        if (!List.of(Team.OWNER, Team.MEMBER).contains(role.asString(""))) {
            throw Refusal.invalid("\"role\" must be owner or member.");
        }
        return role.asString("").equals(Team.OWNER);
    }

    private static boolean isPrintable(JsonNode text) {
        return text.isString() && Login.printable(text.asString("")).equals(text.asString(""));
    }

    CompletionStage<Reply> rename(Call call) {
        JsonNode field = call.field("name");
        if (!isPrintable(field)) {
            throw Refusal.invalid(
                    "\"name\" must be printable text of at most " + Login.MAX_TEXT_LENGTH + " characters.");
        }
        String name = field.asString("").strip();
        // The team is stored, because only it keeps the owner's own name from now on.
        return asOwner(
                        call,
                        seat -> new Accounts.Change(
                                seat.with(seat.team()).with(seat.account().withCompany(name)),
                                "company named \"" + name + "\""))
                .thenApply(this::show);
    }

    CompletionStage<Reply> setRole(Call call, String id) {
        boolean owner = isOwner(call.field("role"));
        return asOwner(call, seat -> {
                    Team.Member member = seat.team().member(id).asOwner(owner);
                    return new Accounts.Change(
                            seat.with(seat.team().with(member)), "role " + Team.role(owner) + " for " + member.label());
                })
                .thenApply(this::show);
    }

    /** Every member can remove itself. */
    CompletionStage<Reply> remove(Call call, String id) {
        return accounts.change(call, seat -> {
                    Team team = accounts.enabled(id.equals(seat.me().id()) ? seat : seat.requireOwner())
                            .team();
                    Team.Member member = team.member(id);
                    return new Accounts.Change(seat.with(team.without(member)), "removed " + member.label());
                })
                .thenApply(this::show);
    }

    CompletionStage<Reply> invite(Call call) {
        JsonNode body = call.fields("email", "role");
        String email = body.path("email").asString("");
        if (body.has("email")
                && !(isPrintable(body.path("email")) && EMAIL.matcher(email).matches())) {
            throw Refusal.invalid(
                    "\"email\" must be an e-mail address of at most " + Login.MAX_TEXT_LENGTH + " characters.");
        }
        boolean owner = body.has("role") && isOwner(body.path("role"));
        byte[] random = new byte[SECRET_BYTES];
        RANDOM.nextBytes(random);
        String secret = HexFormat.of().formatHex(random);
        Team.Invitation invitation = new Team.Invitation(
                hash(secret),
                email,
                owner,
                call.login().id(),
                accounts.now().plus(VALIDITY).getEpochSecond());
        String what = "invitation " + invitation.id() + " as " + Team.role(owner) + " for "
                + (email.isEmpty() ? "anybody" : email);
        return asOwner(
                        call,
                        seat -> new Accounts.Change(seat.with(seat.team().invite(invitation, accounts.now())), what))
                .thenApply(seat -> Reply.json(
                        201,
                        view(invitation)
                                .put("token", seat.name().substring(Consumer.SIGNED_UP_PREFIX.length()) + secret)));
    }

    /** An invitation is valid only at the portals of its realm. */
    private String hash(String secret) {
        return Sha256.hex(realm + '\n' + secret);
    }

    CompletionStage<Reply> withdraw(Call call, String id) {
        return asOwner(
                        call,
                        seat -> new Accounts.Change(
                                seat.with(seat.team().withoutInvitation(id)), "invitation " + id + " withdrawn"))
                .thenApply(this::show);
    }

    /** Fails as {@link #accept} would. */
    Reply preview(Call call) {
        Seat seat = invited(call, accounts.rows());
        return Reply.json(
                200,
                Reply.object()
                        .put("name", seat.account().fact(Account.NAME))
                        .put("email", seat.account().fact(Account.EMAIL))
                        .put("role", Team.role(seat.me().owner())));
    }

    CompletionStage<Seat> accept(Call call) {
        return accounts.join(call, rows -> invited(call, rows));
    }

    /** The place that the login has after it has accepted. */
    private Seat invited(Call call, PortalRows rows) {
        String token = call.field("token").asString("");
        if (!TOKEN.matcher(token).matches()) {
            throw Refusal.invalid("\"token\" must be the token of an invitation. The link may be incomplete.");
        }
        String name = Consumer.SIGNED_UP_PREFIX + token.substring(0, Consumer.SIGNED_UP_DIGITS);
        String hash = hash(token.substring(Consumer.SIGNED_UP_DIGITS));
        Team team = Team.read(rows.team(name));
        Team.Invitation invitation = team.open(accounts.now()).stream()
                .filter(one -> one.sha256().equals(hash))
                .findFirst()
                .orElseThrow(TeamCalls::ended);
        if (!invitation.email().isEmpty()
                && !invitation.email().equalsIgnoreCase(call.login().email())) {
            throw Refusal.forbidden("This invitation is for another e-mail address than that of your login.");
        }
        if (!invitation.email().isEmpty() && !call.login().emailVerified()) {
            throw Refusal.forbidden("The identity provider does not report your e-mail address as verified."
                    + " Verify it and log in again, or ask for an invitation without an address.");
        }
        if (rows.link(Seat.removedLink(call.login().id(), name)).contains(invitation.id())) {
            throw Refusal.forbidden("This invitation is from before you left the account. Ask for a new one.");
        }
        accounts.find(call, rows)
                .filter(seat -> seat.exists() && !seat.isUnlisted())
                .ifPresent(seat -> requireFree(seat, name));
        // An owner who has lost the company's claim is still listed.
        if (invitation.by().equals(call.login().id())) {
            throw Refusal.forbidden("You have made this invitation yourself. Ask another owner for one.");
        }
        Team.Member me = Team.Member.of(call.login(), invitation.owner(), false);
        return accounts.enabled(new Seat(
                Seat.stored(name, rows).orElseThrow(TeamCalls::ended),
                team.withoutInvitation(invitation.id()).with(me),
                me,
                true,
                true));
    }

    /** An account with a plan or keys must not be left without anybody who can end them. */
    private void requireFree(Seat current, String wanted) {
        if (current.name().equals(wanted)) {
            throw Refusal.conflict("You are a member of this account already.");
        }
        if (accounts.enabled(current).team().members().size() > 1) {
            throw Refusal.conflict("A login has one account. Leave your team, then open the invitation again.");
        }
        if (current.account().isInUse()) {
            throw Refusal.conflict("A login has one account. Leave your plan, then open the invitation again.");
        }
    }

    private static Refusal ended() {
        return Refusal.notFound("This invitation was used or withdrawn, or has expired. Ask for a new one.");
    }
}
