package io.weir.node.portal;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.PortalRows;
import io.weir.protocol.admin.SignUpReports;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The logins that share a customer's account. With it, the operator helps a company whose only owner has left. */
final class MemberResource implements AdminExtension {
    private static final String ALL = "/v1/sign-ups/{name}/members";

    private final ConsumerStore store;

    MemberResource(ConsumerStore store) {
        this.store = store;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", ALL, AdminRole.VIEWER, "the logins that share a customer's account", this::list)
                .alsoForConsumerRole()
                .add(
                        "POST",
                        ALL + "/{id}/promote",
                        AdminRole.CONSUMERS,
                        "makes a member an owner of the account",
                        this::promote);
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(
                view(team(call.segment("name"), store.consumers().portalRows()), List.of()));
    }

    private HttpResponse promote(AdminRequest call) {
        call.allowQuery();
        String name = call.segment("name");
        String id = call.segment("id");
        ConsumerStore.Changed<Team> changed = await(store.change(1, edits -> {
            Team team = team(name, edits.portalRows());
            Team.Member member = team.find(id)
                    .orElseThrow(() -> AdminException.notFound(
                            "id", "The account has no member \"" + id + "\".", "an id of GET " + ALL));
            Team next = team.with(member.asOwner(true));
            edits.putTeam(name, next.row());
            return next;
        }));
        call.attempt()
                .changed(List.of("consumer " + name + ": role owner for "
                        + changed.result().member(id).label()));
        return AdminResponses.ok(view(changed.result(), changed.missing()));
    }

    private static Team team(String name, PortalRows rows) {
        if (!Consumer.hasSignedUp(name) || rows.consumer(name).isEmpty()) {
            throw SignUpResource.noCustomer(name);
        }
        return Team.read(rows.team(name));
    }

    private static SignUpReports.Members view(Team team, List<String> missing) {
        return new SignUpReports.Members(
                team.members().stream()
                        .map(one -> new SignUpReports.Member(
                                one.id(),
                                Team.role(one.owner()),
                                one.name(),
                                one.email(),
                                one.byClaim(),
                                one.issuer(),
                                one.subject()))
                        .toList(),
                missing);
    }
}
