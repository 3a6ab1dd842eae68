package io.weir.node.auth.token;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.JsonBody;
import io.weir.protocol.admin.LoginReports;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code /v1/login}.
 *
 * @param logins empty without {@code weir.admin.oidc.client-id}
 */
public record LoginResource(Optional<AdminLogins> logins) implements AdminExtension {
    private static final String LOGIN = "/v1/login";
    private static final String SESSION = LOGIN + "/session";
    private static final int MAX_URL_LENGTH = 1_000;
    private static final int MAX_LENGTH = 8_000;

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.addPublic(LOGIN, "the issuer at which users of the dashboard can log in", this::offer)
                .addLogin(LOGIN, "begins a login at that issuer", call -> start(call, system))
                .addLogin(SESSION, "exchanges the issuer's response for a token", call -> finish(call, system))
                .add("DELETE", SESSION, AdminRole.VIEWER, "ends the caller's login on all nodes", this::end);
    }

    private HttpResponse offer(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(
                new LoginReports.Offer(logins.map(AdminLogins::issuer).orElse("")));
    }

    private AdminLogins required(AdminRequest call) {
        call.allowQuery();
        return logins.orElseThrow(() ->
                AdminException.notFound("path", "This node has no login.", "a node with weir.admin.oidc.client-id"));
    }

    private HttpResponse start(AdminRequest call, ActorSystem<?> system) {
        AdminLogins flow = required(call);
        JsonBody body = JsonBody.read(call, system, "redirectUri");
        return AdminResponses.ok(await(flow.start(page(call, body))));
    }

    /** The page names its own URL, because a proxy may serve it below a prefix. */
    private static String page(AdminRequest call, JsonBody body) {
        String expected = "the URL of the dashboard on this host, which ends with /ui/";
        String page = body.text("redirectUri", MAX_URL_LENGTH, expected);
        if (!page.matches("https?://" + Pattern.quote(call.header("Host").orElse("")) + "(/[^?#]*)?/ui/")) {
            throw AdminException.invalidValue("redirectUri", page, expected);
        }
        return page;
    }

    private HttpResponse finish(AdminRequest call, ActorSystem<?> system) {
        AdminLogins flow = required(call);
        String expected = "this parameter of the issuer's redirect";
        JsonBody body = JsonBody.read(call, system, "ticket", "state", "code", "iss");
        return AdminResponses.ok(await(flow.finish(
                body.text("ticket", MAX_LENGTH, "the ticket of POST " + LOGIN),
                new LoginFlow.CallbackParameters(
                        body.text("state", MAX_LENGTH, expected),
                        body.text("code", MAX_LENGTH, expected),
                        body.optional("iss", MAX_LENGTH, expected).orElse("")),
                call.attempt())));
    }

    private HttpResponse end(AdminRequest call) {
        String token = call.header("Authorization")
                .orElse("")
                .replaceFirst("^\\S+", "")
                .strip();
        String id = await(required(call).sessions().end(token, call.caller().name()));
        call.attempt().changed(List.of("session " + id + ": ended"));
        return AdminResponses.ok(new LoginReports.End(id));
    }
}
