package io.weir.node.portal;

import io.weir.node.consumers.PortalRows;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A login's place in an account. Pure.
 *
 * @param me the login as it has made the call
 * @param exists whether the consumer is stored
 * @param shared whether the team is stored. Otherwise the account has only its contact
 */
record Seat(Account account, Team team, Team.Member me, boolean exists, boolean shared) {
    /**
     * The first that applies: the account that the login has joined, its own, that of its company, and a new one of its own.
     *
     * @param configured whether the configuration has a consumer of this name. Its reports are not the login's
     */
    static Optional<Seat> find(Login login, PortalRows rows, Predicate<String> configured) {
        Optional<Seat> joined = joined(login, rows.link(invitedLink(login.id())), rows)
                .filter(seat -> !seat.me.byClaim())
                .or(() -> joined(login, login.company(), rows));
        if (joined.isPresent()) {
            return joined;
        }
        Predicate<String> open = name ->
                !name.isEmpty() && rows.link(removedLink(login.id(), name)).isEmpty();
        Optional<String> own = login.ownConsumers().stream().filter(open).findFirst();
        Optional<Seat> seat = own.flatMap(rows::consumer).isEmpty() && open.test(login.company())
                ? Optional.of(inCompany(login, rows))
                : own.map(name -> joined(login, name, rows).orElseGet(() -> alone(login, name, rows)));
        if (seat.filter(one -> !one.exists && configured.test(one.name())).isPresent()) {
            throw managed();
        }
        return seat;
    }

    /** Has the account whose invitation the login has accepted last. */
    static String invitedLink(String login) {
        return login;
    }

    /** Exists if only an invitation can bring the login back into the account. It has the ids of those that were open then, which cannot. */
    static String removedLink(String login, String consumer) {
        return PortalRows.removedLink(login, consumer);
    }

    private static Optional<Seat> joined(Login login, String name, PortalRows rows) {
        Team team = name.isEmpty() ? Team.NONE : Team.read(rows.team(name));
        return team.find(login.id())
                .flatMap(me ->
                        stored(name, rows).map(account -> new Seat(account, team, me.updatedBy(login), true, true)));
    }

    private static Seat inCompany(Login login, PortalRows rows) {
        Optional<Account> stored = stored(login.company(), rows);
        Team team = stored.isEmpty() ? Team.NONE : Team.read(rows.team(login.company()));
        Account account = stored.orElseGet(() -> Account.create(login.company()));
        // An imported consumer has no team.
        if (team.members().isEmpty() && account.isInUse() && !account.hasContact(login.issuer(), login.subject())) {
            throw Refusal.conflict("The owner of your company's account must log in before you can join it.");
        }
        return new Seat(account, team, Team.Member.of(login, team.members().isEmpty(), true), stored.isPresent(), true);
    }

    private static Seat alone(Login login, String name, PortalRows rows) {
        Optional<Account> stored = stored(name, rows);
        if (stored.filter(one -> !one.hasContact(login.issuer(), login.subject()))
                .isPresent()) {
            throw managed();
        }
        Account account = stored.orElseGet(() -> Account.create(name));
        Team.Member known = new Team.Member(
                login.id(),
                login.issuer(),
                login.subject(),
                account.fact(Account.NAME),
                account.fact(Account.EMAIL),
                !account.fact(Account.EMAIL_VERIFIED).isEmpty(),
                true,
                false);
        return new Seat(account, Team.NONE.with(known), known.updatedBy(login), stored.isPresent(), false);
    }

    static Optional<Account> stored(String name, PortalRows rows) {
        Optional<Account> account = rows.consumer(name).map(Account::new);
        if (account.filter(one -> !one.isOfPortal()).isPresent()) {
            throw managed();
        }
        return account;
    }

    private static Refusal managed() {
        return Refusal.conflict("The operator manages this account. Please contact them.");
    }

    String name() {
        return account.consumer().name();
    }

    /** Whether the login has come by its claim, and the owners do not see it yet. */
    boolean isUnlisted() {
        return exists && team.find(me.id()).isEmpty();
    }

    /** Whether the provider now reports another name or address than is stored. */
    boolean isOutdated() {
        return exists && !team.members().contains(me);
    }

    /** With the login in the team, as it is now. */
    Seat listed() {
        return new Seat(account, team.with(me), me, exists, shared);
    }

    Seat requireOwner() {
        if (!me.owner()) {
            throw Refusal.forbidden("Only an owner of the account can do this.");
        }
        return this;
    }

    Seat with(Account next) {
        return new Seat(next, team, me, exists, shared);
    }

    Seat with(Team next) {
        account.requireEnabled();
        if (!exists) {
            throw Refusal.conflict("Choose a plan first.");
        }
        return new Seat(account, next, next.find(me.id()).orElse(me), true, true);
    }
}
