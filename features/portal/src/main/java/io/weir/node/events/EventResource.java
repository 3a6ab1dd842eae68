package io.weir.node.events;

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

/** {@code /v1/consumer-events} and {@code /v1/webhooks}. */
public record EventResource(EventReports events) implements AdminExtension {
    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                        "GET",
                        "/v1/consumer-events",
                        AdminRole.VIEWER,
                        "a page of the events of consumers, the oldest first",
                        this::page)
                .alsoForConsumerRole()
                .add(
                        "GET",
                        "/v1/webhooks",
                        AdminRole.VIEWER,
                        "what each receiver of events has not accepted yet",
                        call -> {
                            call.allowQuery();
                            return events.webhooks().thenCompose(AdminResponses::ok);
                        });
    }

    private CompletionStage<HttpResponse> page(AdminRequest call) {
        call.allowQuery("after", "limit");
        String after = call.query("after").orElse("0");
        if (!after.matches("\\d{1,18}")) {
            throw AdminException.invalidValue("after", after, "the cursor of an event, or next of a page");
        }
        return events.page(Long.parseLong(after), call.number("limit", 1, 500, 100))
                .thenCompose(AdminResponses::ok);
    }
}
