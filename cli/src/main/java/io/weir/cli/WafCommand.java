package io.weir.cli;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** {@code weir waf tune}. Its standard output is YAML for the field {@code exclude}. */
final class WafCommand {
    static final Command COMMAND = new Command("waf tune", "", """
            Proposes exclusions for the false alarms of firewalls in the mode detect. It changes nothing.
            Only requests count that got a status below 400, from clients whose traffic is mostly clean.""", WafCommand::tune, Command.OUTPUT);

    private WafCommand() {}

    private static int tune(Invocation call) {
        JsonNode report = call.api().get("/v1/waf/tuning");
        return call.show(report, () -> print(report, call.terminal()));
    }

    static void print(JsonNode report, Terminal terminal) {
        if (report.path("detecting").isEmpty()) {
            terminal.note("No waf policy has mode: detect, so nothing new is counted.");
        }
        terminal.note(
                "Of %s checked requests, %s would have been denied. %s of those count, because they were accepted and came from mostly clean clients."
                        .formatted(
                                Json.text(report, "requests"),
                                Json.text(report, "detected"),
                                Json.text(report, "considered")));
        if (report.path("considered").asLong(0) < report.path("detected").asLong(0)) {
            terminal.note(
                    "Such a client has at least five requests without a match, and twice as many of those as others."
                            + " If your own requests are missing, open more ordinary pages.");
        }
        Json.list(report.path("proposals")).stream()
                .collect(Collectors.groupingBy(
                        proposal -> Json.text(proposal, "policy"), TreeMap::new, Collectors.toList()))
                .forEach((policy, proposals) -> printExclusions(policy, proposals, terminal));
        for (JsonNode other : report.path("others")) {
            String target = Json.text(other, "target");
            terminal.print("# No proposal for " + (target.isEmpty() ? "the request as a whole" : target)
                    + " on the route " + Json.text(other, "route") + ": " + evidence(other));
            printRules(other, "", terminal);
        }
        terminal.note(
                report.path("proposals").isEmpty()
                        ? "There is no exclusion to propose."
                        : "Check that the application handles any text in these fields safely. Then add the items to exclude of the policy.");
        if (!report.path("others").isEmpty()) {
            terminal.note(
                    "The mode block can deny the requests without a proposal, because no single field can be excluded for them."
                            + " Change methods, content-types or max-body if their message names that."
                            + " ARGS alone is a field with an unusual name; exclude it by a pattern such as ARGS:/^json.files/."
                            + " Otherwise exclude the rule for their path, which weir errors --status waf leads to:"
                            + " { rules: [ID], path: /PATH/** }");
        }
    }

    private static void printExclusions(String policy, List<JsonNode> proposals, Terminal terminal) {
        terminal.print("# For waf of the policy " + policy);
        terminal.print("exclude:");
        for (JsonNode proposal : proposals) {
            terminal.print("  # " + evidence(proposal));
            printRules(proposal, "  ", terminal);
            // A string of JSON is one of YAML.
            terminal.print("  - { routes: [%s], rules: [%s], targets: [%s] }"
                    .formatted(
                            proposal.path("route"),
                            String.join(", ", proposal.path("rules").findValuesAsString("id")),
                            proposal.path("target")));
            if (proposal.path("freeText").asBoolean(false)) {
                terminal.print(
                        "  # If this field holds any text, more rules will match. Then hide it from all instead:");
                terminal.print("  # - { routes: [%s], targets: [%s] }"
                        .formatted(proposal.path("route"), proposal.path("target")));
            }
        }
    }

    private static void printRules(JsonNode proposal, String indent, Terminal terminal) {
        proposal.path("rules")
                .forEach(rule -> terminal.print(
                        indent + "#   " + (rule.path("id").asInt(0) == 0 ? "" : Json.text(rule, "id") + " ")
                                + Json.text(rule, "message")));
    }

    private static String evidence(JsonNode proposal) {
        return count(proposal.path("requests").asLong(0), "request") + " from "
                + count(proposal.path("clients").asLong(0), "client");
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
