package io.weir.node.audit;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AuditLog;
import io.weir.protocol.admin.AuditReport;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/audit}: admin API actions on all nodes, oldest first. */
public final class AuditResource implements AdminExtension {
    private static final int MAX = 1000;
    private static final int USUALLY = 100;

    /** Format of the timestamp prefix of entry ids. */
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'");

    private final AuditLog log;

    public AuditResource(AuditLog log) {
        this.log = log;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/audit", AdminRole.VIEWER, "the audit log", this::get);
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery("since", "after", "limit", "who", "newest");
        String after = call.query("after").orElse("");
        String since = call.query("since").map(AuditResource::time).orElse("");
        Optional<String> who = call.query("who");
        int max = call.number("limit", 1, MAX, USUALLY);
        Predicate<AuditReport.Entry> wanted =
                entry -> who.isEmpty() || entry.who().equals(who.get());
        Stream<AuditReport.Entry> ordered = call.flag("newest")
                ? log.newestFirst(since, after)
                : log.oldestFirst(after.compareTo(since) > 0 ? after : since);
        List<AuditReport.Entry> entries = ordered.filter(wanted).limit(max).toList();
        String next = entries.size() < max ? "" : entries.getLast().id();
        return AdminResponses.ok(new AuditReport(entries, next));
    }

    private static String time(String text) {
        try {
            return OffsetDateTime.parse(text)
                    .withOffsetSameInstant(ZoneOffset.UTC)
                    .format(TIME);
        } catch (DateTimeParseException _) {
            throw AdminException.badRequest(
                    "since", "The value is not a valid time.", "a time such as 2027-01-31T00:00:00Z");
        }
    }
}
