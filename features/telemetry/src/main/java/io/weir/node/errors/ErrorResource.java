package io.weir.node.errors;

import static io.weir.node.support.Waits.await;

import io.weir.config.parse.Units;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.JsonBody;
import io.weir.node.admin.TimeParameters;
import io.weir.node.errors.ClusterErrors.Action;
import io.weir.node.usage.NameCheck;
import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.http.value.Unicode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/errors}. */
public final class ErrorResource implements AdminExtension {
    private static final int MAX_COMMENT = 2000;

    private final ClusterErrors errors;
    private final NameCheck names;
    private final InstantSource clock;

    public ErrorResource(ClusterErrors errors, NameCheck names, InstantSource clock) {
        this.errors = errors;
        this.names = names;
        this.clock = clock;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/errors", AdminRole.VIEWER, "the error groups of all nodes", this::list)
                .add("GET", "/v1/errors/{id}", AdminRole.VIEWER, "an error group with its samples", this::find)
                .add(
                        "POST",
                        "/v1/errors/{id}/resolve",
                        AdminRole.OPERATOR,
                        "resolve a group",
                        call -> set(call, Action.RESOLVE))
                .add(
                        "POST",
                        "/v1/errors/{id}/reopen",
                        AdminRole.OPERATOR,
                        "reopen a group",
                        call -> set(call, Action.REOPEN))
                .add("POST", "/v1/errors/{id}/mute", AdminRole.OPERATOR, "mute a group", this::mute)
                .addWithBody(
                        "POST",
                        "/v1/errors/{id}/comments",
                        AdminRole.OPERATOR,
                        "comment on a group",
                        call -> comment(call, system));
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery("state", "status", "route", "upstream", "consumer", "from", "to", "limit", "zone");
        Instant now = clock.instant();
        Instant from = call.query("from")
                .map(text -> TimeParameters.time("from", text, now, TimeParameters.zone(call)))
                .orElse(Instant.EPOCH);
        Instant to = call.query("to")
                .map(text -> TimeParameters.time("to", text, now, TimeParameters.zone(call)))
                .orElse(Instant.ofEpochMilli(Long.MAX_VALUE));
        if (from.isAfter(to)) {
            throw AdminException.badRequest("from", "The period is empty.", "a time before " + to);
        }
        call.rejectRepeatedQuery();
        ErrorsReport report = await(errors.list(new ClusterErrors.Query(
                words(call, "state", "open", "regressed", "resolved", "muted"),
                words(call, "status", "4xx", "5xx", "reset", "waf"),
                call.query("route").orElse(""),
                call.query("upstream").orElse(""),
                consumer(call),
                from,
                to,
                call.number("limit", 1, 1000, 100))));
        List<String> unknown = await(
                names.ofFilters(call, report.total() > 0, call.query("from").isPresent() ? from : now));
        return AdminResponses.ok(new ErrorsReport(
                report.groups().stream().map(group -> group.of(consumer(call))).toList(),
                report.total(),
                report.missing(),
                unknown,
                report.warnings()));
    }

    private static String consumer(AdminRequest call) {
        return Unicode.normalize(call.query("consumer").orElse(""));
    }

    private static Set<String> words(AdminRequest call, String field, String... known) {
        String text = call.query(field).orElse("");
        Set<String> words = Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
        if (!Set.of(known).containsAll(words)) {
            throw AdminException.invalidValue(field, text, String.join(", ", known));
        }
        return words;
    }

    private HttpResponse find(AdminRequest call) {
        call.allowQuery("consumer");
        Optional<ErrorsReport.Detail> detail = await(errors.find(call.segment("id")));
        return found(detail.map(all -> all.of(consumer(call))));
    }

    private HttpResponse set(AdminRequest call, Action action) {
        call.allowQuery();
        return change(call, action, "", Duration.ZERO);
    }

    private HttpResponse mute(AdminRequest call) {
        call.allowQuery("for");
        Duration length = call.query("for")
                .map(text -> Units.duration(text)
                        .filter(value -> value.toSeconds() > 0)
                        .orElseThrow(() ->
                                AdminException.invalidValue("for", text, "a duration from 1s to 365d, such as 2h")))
                .orElse(Duration.ZERO);
        return change(call, Action.MUTE, "", length);
    }

    private HttpResponse comment(AdminRequest call, ActorSystem<?> system) {
        call.allowQuery();
        JsonBody body = JsonBody.read(call, system, "text");
        String text = body.lines("text", MAX_COMMENT, "a comment");
        if (text.isBlank() || !text.matches("[[^\\p{Cc}\\p{Cs}]\\t\\r\\n]*")) {
            throw AdminException.badRequest(
                    "text", "The text is blank, or has control or invalid characters.", "a comment");
        }
        return change(call, Action.COMMENT, text, Duration.ZERO);
    }

    private HttpResponse change(AdminRequest call, Action action, String text, Duration length) {
        return found(
                await(errors.change(call.segment("id"), action, call.caller().name(), text, length)));
    }

    private static HttpResponse found(Optional<ErrorsReport.Detail> detail) {
        return AdminResponses.json(
                200,
                detail.orElseThrow(() ->
                        AdminException.notFound("id", "There is no such error group.", "an id from GET /v1/errors")));
    }
}
