package io.weir.node.configuration;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.change.ConfigDiff;
import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.config.parse.Parts.Pending;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.BundleService;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.protocol.admin.ConfigReport;
import io.weir.protocol.admin.RevisionsReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/config/revisions} and {@code /v1/config/confirm}. */
final class HistoryResource {
    private static final String REVISION = "/v1/config/revisions/{id}";
    private static final String CONFIRM = "/v1/config/confirm";

    private final ConfigService config;
    private final ConfigChanges changes;
    private final Executor blocking;

    HistoryResource(ConfigService config, ConfigChanges changes, Executor blocking) {
        this.config = config;
        this.changes = changes;
        this.blocking = blocking;
    }

    void register(AdminRoutes routes) {
        routes.add("GET", "/v1/config/revisions", AdminRole.VIEWER, "earlier revisions stored on this node", this::list)
                .add("GET", REVISION, AdminRole.VIEWER, "one of them", this::get)
                .add("GET", REVISION + "/diff", AdminRole.VIEWER, "compares two revisions", this::diff)
                .add("POST", REVISION + "/restore", AdminRole.ADMIN, "restores a revision", this::restore)
                .alsoForParts()
                .add(
                        "POST",
                        REVISION + "/revert",
                        AdminRole.ADMIN,
                        "undoes one revision, and keeps the later ones",
                        this::revert)
                .alsoForParts()
                .add("GET", CONFIRM, AdminRole.VIEWER, "the change that waits for confirmation", this::pending)
                .add(
                        "POST",
                        CONFIRM,
                        AdminRole.ADMIN,
                        "keeps the pending change",
                        call -> decide(call, "confirmed", Parts::confirmed))
                .alsoForParts()
                .add(
                        "DELETE",
                        CONFIRM,
                        AdminRole.ADMIN,
                        "rolls the pending change back",
                        call -> decide(call, "rolled back", Parts::rolledBack))
                .alsoForParts();
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery();
        List<ConfigService.Revision> all = await(config.history());
        return runOn(
                blocking,
                () -> AdminResponses.json(
                        200, new RevisionsReport(all.stream().map(this::report).toList())));
    }

    /** Reads the revision only if space has ever been short. Blocks. */
    private boolean hasLostFiles(ConfigService.Revision one) {
        BundleService bundles = config.bundles();
        return one.number() <= bundles.evictedUpTo()
                && Parts.filesOf(await(config.revision(one.id())).orElse("")).values().stream()
                        .flatMap(manifest -> manifest.files().values().stream())
                        .anyMatch(content -> bundles.size(content.sha256(), BundleService.Uploader.ADMIN)
                                .isEmpty());
    }

    private RevisionsReport.Revision report(ConfigService.Revision one) {
        return new RevisionsReport.Revision(
                one.id(),
                one.number(),
                EnumNames.of(one.state()),
                Instant.ofEpochMilli(one.atMillis()).toString(),
                one.author(),
                one.note().message(),
                one.note().objects(),
                one.note().changed(),
                hasLostFiles(one),
                one.byController(),
                one.byController() ? one.previousManual() : 0);
    }

    private Parts parts(String id) {
        return Parts.of(await(config.revision(id)).orElseThrow(() -> unknown(id)));
    }

    static AdminException unknown(String id) {
        return AdminException.of(
                404,
                "not-found",
                "This node does not have that revision",
                "Revision " + id + " is not among those that GET /v1/config/revisions lists.");
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery("part");
        String part = call.query("part").orElse(Parts.MAIN);
        Parts parts = parts(call.segment("id"));
        return runOn(
                blocking,
                () -> ConfigResource.shown(call, part, ConfigResource.existing(parts, part))
                        .addHeader(AdminResponses.header(
                                "Weir-Parts", String.join(",", parts.texts().keySet()))));
    }

    private HttpResponse diff(AdminRequest call) {
        call.allowQuery("to");
        String id = call.segment("id");
        Optional<String> to = call.query("to")
                .map(other -> other.equals("live") ? Long.toString(config.live().revision()) : other);
        if (to.isPresent()) {
            return compare(call, id, to.get());
        }
        String base = base(id);
        return compare(call, base, id);
    }

    private String base(String id) {
        return Long.toString(await(config.history()).stream()
                .filter(one -> one.id().equals(id))
                .findFirst()
                .orElseThrow(() -> unknown(id))
                .base());
    }

    private HttpResponse revert(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm");
        String id = call.segment("id");
        ChangeOptions options =
                ChangeOptions.of(call, "reverted revision " + id).ofRevision();
        String base = base(id);
        if (base.equals("0")) {
            throw AdminException.of(
                    409,
                    "cannot-be-reverted",
                    "The revision cannot be undone by itself",
                    "Revision " + id + " is the first configuration.");
        }

        Parts before = parts(base);
        Parts after = parts(id);
        Revert revert = new Revert(id, before, after);
        revert.after().changedSince(revert.before()).forEach(part -> PartAccess.require(call.caller(), part));
        return changes.submit(call, ConfigChange.restoring(options, number(base), revert::applyTo));
    }

    /** Empty for a revision that only this node has had. */
    private static OptionalLong number(String id) {
        return id.matches("\\d{1,18}") ? OptionalLong.of(Long.parseLong(id)) : OptionalLong.empty();
    }

    private HttpResponse compare(AdminRequest call, String from, String to) {
        Parts before = from.equals("0") ? Configuration.EMPTY.parts() : parts(from);
        Parts after = parts(to);
        return runOn(blocking, () -> {
            List<ResourceChange> changed = ConfigDiff.between(model(from, before), model(to, after));
            return AdminResponses.json(
                    200,
                    new RevisionsReport.Diff(
                            from,
                            to,
                            changed.stream().map(ResourceChange::toString).toList(),
                            changed.stream().map(ResourceChange::report).toList(),
                            PartAccess.diff(call.caller(), before, after, config)));
        });
    }

    /** The mistakes are not shown, because they quote the text. */
    private GatewayConfig model(String id, Parts parts) {
        return config.read(parts.stored(), Parts.MAIN)
                .document()
                .orElseThrow(() -> AdminException.of(
                        422,
                        "invalid-document",
                        "Invalid configuration",
                        "This release cannot read revision " + id + "."));
    }

    private HttpResponse restore(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm", "part");
        Optional<String> part = PartAccess.named(call);
        part.ifPresent(name -> PartAccess.require(call.caller(), name));
        String id = call.segment("id");
        ChangeOptions options = ChangeOptions.of(
                        call,
                        "restored " + part.map(name -> "part " + name + " of ").orElse("") + "revision " + id)
                .ofRevision();
        CompletionStage<List<ConfigService.Revision>> historyDue = config.history();
        Parts earlier = parts(id);
        List<ConfigService.Revision> history = await(historyDue);
        boolean hasController = config.hasController() || isFollowedByController(id, history);
        ConfigChange change = ConfigChange.restoring(
                options,
                number(id),
                live -> part.map(name -> live.withPartOf(having(earlier, id, name), name))
                        .orElseGet(() ->
                                (hasController ? earlier.withControllersPartOf(live) : earlier).restoredOver(live)));
        return changes.submit(call, change);
    }

    private static boolean isFollowedByController(String id, List<ConfigService.Revision> history) {
        return history.stream().takeWhile(one -> !one.id().equals(id)).anyMatch(ConfigService.Revision::byController);
    }

    private static Parts having(Parts revision, String id, String part) {
        if (!revision.texts().containsKey(part)) {
            throw AdminException.notFound(
                    "part",
                    "Revision " + id + " has no part \"" + part + "\".",
                    "one of " + String.join(", ", revision.texts().keySet()));
        }
        return revision;
    }

    private HttpResponse pending(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(new ConfigReport.Confirmation(Parts.pendingOf(
                        ConfigProblems.requireLive(config).configuration().text())
                .map(ConfigChanges::report)
                .orElse(null)));
    }

    private HttpResponse decide(AdminRequest call, String verb, UnaryOperator<Parts> decision) {
        call.allowQuery("dry-run", "no-new-access", "base");
        int base = call.number("base", 0, Integer.MAX_VALUE, -1);
        ConfigProblems.requireLive(config);
        long shown = base >= 0
                ? base
                : Parts.pendingOf(config.live().configuration().text())
                        .orElseThrow(HistoryResource::nothingPending)
                        .base();
        AdminCaller caller = call.caller();
        return changes.submit(
                call,
                ConfigChange.restoring(
                        ChangeOptions.of(call, verb + " the change after revision " + shown)
                                .ofRevision()
                                .acceptingAll(),
                        OptionalLong.of(shown),
                        parts -> {
                            Pending pending = parts.pending()
                                    .filter(change -> change.base() == shown)
                                    .orElseThrow(HistoryResource::nothingPending);
                            if (caller.isLimited()
                                    && !(pending.by().equals(caller.name())
                                            && pending.parts().stream().allMatch(caller::owns))) {
                                throw PartAccess.denied(caller, "decide on the change by " + pending.by());
                            }
                            return decision.apply(parts);
                        }));
    }

    private static AdminException nothingPending() {
        return AdminException.of(
                409,
                "nothing-pending",
                "No such change waits for confirmation",
                "The history shows whether it was confirmed or rolled back.");
    }
}
