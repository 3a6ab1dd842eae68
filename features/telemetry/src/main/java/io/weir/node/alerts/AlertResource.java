package io.weir.node.alerts;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/alerts}. */
public final class AlertResource implements AdminExtension {
    private final ClusterAlerts alerts;

    public AlertResource(ClusterAlerts alerts) {
        this.alerts = alerts;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/alerts", AdminRole.VIEWER, "the state of all alerts", this::alerts)
                .add("POST", "/v1/alerts/{name}/test", AdminRole.OPERATOR, "send a test notification", this::test);
    }

    private CompletionStage<HttpResponse> alerts(AdminRequest call) {
        call.allowQuery();
        return alerts.report().thenCompose(AdminResponses::ok);
    }

    private CompletionStage<HttpResponse> test(AdminRequest call) {
        call.allowQuery();
        return alerts.test(call.segment("name"), call.caller().name())
                .thenApply(result -> AdminResponses.json(
                        200,
                        result.orElseThrow(() -> AdminException.notFound(
                                "name", "There is no such alert.", "a name from GET /v1/alerts"))));
    }
}
