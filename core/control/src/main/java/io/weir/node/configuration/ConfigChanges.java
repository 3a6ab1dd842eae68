package io.weir.node.configuration;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.change.AffectedRoutes;
import io.weir.config.change.ChangeEffects;
import io.weir.config.change.ConfigDiff;
import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.change.Consent;
import io.weir.config.change.ErrorRate;
import io.weir.config.change.PlanChanges;
import io.weir.config.change.RestoredAccess;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.HiddenValues;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.config.parse.Parts;
import io.weir.config.parse.Parts.Pending;
import io.weir.config.parse.StoredMistakes;
import io.weir.config.parse.UnknownNames;
import io.weir.node.admin.AcceptedNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.cluster.ClusterView;
import io.weir.node.configuration.ConfigChange.Applied;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.ChangeChecks;
import io.weir.node.support.NodeClock;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.AccessReport;
import io.weir.protocol.admin.ConfigReport;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Turns this node's requested changes into revisions, one revision at a time. Changes of single objects that are waiting share the next one. Each proposal
 * names its base revision; if another node was first, the edits are made again on top of its revision. Thread-safe.
 */
public final class ConfigChanges {
    static final int MAX_PARTS = 1_000;

    private static final int MAX_ATTEMPTS = 10;
    private static final Duration MAX_WAIT = Duration.ofSeconds(15);
    private static final Duration CATCH_UP = Duration.ofSeconds(2);
    private static final Duration BASELINE = Duration.ofMinutes(2);

    private final Services ports;
    private final NodeClock clock;
    private final ConfigService config;
    private final PartIndex index;
    private final Executor blocking;
    private final ChangeQueue<Waiting> queue;
    private final InheritedState inherited;
    private final Consents consents;

    /** @param usage by route before the change, if it is to be confirmed */
    private record Waiting(
            ConfigChange change, Optional<UsageReport> usage, long sinceNanos, CompletableFuture<Applied> result) {
        /** A whole text replaces later changes too, so it has one deadline from its arrival on. Others can wait for their turn. */
        boolean isPatient() {
            return change.target().isPresent() || change.undoesAfter().isPresent();
        }
    }

    private record Edited(Waiting waiting, String diff) {}

    /** What a change consults besides the configuration. */
    public record Services(
            ClusterView cluster,
            ClusterUsage usage,
            ConsumerStore consumers,
            ChangeChecks checks,
            Rollbacks rollbacks,
            StartFiles startFiles) {}

    ConfigChanges(ConfigService config, Services ports, PartIndex index, Executor blocking, NodeClock clock) {
        this.clock = clock;
        this.ports = ports;
        this.config = config;
        this.index = index;
        this.blocking = blocking;
        inherited = new InheritedState(
                ports.checks(), ports.usage(), ports.consumers().consumers(), clock);
        consents = new Consents(config, inherited);
        ports.startFiles().checkWith(consents);
        queue = new ChangeQueue<>(
                clock, blocking, (one, other) -> one.change.canShareRevisionWith(other.change), this::apply);
    }

    HttpResponse submit(AdminRequest call, ConfigChange change) {
        if (isPreview(change.options()) && !change.options().dryRun()) {
            throw new IllegalStateException("a change has been let through for the role preview");
        }
        Optional<UsageReport> usage = baseline(change.options());
        Applied applied = await(enqueue(new Waiting(change, usage, clock.nanos(), new CompletableFuture<>())));
        CompletionStage<List<String>> notesDue = afterRollback(change, applied);
        List<String> missing = missing(applied.accepted());
        List<String> notes = await(notesDue);
        return runOn(blocking, () -> response(call, change, applied, missing, notes));
    }

    /** What the features report about a rollback; empty after any other change. */
    private CompletionStage<List<String>> afterRollback(ConfigChange change, Applied applied) {
        if (change.undoesAfter().isEmpty()
                || change.options().dryRun()
                || applied.changes().isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return ports.rollbacks()
                .announce(
                        config,
                        change.undoesAfter().getAsLong(),
                        applied.before().document(),
                        applied.after().document(),
                        change.options().caller().isLimited());
    }

    private List<String> missing(Outcome.Accepted accepted) {
        return Stream.concat(await(ports.cluster().cutOff()).stream(), accepted.missing().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private Optional<UsageReport> baseline(ChangeOptions options) {
        if (options.confirm().isEmpty()) {
            return Optional.empty();
        }
        Instant now = clock.instant();
        return Optional.of(await(ports.usage()
                .report(new ClusterUsage.Query(
                        now.minus(BASELINE),
                        now,
                        ClusterUsage.Selection.of(Map.of(), ClusterUsage.Dimension.ROUTE),
                        Optional.empty(),
                        false))));
    }

    private CompletionStage<Applied> enqueue(Waiting waiting) {
        Duration maxWait = waiting.isPatient() ? MAX_WAIT : config.maxWait();
        if (!queue.add(waiting, maxWait, () -> waiting.result.completeExceptionally(timedOut()))) {
            throw unavailable("too many changes are waiting");
        }
        // Also in a dry run, with which `weir rollback` begins.
        if (waiting.change.undoesAfter().isPresent()) {
            config.noteRollback(waiting.result);
        }
        return waiting.result;
    }

    private AdminException timedOut() {
        return ConfigProblems.of(Outcome.Unavailable.timedOut(config.compiling()), OptionalLong.empty());
    }

    /** Completes every change of the batch. */
    private void apply(List<Waiting> batch) {
        try {
            for (int attempt = 1; batch.stream().anyMatch(waiting -> !waiting.result.isDone()); attempt++) {
                attempt(batch, attempt);
            }
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            if (batch.size() > 1 && ConfigProblems.blamesContent(e)) {
                apply(batch.subList(0, batch.size() / 2));
                apply(batch.subList(batch.size() / 2, batch.size()));
            } else {
                batch.forEach(waiting -> waiting.result.completeExceptionally(e));
            }
        }
    }

    /** Leaves the changes open if another node was first. */
    private void attempt(List<Waiting> batch, int attempt) {
        if (ports.cluster().isolated()) {
            throw unavailable("this node cannot reach a majority of the cluster");
        }
        ChangeOptions options = batch.getFirst().change.options();
        boolean isPatient = batch.getFirst().isPatient();
        Duration age = Duration.ofNanos(clock.nanos() - batch.getFirst().sinceNanos);
        Duration waited = isPatient ? Duration.ZERO : age;
        Duration patience = isPatient && age.compareTo(MAX_WAIT) < 0 ? MAX_WAIT.minus(age) : Duration.ZERO;
        Live base = config.newest();
        OptionalLong required = requiredRevision(batch.getFirst().change, base);
        List<Edited> edited = new ArrayList<>();
        Optional<Configuration> next = Optional.empty();
        try {
            next = build(base, required.orElse(base.revision()), batch, edited);
        } finally {
            if (next.isEmpty() && attempt > 1) {
                // The other nodes are waiting for this one's second proposal.
                config.put(
                        base.configuration(),
                        OptionalLong.of(base.revision()),
                        true,
                        options.caller().name());
            }
        }
        if (next.isEmpty()) {
            return;
        }
        if (isPreview(options)) {
            preview(edited, base, next.get());
            return;
        }
        boolean retries = required.isEmpty() && attempt < MAX_ATTEMPTS;
        boolean restores = batch.getFirst().change.undoesAfter().isPresent();
        Outcome outcome = config.put(
                        next.get(),
                        OptionalLong.of(required.orElse(base.revision())),
                        options.dryRun(),
                        new ConfigService.Origin(
                                options.caller().name(), options.message(), retries, waited, patience, restores))
                .toCompletableFuture()
                .join();
        if (outcome instanceof Outcome.Accepted accepted) {
            complete(edited, accepted, base, next.get(), List.of());
        } else if (retries && outcome instanceof Outcome.Stale stale) {
            awaitRevision(stale.liveRevision());
        } else {
            throw ConfigProblems.of(outcome, options.revision());
        }
    }

    /** That of {@code If-Match}. A rollback keeps the controller's part, so it need not come before the controller's next revision. */
    private OptionalLong requiredRevision(ConfigChange change, Live base) {
        OptionalLong named = change.options().revision();
        boolean isCurrent = named.isPresent()
                && change.restores()
                && named.getAsLong() <= base.revision()
                && config.isFollowedOnlyByController(named.getAsLong());
        return isCurrent ? OptionalLong.empty() : named;
    }

    private void requireValidRollback(Pending pending, Parts rolledBack) {
        if (config.read(rolledBack.stored(), Parts.MAIN).document().isEmpty()) {
            throw ConfigProblems.pending(pending, "this change would be invalid after its rollback");
        }
        BundleRules.problem(rolledBack).ifPresent(problem -> {
            throw ConfigProblems.pending(pending, "after its rollback, " + problem);
        });
    }

    private static boolean isPreview(ChangeOptions options) {
        return options.caller().role() == AdminRole.PREVIEW;
    }

    /** Staging would open ports and call servers, and its errors may quote what a node has read. */
    private void preview(List<Edited> edited, Live base, Configuration next) {
        Optional<String> resource = PartAccess.newResource(base.configuration(), next, index);
        boolean same = next.text().equals(base.configuration().text());
        if (resource.isEmpty() && !same) {
            try {
                config.compileOnly(next);
            } catch (StagingException e) {
                throw new AdminException(ConfigProblems.unusable(String.valueOf(e.getMessage())));
            }
        }
        complete(
                edited,
                new Outcome.Accepted(base.revision() + (same ? 0 : 1), Sha256.hex(next.text())),
                base,
                next,
                resource
                        .map(one -> "the change begins to use " + one
                                + ", which a preview cannot read, so no node has tried it")
                        .stream()
                        .toList());
    }

    /** The edit needs the other parts of the live revision. */
    private void awaitRevision(long revision) {
        long end = clock.nanos() + CATCH_UP.toNanos();
        while (config.newest().revision() < revision) {
            if (clock.isMissed(clock.nanos() - end)) {
                throw unavailable("this node has not applied revision " + revision + " yet; use another node");
            }
            LockSupport.parkNanos(CATCH_UP.toNanos() / 100);
        }
    }

    /** Also a text that is live already must not be acknowledged while a rollback may take it away. */
    static void requireSettled(AdminRequest call, Parts parts, String part) {
        if (parts.fallback().containsKey(part) && !call.flag("dry-run")) {
            throw ConfigProblems.pending(
                    parts.pending().orElseThrow(), "its rollback would undo this change of the part " + part);
        }
    }

    /** Fails the changes whose edit fails, and adds the others to {@code edited}. Empty if there are none. */
    private Optional<Configuration> build(Live base, long expected, List<Waiting> batch, List<Edited> edited) {
        Waiting first = batch.getFirst();
        ChangeOptions options = first.change.options();
        if (expected > base.revision()
                || expected < base.revision() && first.change.target().isPresent()) {
            throw ConfigProblems.stale(base.revision(), options.revision());
        }
        Parts before = base.configuration().parts();
        Parts after = before;
        for (Waiting waiting :
                batch.stream().filter(one -> !one.result.isDone()).toList()) {
            try {
                Parts next = edit(waiting, after);
                edited.add(new Edited(waiting, PartAccess.diff(options.caller(), after, next, config)));
                after = next;
            } catch (AdminException | InvalidTextException e) {
                waiting.result.completeExceptionally(e);
            }
        }
        if (edited.isEmpty()) {
            return Optional.empty();
        }
        // The repetition of a text that has just become live is accepted.
        if (expected < base.revision() && !after.equals(before)) {
            throw ConfigProblems.stale(base.revision(), options.revision());
        }
        if (first.change.restores()) {
            after = new NewestLists(base.configuration(), after, config.bundles()).kept();
        }
        Configuration next = validate(options.caller(), base, after);
        if (!first.change.restores()) {
            StoredMistakes.requireNoNew(base.document(), next, Parts.MAIN);
            ConsumerMove.requireNoConflict(ports.consumers().consumers(), base.document(), next.document());
        }
        if (options.noNewAccess()) {
            requireNoNewAccess(effects(
                            base.configuration(),
                            next,
                            Consents.withHistory(
                                    restored(base.configuration(), next).ofCredentials(), config))
                    .newAccess());
        }
        if (!options.dryRun()) {
            options.accepted().require(consents(first.change, base.configuration(), next));
        }
        if (after.pending().isPresent()) {
            requireValidRollback(after.pending().get(), after.rolledBack());
        }
        if (options.confirm().isEmpty() || after.equals(before)) {
            return Optional.of(next);
        }
        List<String> routes = AffectedRoutes.between(base.document(), next.document());
        ErrorRate rate = ErrorRate.baseline(first.usage.orElseThrow(), routes);
        long now = clock.millis();
        Pending pending = new Pending(
                base.revision(),
                options.caller().name(),
                now,
                now + options.confirm().get().toMillis(),
                after.changedSince(before),
                routes,
                rate.requests(),
                rate.errors(),
                !options.caller().isLimited());
        return Optional.of(new Configuration(after.awaiting(pending, before).stored(), next.document()));
    }

    private ChangeEffects effects(Configuration before, Configuration after, RestoredAccess restored) {
        StoredConsumers stored = ports.consumers().consumers();
        return ChangeEffects.between(
                        before.document(), after.document(), stored.hasCustomers(), stored::has, clock.instant())
                .with(restored);
    }

    private static void requireNoNewAccess(List<AccessReport.Gain> gains) {
        if (!gains.isEmpty()) {
            throw AdminException.of(
                    409,
                    "new-access",
                    "The change gives new access",
                    "Nothing was changed. New access to " + gains.getFirst().text()
                            + (gains.size() > 1 ? "; a dry run lists " + (gains.size() - 1) + " more." : "."));
        }
    }

    private Parts edit(Waiting waiting, Parts before) {
        if (clock.isMissed(clock.nanos() - waiting.sinceNanos - MAX_WAIT.toNanos())) {
            throw timedOut();
        }
        if (before.pending().isPresent() && waiting.change.options().confirm().isPresent()) {
            throw ConfigProblems.pending(before.pending().get(), "only one change can be pending");
        }
        Parts after = waiting.change.edit().apply(before);
        after.fallback().forEach((part, text) -> {
            if (!after.content(part).equals(before.content(part))
                    && text.equals(before.fallback().get(part))) {
                throw ConfigProblems.pending(
                        after.pending().orElseThrow(), "its rollback would undo this change of the part " + part);
            }
        });
        return after;
    }

    /** Checks that the result is valid and that the caller may make it. Blocks. */
    Configuration validate(AdminCaller caller, Live base, Parts after) {
        if (after.texts().size() > MAX_PARTS
                || after.texts().values().stream().mapToLong(String::length).sum() > ConfigReader.MAX_CHARACTERS) {
            throw AdminException.of(
                    413,
                    "content-too-large",
                    "The configuration is too large",
                    "The limit is " + MAX_PARTS + " parts with " + ConfigReader.MAX_CHARACTERS + " characters in all.");
        }
        BundleRules.require(after);
        String text = after.stored();
        GatewayConfig document = config.read(text, Parts.MAIN).orThrow();
        if (caller.isLimited()) {
            Parts before = base.configuration().parts();
            // A rollback restores only what the part has had.
            if (!after.equals(before.rolledBack())) {
                PartAccess.check(caller, before, after, index);
                PartAccess.checkRecipients(caller, base.document(), document);
                PartScope.check(caller, base.configuration(), new Configuration(text, document), index);
            }
            PartAccess.check(caller, base.document(), document);
            PartAccess.checkPlans(caller, base.configuration(), new Configuration(text, document), index);
        }
        return new Configuration(text, document);
    }

    private void complete(
            List<Edited> edited, Outcome.Accepted accepted, Live base, Configuration next, List<String> notes) {
        List<ResourceChange> changes = ConfigDiff.between(base.document(), next.document());
        StoredConsumers stored = ports.consumers().consumers();
        List<String> warnings = new ArrayList<>(config.warnings(next.document(), stored::has));
        warnings.addAll(notes);
        if (!edited.getFirst().waiting.change.mirrors()) {
            warnings.addAll(ofSources(base.configuration(), next));
        }
        warnings.addAll(ConsumerMove.warnings(stored, next.document()));
        warnings.addAll(ports.checks().warnings(base.document(), next.document()));
        warnings.addAll(PlanChanges.warnings(base.document(), next.document()));
        Optional<Pending> pending = Parts.pendingOf(next.text());
        if (accepted.revision() == base.revision() && pending.isPresent()) {
            warnings.add(
                    "a change by " + pending.get().by() + " is pending, and is rolled back unless it is confirmed");
        }
        Parts.rolloutsOf(next.text()).stream()
                .filter(rollout -> rollout.runs() && !rollout.controls(next.document()))
                .forEach(rollout -> warnings.add("this cancels the rollout of " + rollout.route()
                        + ", because it changes the upstreams of the route"));
        for (Edited one : edited) {
            ConfigChange change = one.waiting.change;
            one.waiting.result.complete(new Applied(
                    accepted,
                    changes.stream().filter(change::covers).toList(),
                    one.diff,
                    warnings,
                    change.options().confirm().flatMap(_ -> pending),
                    base.configuration(),
                    next));
        }
    }

    private static List<String> ofSources(Configuration before, Configuration after) {
        if (!Parts.hasFilesOrSources(before.text())) {
            return List.of();
        }
        Parts old = before.parts();
        return after.parts().changedSince(old).stream()
                .filter(old.sources()::containsKey)
                .map(part -> "the part " + part + " comes from the source "
                        + old.sources().get(part)
                        + ", whose next apply overwrites this change. Make it in that folder too")
                .toList();
    }

    private RestoredAccess restored(Configuration before, Configuration after) {
        return new RestoredAccess(
                before.document(), after.document(), ports.checks().revoked(), clock.instant());
    }

    /** Blocks. */
    private List<Consent> consents(ConfigChange change, Configuration before, Configuration after) {
        if (change.options().accepted().equals(AcceptedNames.ALL)) {
            return List.of();
        }
        return change.restores()
                ? consents.ofRollback(before, after, restored(before, after))
                : consents.ofChange(before, after);
    }

    /** Blocks in a dry run. */
    private List<String> warnings(ChangeOptions options, Applied applied) {
        if (!options.dryRun()) {
            return applied.warnings();
        }
        List<String> more = inherited
                .warnings(applied.before().document(), applied.after().document())
                .join();
        return Stream.concat(applied.warnings().stream(), more.stream()).toList();
    }

    private HttpResponse response(
            AdminRequest call, ConfigChange change, Applied applied, List<String> missing, List<String> notes) {
        ChangeOptions options = change.options();
        List<String> lines =
                applied.changes().stream().map(ResourceChange::toString).toList();
        call.attempt().changed(lines);
        long revision = applied.accepted().revision();
        Set<String> own = applied.consumers();
        RestoredAccess restored =
                options.dryRun() ? Consents.withHistory(restored(applied.before(), applied.after()), config) : null;
        ChangeEffects effects = restored == null ? null : effects(applied.before(), applied.after(), restored);
        HttpResponse response = AdminResponses.json(
                200,
                new ConfigReport(
                        revision,
                        applied.accepted().hash(),
                        options.dryRun(),
                        lines,
                        Stream.concat(warnings(options, applied).stream(), notes.stream())
                                .toList(),
                        missing,
                        applied.changes().stream().map(ResourceChange::report).toList(),
                        applied.diff(),
                        applied.pending().map(ConfigChanges::report).orElse(null),
                        ConfigDiff.removedKeys(
                                        applied.before().document(),
                                        applied.after().document())
                                .stream()
                                .filter(key -> own.contains(key.consumer()))
                                .map(key -> isPreview(options)
                                        ? new ConfigReport.RemovedKey(key.consumer(), key.key(), ConfigText.HIDDEN)
                                        : key)
                                .toList(),
                        restored == null ? null : restored.actions(),
                        options.dryRun()
                                ? UnknownNames.introduced(
                                        applied.before().document(),
                                        applied.after().document())
                                : null,
                        options.dryRun()
                                ? HiddenValues.added(
                                        applied.before().parts(),
                                        applied.after().parts())
                                : null,
                        effects == null ? null : effects.newAccess(),
                        effects == null ? null : effects.lostCounts(),
                        options.dryRun()
                                ? options.accepted().missing(consents(change, applied.before(), applied.after()))
                                : null));
        return options.dryRun()
                ? response
                : response.addHeader(AdminResponses.header("ETag", ChangeOptions.entityTag(revision)));
    }

    static ConfigReport.Pending report(Pending pending) {
        return new ConfigReport.Pending(
                pending.base(),
                pending.by(),
                Instant.ofEpochMilli(pending.sinceMillis()).toString(),
                Instant.ofEpochMilli(pending.deadlineMillis()).toString(),
                pending.parts(),
                pending.routes());
    }

    private static AdminException unavailable(String reason) {
        return ConfigProblems.of(new Outcome.Unavailable(reason), OptionalLong.empty());
    }
}
