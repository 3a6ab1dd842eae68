package io.weir.node.portal;

import io.weir.node.auth.Revocations;
import io.weir.node.consumers.ConsumerEdits;
import io.weir.node.consumers.PortalRows;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the account of a call, and stores its changes. Nothing is cached, so a removal holds from the next call on. */
final class Accounts {
    private static final String JOINED = "joined by the company claim";

    private final PortalServices services;
    private final Catalog catalog;
    private final Revocations revocations;

    /** @param what for the audit log */
    record Change(Seat seat, String what) {}

    private record Saved(Seat seat, List<String> changes) {}

    Accounts(PortalServices services, Catalog catalog, Revocations revocations) {
        this.services = services;
        this.catalog = catalog;
        this.revocations = revocations;
    }

    Instant now() {
        return services.clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    PortalRows rows() {
        return services.store.consumers().portalRows();
    }

    Optional<Seat> find(Call call, PortalRows rows) {
        return Seat.find(call.login(), rows, catalog::isConfigured);
    }

    private Seat require(Call call, PortalRows rows) {
        return find(call, rows)
                .orElseThrow(() -> Refusal.conflict(
                        "Your accounts belong to others now. Ask one of their owners for an invitation."));
    }

    /** A login that comes by its claim is stored first, so that the owners see everybody who has read the account. */
    CompletionStage<Seat> read(Call call) {
        Seat seat = require(call, rows());
        return seat.isUnlisted() ? record(call) : CompletableFuture.completedFuture(seat.listed());
    }

    /** As {@link #read}. It also stores a new name or address of the login, if that is possible now. */
    CompletionStage<Seat> refresh(Call call) {
        Seat seat = require(call, rows());
        return seat.isOutdated() && !seat.isUnlisted()
                ? record(call).exceptionallyCompose(_ -> read(call))
                : read(call);
    }

    private CompletionStage<Seat> record(Call call) {
        return store(call, edits -> {
            Seat seat = require(call, edits.portalRows());
            return seat.isOutdated()
                    ? save(edits, seat.listed(), List.of(seat.isUnlisted() ? JOINED : "name or e-mail address updated"))
                    : new Saved(seat.listed(), List.of());
        });
    }

    /** The edit sees the current account and team, and runs again if another node was first. */
    CompletionStage<Seat> change(Call call, Function<Seat, Change> edit) {
        return store(call, edits -> {
            Seat before = require(call, edits.portalRows());
            Change change = edit.apply(before.listed());
            return save(edits, change.seat, before.isUnlisted() ? List.of(JOINED, change.what) : List.of(change.what));
        });
    }

    /** Moves the login to another account. An unused account that it had loses its invitations. */
    CompletionStage<Seat> join(Call call, Function<PortalRows, Seat> invited) {
        return store(call, edits -> {
            Seat next = invited.apply(edits.portalRows());
            Optional<Seat> former = find(call, edits.portalRows()).filter(seat -> seat.exists() && !seat.isUnlisted());
            Saved saved = save(
                    edits,
                    next,
                    List.of("joined by invitation as " + Team.role(next.me().owner())));
            former.ifPresent(seat -> edits.putTeam(seat.name(), Team.NONE.row()));
            edits.putLink(Seat.invitedLink(next.me().id()), next.name());
            return saved;
        });
    }

    private Saved save(ConsumerEdits edits, Seat seat, List<String> changes) {
        Account account = seat.account().withContact(seat.team().contact(seat.account()));
        boolean changed = put(edits, account, seat.shared() ? seat.team() : Team.NONE);
        return new Saved(seat.with(account), changed ? changes : List.of());
    }

    /** Returns whether anything has changed. Those who are no longer in the team are marked as removed. */
    private boolean put(ConsumerEdits edits, Account account, Team team) {
        String name = account.consumer().name();
        Team before = Team.read(edits.portalRows().team(name));
        ConsumerEdits.Effect effect = services.store.put(edits, account.consumer());
        if (effect != ConsumerEdits.Effect.CREATED) {
            String removal = before.invitations().stream()
                    .map(Team.Invitation::id)
                    .collect(Collectors.joining(" ", "removed ", ""));
            before.members().stream()
                    .filter(member -> team.find(member.id()).isEmpty())
                    .forEach(member -> edits.putLink(Seat.removedLink(member.id(), name), removal));
        }
        edits.putTeam(name, team.row());
        return effect != ConsumerEdits.Effect.UNCHANGED || !team.equals(before);
    }

    private CompletionStage<Seat> store(Call call, Function<ConsumerEdits, Saved> edit) {
        return services.store.change(1, edit).thenApply(changed -> {
            Saved saved = changed.result();
            saved.changes.forEach(what -> call.changes().add("consumer " + saved.seat.name() + ": " + what));
            return saved.seat;
        });
    }

    boolean isDisabled(Seat seat) {
        return revocations.lockOut(seat.name(), seat.account().consumer().disabled()) != null;
    }

    Seat enabled(Seat seat) {
        if (isDisabled(seat)) {
            throw Account.disabled();
        }
        return seat;
    }
}
