package io.weir.node.errors;

import io.weir.node.support.Wording;
import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Decides which error groups count as problems. Pure. */
final class ErrorFindings {
    private static final Duration RECENT_ERROR = Duration.ofMinutes(15);

    private static final int MAX_ERRORS = 5;

    private ErrorFindings() {}

    /** The latest failures that nobody has resolved or muted. Errors that clients cause are part of normal operation. */
    static List<Finding> ofErrors(ErrorsReport report, Instant now) {
        return report.groups().stream()
                .filter(group -> !group.byClient())
                .filter(group -> group.state().equals("open") || group.state().equals("regressed"))
                .filter(group -> Instant.parse(group.last()).isAfter(now.minus(RECENT_ERROR)))
                .limit(MAX_ERRORS)
                .map(group -> ofError(group, now))
                .toList();
    }

    private static Finding ofError(ErrorsReport.Group group, Instant now) {
        long quietMinutes = Duration.between(Instant.parse(group.last()), now).toMinutes();
        boolean regressed = group.state().equals("regressed");
        String text = (regressed
                        ? "failing again with revision " + group.revision()
                        : Wording.count(group.count(), "failed request") + " in all")
                + ": " + cause(group)
                + (group.endpoint().isEmpty() ? "" : " (" + group.endpoint() + ")")
                + group.consumers().stream()
                        .filter(affected -> affected.count() == group.count()
                                && !affected.consumer().isEmpty())
                        .map(affected -> ", only for " + affected.consumer())
                        .findFirst()
                        .orElse("")
                + (quietMinutes >= 2 ? "; none for " + quietMinutes + " minutes" : "");
        return new Finding(
                Finding.WARNING,
                "error",
                group.route().isEmpty() ? "(no route)" : group.route(),
                text,
                regressed ? group.regressedAt() : group.first(),
                group.id());
    }

    /** A cause of one word names a policy or a reason, and means little without the type. */
    private static String cause(ErrorsReport.Group group) {
        if (group.cause().isEmpty()) {
            return "status " + group.status();
        }
        return group.cause().contains(" ") ? group.cause() : group.type() + ", " + group.cause();
    }
}
