package io.weir.node.admin;

import io.weir.config.model.Upstream;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.config.parse.Parts.Pending;
import io.weir.config.size.HeapGuard.HeapFullException;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.http.Problem;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The errors of configuration changes. */
public final class ConfigProblems {
    private static final ProblemReport CANCELLED = ProblemReport.of(new Problem(
            409,
            "change-cancelled",
            "The change was cancelled",
            sentence(Outcome.Cancelled.REASON) + " Nothing was changed."));

    private static final String MISSING_FILE =
            "the file on every node. Or let the cluster keep it: write bundle:PATH for file:PATH and run"
                    + " weir apply FOLDER, or for a secret run weir secret set NAME and write secret:NAME";

    private ConfigProblems() {}

    /** For an outcome other than {@link Outcome.Accepted}. */
    public static AdminException of(Outcome outcome, OptionalLong ifMatch) {
        return switch (outcome) {
            case Outcome.Stale stale -> stale(stale.liveRevision(), ifMatch);
            case Outcome.Refused refused -> {
                ProblemReport report = unusable(refused.reason()).by(refused.node());
                String expected = refused.reason().matches("(?s).*bundle:\\S+ does not exist.*")
                        ? "the file in the applied folder"
                        : MISSING_FILE;
                yield new AdminException(
                        refused.reason().contains(" does not exist") ? report.at("", expected) : report);
            }
            case Outcome.Unknown unknown -> {
                String before = "revision " + unknown.before();
                Problem problem = new Problem(
                        504,
                        "outcome-unknown",
                        "The outcome of the change is unknown",
                        sentence(unknown.reason()) + " Before it, " + before
                                + " was live: if GET /v1/config still has that, nothing was changed.");
                yield new AdminException(
                        ProblemReport.of(problem).at("ETag", ChangeOptions.entityTag(unknown.before())));
            }
            case Outcome.Cancelled _ -> new AdminException(CANCELLED);
            case Outcome.Accepted _, Outcome.Unavailable _ -> {
                String detail = sentence(((Outcome.Unavailable) outcome).reason()) + " Nothing was changed.";
                Problem problem = new Problem(503, "not-replicated", "The cluster cannot accept changes now", detail);
                yield new AdminException(ProblemReport.of(problem), AdminResponses.header("Retry-After", "5"));
            }
        };
    }

    /** Whether the content was rejected. Nothing was changed then, and one change of several may be the cause. */
    public static boolean blamesContent(Throwable failure) {
        return translate(failure) instanceof AdminException problem
                && problem.report().status() < 500
                && !problem.report().equals(CANCELLED);
    }

    static String sentence(String reason) {
        String begun = reason.isEmpty() ? reason : Character.toUpperCase(reason.charAt(0)) + reason.substring(1);
        return begun.endsWith(".") ? begun : begun + ".";
    }

    /** 412 when the client named a revision; 409 when it named none and another change came in between. */
    public static AdminException stale(long liveRevision, OptionalLong ifMatch) {
        String detail = "Revision " + liveRevision + " is live. Nothing was changed.";
        Problem problem = ifMatch.isPresent()
                ? new Problem(412, "revision-changed", "The configuration has changed", detail)
                : new Problem(409, "concurrent-change", "Another request changed the configuration first", detail);
        return new AdminException(
                ProblemReport.of(problem)
                        .at(ifMatch.isPresent() ? "If-Match" : "", ChangeOptions.entityTag(liveRevision)),
                AdminResponses.header("ETag", ChangeOptions.entityTag(liveRevision)));
    }

    /** Turns the exceptions of parsers into responses, and leaves others as they are. */
    public static Throwable translate(Throwable cause) {
        if (cause instanceof HeapFullException full) {
            return AdminException.of(
                    413,
                    "configuration-too-large",
                    "Not enough memory for the configuration",
                    sentence(full.reason()) + " Nothing was changed.");
        }
        if (!(cause instanceof InvalidTextException invalid)) {
            return cause;
        }
        int count = invalid.mistakes().size();
        Problem problem = new Problem(
                422,
                "invalid-document",
                "Invalid configuration",
                count + (count == 1 ? " mistake." : " mistakes.") + " Nothing was changed.");
        return new AdminException(ProblemReport.of(problem)
                .with(invalid.mistakes().stream()
                        .map(one -> new ProblemReport.DocumentMistake(
                                one.line(), one.column(), one.path(), one.message(), one.expected(), one.file(), null))
                        .toList()));
    }

    public static AdminException pending(Pending pending, String conflict) {
        return AdminException.of(
                409,
                "confirmation-pending",
                "Another change waits for confirmation",
                "The change by " + pending.by() + " is pending until " + Instant.ofEpochMilli(pending.deadlineMillis())
                        + ", and " + conflict
                        + ". Its author or an admin must first run weir confirm or weir rollback (POST or DELETE /v1/config/confirm). Nothing was changed.");
    }

    public static AdminException noSuchPart(String name, Stream<String> known) {
        return AdminException.unknown("part", "part", name, known, "a name of GET /v1/config/parts");
    }

    /** Throws 404 unless the live configuration has this upstream. */
    public static void requireUpstream(ConfigService config, String name) {
        List<String> known = config.live().document().upstreams().stream()
                .map(Upstream::name)
                .toList();
        if (!known.contains(name)) {
            throw AdminException.unknown(
                    "upstream", "upstream", name, known.stream(), "an upstream of GET /v1/upstreams");
        }
    }

    public static ProblemReport unusable(String reason) {
        return ProblemReport.of(new Problem(409, "cannot-be-staged", "A node cannot use the configuration", reason));
    }

    /** As {@link #requireLive}, but a node that cannot use the stored revision has that as the base of a correction. May block. */
    public static ConfigService.Live requireBase(ConfigService config) {
        ConfigService.Live newest = config.newest();
        return newest.revision() > 0 && !config.failure().isEmpty() ? newest : requireLive(config);
    }

    /** @throws AdminException while the node is starting and has not received the cluster's configuration */
    public static ConfigService.Live requireLive(ConfigService config) {
        ConfigService.Live live = config.live();
        if (live.revision() == 0 && !config.ready()) {
            String reason = config.failure().isEmpty()
                    ? config.compiling()
                            .map(what -> "it is waiting for " + what)
                            .orElse("it has not received the configuration of the cluster yet")
                    : config.failure();
            throw AdminException.of(503, "starting", "The node is starting", sentence(reason));
        }
        return live;
    }
}
