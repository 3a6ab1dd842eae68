package io.weir.node.invitations;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AdminTokens;
import io.weir.node.admin.JsonBody;
import io.weir.node.cluster.NodeScope;
import io.weir.node.support.Failures;
import io.weir.protocol.admin.InvitationsReport;
import io.weir.protocol.admin.InvitationsReport.Authority;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/invitations} and {@code /v1/cluster/authority}. */
final class InvitationResource implements AdminExtension {
    private static final Duration LIFE = Duration.ofHours(1);
    private static final int MAX_NODES = 100;
    private static final int MAX_PEM = 16 * 1024;
    private static final String PEM = "the authority's certificate and its key, in PEM";
    private static final String ROLES = "auto, core or edge";

    private final ActorSystem<?> system;
    private final InvitationService invitations;

    InvitationResource(ActorSystem<?> system, InvitationService invitations) {
        this.system = system;
        this.invitations = invitations;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> unused) {
        routes.add(
                        "GET",
                        "/v1/invitations",
                        AdminRole.VIEWER,
                        "invitations, and the nodes that they have admitted",
                        this::list)
                .addWithBody(
                        "POST",
                        "/v1/invitations",
                        AdminRole.ADMIN,
                        "invites nodes; the token is returned only once",
                        this::invite)
                .add(
                        "DELETE",
                        "/v1/invitations/{id}",
                        AdminRole.ADMIN,
                        "deletes an invitation, and revokes the nodes of a reusable one",
                        this::delete)
                .addWithBody(
                        "PUT",
                        "/v1/cluster/authority",
                        AdminRole.ADMIN,
                        "stores the authority of the nodes, so that they can invite others",
                        this::adopt)
                .addWithBody(
                        "POST",
                        "/v1/cluster/authority/rotation",
                        AdminRole.ADMIN,
                        "begins to replace the authority of the nodes",
                        this::rotate)
                .add(
                        "POST",
                        "/v1/cluster/authority/rotation/step",
                        AdminRole.ADMIN,
                        "takes the next step of that, if all nodes are ready",
                        this::advance);
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(invitations.list());
    }

    private HttpResponse invite(AdminRequest call) {
        call.allowQuery();
        JsonBody body = JsonBody.read(call, system, "nodes", "reusable", "role", "expires", "address", "port");
        InvitationsReport.Issued issued = await(explained(invitations.invite(request(call, body))));
        call.attempt().changed(List.of("invitation " + issued.invitation().id() + ": added"));
        return AdminResponses.json(201, issued);
    }

    private InvitationService.Request request(AdminRequest call, JsonBody body) {
        boolean reusable = body.flag("reusable");
        String role = body.optional("role", 10, ROLES).orElse(reusable ? "edge" : "auto");
        if (!role.matches("auto|core|edge")) {
            throw AdminException.badRequest("role", "There is no such role.", ROLES);
        }
        if (reusable && !role.equals("edge")) {
            throw AdminException.badRequest("role", "A reusable invitation admits only edge nodes.", "edge");
        }
        if (reusable && body.has("nodes")) {
            throw AdminException.badRequest(
                    "nodes", "A reusable invitation admits any number of nodes.", "no such field");
        }
        Instant now = NodeScope.clock(system).instant();
        return new InvitationService.Request(
                reusable ? 0 : body.number("nodes", 1, MAX_NODES, 1),
                role,
                body.future("expires", now).orElse(now.plus(LIFE)).truncatedTo(ChronoUnit.SECONDS),
                body.optional("address", 253, "a host name or an IP address"),
                body.has("port") ? OptionalInt.of(body.number("port", 1, 65_534, 0)) : OptionalInt.empty(),
                call.caller().name(),
                call.caller().name().equals(AdminTokens.NODE_HOLDER));
    }

    private HttpResponse delete(AdminRequest call) {
        call.allowQuery();
        String id = call.segment("id");
        boolean existed = await(invitations.delete(id));
        if (!existed) {
            throw AdminException.notFound("id", "There is no such invitation.", "an id of GET /v1/invitations");
        }
        call.attempt().changed(List.of("invitation " + id + ": removed"));
        return AdminResponses.ok(invitations.list());
    }

    private HttpResponse adopt(AdminRequest call) {
        call.allowQuery();
        JsonBody body = JsonBody.read(call, system, "pem");
        return report(call, invitations.adopt(body.lines("pem", MAX_PEM, PEM)));
    }

    private HttpResponse rotate(AdminRequest call) {
        call.allowQuery();
        JsonBody body = JsonBody.read(call, system, "pem");
        return report(
                call,
                invitations.rotate(body.has("pem") ? Optional.of(body.lines("pem", MAX_PEM, PEM)) : Optional.empty()));
    }

    private HttpResponse advance(AdminRequest call) {
        call.allowQuery();
        return report(call, invitations.advance().thenApply(authority -> {
            if (!authority.waitsFor().isEmpty()) {
                call.attempt().changesNothing();
            }
            return authority;
        }));
    }

    private static HttpResponse report(AdminRequest call, CompletionStage<Authority> change) {
        Authority authority = await(explained(change));
        call.attempt()
                .changed(List.of("authority of the nodes " + authority.subject() + ": "
                        + (authority.step().equals("none") ? "in use" : "at the step " + authority.step())));
        return AdminResponses.json(200, authority);
    }

    private static <T> CompletionStage<T> explained(CompletionStage<T> stage) {
        return stage.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                Failures.unwrap(failure) instanceof JoinException cause
                        ? AdminException.of(409, "cluster-not-ready", "This is not possible now", sentence(cause))
                        : failure));
    }

    private static String sentence(JoinException cause) {
        String text = String.valueOf(cause.getMessage());
        String first = text.matches("(?s)(this|the|all|in|there|somebody|invitations) .*")
                ? Character.toUpperCase(text.charAt(0)) + text.substring(1)
                : text;
        return first.endsWith(".") ? first : first + ".";
    }
}
