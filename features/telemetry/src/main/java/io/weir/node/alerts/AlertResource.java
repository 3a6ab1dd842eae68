package io.weir.node.alerts;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.protocol.admin.AlertsReport;
import java.util.Optional;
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

    private HttpResponse alerts(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(await(alerts.report()));
    }

    private HttpResponse test(AdminRequest call) {
        call.allowQuery();
        Optional<AlertsReport.Test> result =
                await(alerts.test(call.segment("name"), call.caller().name()));
        return AdminResponses.json(
                200,
                result.orElseThrow(() ->
                        AdminException.notFound("name", "There is no such alert.", "a name from GET /v1/alerts")));
    }
}
