package io.weir.cli;

import java.util.List;
import tools.jackson.databind.JsonNode;

/** Events, and their delivery to the receivers of {@code webhooks}. */
final class EventCommands {
    private EventCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "webhook events",
                        "",
                        "Lists the latest events, the newest first.",
                        EventCommands::list,
                        new Option("--limit N", "how many, up to 500; default: 100"),
                        new Option("--before CURSOR", "only events that are older than this one"),
                        Command.OUTPUT),
                new Command(
                        "webhook pending",
                        "RECEIVER",
                        "Lists up to 100 events that a receiver has not accepted yet.",
                        EventCommands::pending,
                        Command.OUTPUT),
                new Command(
                        "webhook resend",
                        "RECEIVER CURSOR",
                        "Sends an event again, with the same id. weir webhook events shows the cursors.",
                        EventCommands::resend,
                        Command.OUTPUT),
                new Command(
                        "webhook resume",
                        "RECEIVER",
                        "Resumes a receiver that has responded with 410 or Retry-After.",
                        EventCommands::resume,
                        Command.OUTPUT));
    }

    private static int list(Invocation call) {
        String target = call.withQuery("/v1/consumer-events?newest=true", "limit");
        JsonNode report =
                call.api().get(Api.query(target, "after", call.option("before").orElse("0")));
        Table table = new Table("cursor timestamp type CONSUMER=data/consumer/name id");
        return call.show(report, () -> table.print(call, report.path("events")));
    }

    private static int pending(Invocation call) {
        JsonNode report = call.api().get(Api.path("webhooks", call.operand(0), "deliveries"));
        Table table =
                new Table("CURSOR=event/cursor TYPE=event/type CONSUMER=event/data/consumer/name attempts due problem");
        return call.show(report, () -> table.print(call, report.path("deliveries")));
    }

    private static int resend(Invocation call) {
        JsonNode result = call.api().send("POST", Api.path("webhooks", call.operand(0), "deliveries", call.operand(1)));
        return call.show(result, Json.text(result, "event/id") + " is queued for " + call.operand(0));
    }

    private static int resume(Invocation call) {
        return call.show(
                call.api().send("POST", Api.path("webhooks", call.operand(0), "resume")),
                call.operand(0) + " is resumed");
    }
}
