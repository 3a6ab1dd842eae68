package io.weir.node.events;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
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
                            return AdminResponses.ok(await(events.webhooks()));
                        });
        routes.add(
                "GET",
                "/v1/webhooks/{name}/deliveries",
                AdminRole.VIEWER,
                "the events that wait for a receiver",
                call -> AdminResponses.ok(await(events.deliveries(receiver(call)))));
        routes.add(
                "POST",
                "/v1/webhooks/{name}/deliveries/{cursor}",
                AdminRole.OPERATOR,
                "sends an event to a receiver again",
                call -> AdminResponses.ok(
                        await(events.resend(receiver(call), cursor("cursor", call.segment("cursor"))))));
        routes.add(
                "POST",
                "/v1/webhooks/{name}/resume",
                AdminRole.OPERATOR,
                "resumes a receiver that is disabled or paused",
                call -> AdminResponses.ok(await(events.resume(receiver(call)))));
    }

    private static String receiver(AdminRequest call) {
        call.allowQuery();
        return call.segment("name");
    }

    private HttpResponse page(AdminRequest call) {
        call.allowQuery("after", "limit", "newest");
        long after = cursor("after", call.query("after").orElse("0"));
        int limit = call.number("limit", 1, 500, 100);
        return AdminResponses.ok(
                call.flag("newest") ? await(events.newest(after, limit)) : await(events.page(after, limit)));
    }

    private static long cursor(String field, String text) {
        if (!text.matches("\\d{1,18}")) {
            throw AdminException.invalidValue(field, text, "the cursor of an event, such as 1800437412351000");
        }
        return Long.parseLong(text);
    }
}
