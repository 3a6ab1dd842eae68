package io.weir.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rollout} and its subcommands. */
final class RolloutCommands {
    private static final Duration POLL = Duration.ofSeconds(2);
    /** Two minutes, in which the node can restart. */
    private static final int MAX_FAILED_POLLS = 60;

    private static final Option DRY_RUN = new Option("--dry-run", "check on all nodes, and change nothing");

    private RolloutCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "rollout",
                        "ROUTE",
                        """
                        Moves a route to another upstream in steps, and goes back if that one has more errors or is slower.
                        The cluster runs it. See it with weir get rollouts; follow it with weir rollout wait; end it with weir rollout abort.
                        Example: weir rollout shop --to shop-v2 --steps 1%,10%,50% --each 10m""",
                        RolloutCommands::start,
                        new Option("--to UPSTREAM", "required"),
                        new Option("--steps SHARES", "of the new upstream, before it gets all; default: 1%,10%,50%"),
                        new Option("--each DURATION", "the minimum length of a step; default: 10m"),
                        new Option("--error-margin SHARE", "the tolerated rise of the error rate; default: 0.5%"),
                        new Option("--latency-margin SHARE", "the tolerated rise of p50 and p95; default: 50%"),
                        DRY_RUN,
                        Change.MESSAGE,
                        Command.OUTPUT),
                new Command(
                        "rollout wait",
                        "ROUTE",
                        "Follows a rollout until it ends.\nExit status: 0 completed, 1 ended otherwise, 2 error.",
                        RolloutCommands::await,
                        Command.OUTPUT),
                new Command(
                        "rollout abort",
                        "ROUTE",
                        "Ends a rollout, and sends all requests to the old upstream.",
                        call -> new Change(call, "DELETE", path(call), Map.of(), "").apply(),
                        DRY_RUN,
                        Change.MESSAGE,
                        Command.OUTPUT));
    }

    private static String path(Invocation call) {
        return Api.path("rollouts", call.operand(0));
    }

    private static int start(Invocation call) {
        if (!call.has("to")) {
            throw call.usage("--to is missing");
        }
        ObjectNode body = call.fields("to", "steps", "each");
        call.option("error-margin").ifPresent(share -> body.put("errorMargin", share));
        call.option("latency-margin").ifPresent(share -> body.put("latencyMargin", share));
        int status = new Change(call, "POST", path(call), Map.of("Content-Type", "application/json"), Json.write(body))
                .apply();
        if (!call.has("dry-run")) {
            call.terminal().note("The rollout has started. To follow it: weir rollout wait " + call.operand(0));
        }
        return status;
    }

    private static int await(Invocation call) {
        String shown = "";
        for (JsonNode rollout = find(call, 1); ; rollout = find(call, MAX_FAILED_POLLS)) {
            String state = Json.text(rollout, "state");
            String line = state + " at " + Json.text(rollout, "share") + ": " + Json.text(rollout, "detail");
            if (!state.equals("running")) {
                call.show(rollout, line);
                return state.equals("completed") ? 0 : 1;
            }
            if (!line.equals(shown)) {
                call.terminal().note(line);
                shown = line;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static JsonNode find(Invocation call, int attempts) {
        for (int attempt = 1; ; attempt++) {
            try {
                return Json.list(call.api().get("/v1/rollouts").path("rollouts")).stream()
                        .filter(rollout -> Json.text(rollout, "route").equals(call.operand(0)))
                        .findFirst()
                        .orElseThrow(() -> new CliException(
                                404,
                                "the route " + call.operand(0) + " has no rollout; see weir get rollouts",
                                List.of()));
            } catch (CliException e) {
                if (attempt == attempts || e.httpStatus() / 100 == 4) {
                    throw e;
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }
}
