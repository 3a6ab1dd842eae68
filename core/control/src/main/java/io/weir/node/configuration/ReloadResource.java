package io.weir.node.configuration;

import static io.weir.node.support.Waits.runOn;

import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.support.Failures;
import io.weir.node.support.FilePoller;
import io.weir.protocol.admin.ConfigReport;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code POST /v1/config/reload}. */
final class ReloadResource {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadResource.class);
    private static final String NO_FILE = "no-configuration-file";
    private static final int MAX_WAITS = 60;

    private final ConfigService config;
    private final ConfigChanges changes;
    private final StartFiles startFiles;
    private final Executor blocking;
    private final Executor afterASecond;

    ReloadResource(ConfigService config, ConfigChanges changes, StartFiles startFiles, Executor blocking) {
        this.config = config;
        this.changes = changes;
        this.startFiles = startFiles;
        this.blocking = blocking;
        afterASecond = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, blocking);
    }

    void register(AdminRoutes routes) {
        routes.add(
                "POST",
                "/v1/config/reload",
                AdminRole.ADMIN,
                "applies the configuration file of this node",
                this::post);
    }

    private HttpResponse post(AdminRequest call) {
        call.allowQuery("dry-run", "no-new-access", "accept", "confirm", "if-changed", "take-over");
        StartFile file = startFiles
                .own()
                .orElseThrow(() -> AdminException.of(
                        409,
                        NO_FILE,
                        "The node has no configuration file",
                        "It was started without weir.node.document. Send a file with weir apply FILE."));
        ChangeOptions options =
                ChangeOptions.of(call, StartFile.RELOAD + file.name()).ofRevision();
        // Nobody watches a reload of changed files, so it waits for a writer as --watch does.
        for (int waits = 0; ; waits++) {
            Live live = runOn(waits == 0 ? blocking : afterASecond, () -> ConfigProblems.requireBase(config));
            StartFile.Reading reading = runOn(blocking, () -> read(file, live));
            if (!call.flag("if-changed")
                    || !reading.comparison().foreign().isEmpty() && !call.flag("take-over")
                    || !runOn(blocking, () -> file.mayBeUnfinished(reading, live))) {
                return apply(call, options, file, reading, live);
            }
            noteWait(file, waits);
        }
    }

    private static void noteWait(StartFile file, int waits) {
        if (waits == MAX_WAITS) {
            throw AdminException.of(
                    409,
                    NO_FILE,
                    "The configuration file is still being written",
                    file.name() + " has not been left alone for " + FilePoller.QUIET_POLLS
                            + " s. Nothing was changed.");
        }
        // The first waits may only be for the watch to see that the file was renamed.
        if (waits == 2) {
            LOG.info(
                    "{} was written in place, and the change deletes objects or opens access. The reload waits until the file has been unchanged for {} s",
                    file.name(),
                    FilePoller.QUIET_POLLS);
        }
    }

    private static StartFile.Reading read(StartFile file, Live live) {
        try {
            return file.read(live);
        } catch (IOException | StartFile.InvalidConfigException e) {
            throw AdminException.of(
                    409, NO_FILE, "The node cannot read its configuration file", String.valueOf(e.getMessage()));
        }
    }

    private HttpResponse apply(
            AdminRequest call, ChangeOptions options, StartFile file, StartFile.Reading reading, Live live) {
        FileComparison comparison = reading.comparison();
        if (!comparison.foreign().isEmpty() && !call.flag("take-over")) {
            throw AdminException.of(
                    409,
                    "file-never-in-force",
                    "The file has never been in force from this node",
                    comparison.foreign().stream().map(reading.files()::fileOf).collect(Collectors.joining(", "))
                            + " may be an old copy or a sample, so nothing was changed. Only --take-over replaces the"
                            + " configuration of the whole cluster with it. To compare them: weir reload --take-over --dry-run");
        }
        Map<String, String> texts = call.flag("if-changed") ? comparison.edited() : reading.texts();
        boolean takesOver = call.flag("take-over");
        reading.overtaken(texts.keySet()).filter(_ -> !takesOver).ifPresent(reason -> {
            throw AdminException.of(
                    409,
                    "other-source",
                    "Another source has changed the part",
                    "Nothing was changed, because " + reason + ". Only --take-over replaces that with " + file.name()
                            + ". To compare them: weir reload --take-over --dry-run");
        });
        if (texts.isEmpty()) { // needs no other node
            return AdminResponses.json(200, ConfigReport.unchanged(live.revision(), live.hash(), options.dryRun()))
                    .addHeader(AdminResponses.header("ETag", ChangeOptions.entityTag(live.revision())));
        }
        runOn(blocking, () -> file.upload(reading)).ifPresent(reason -> {
            throw AdminException.of(409, NO_FILE, "The node cannot store its bundled files", reason);
        });
        HttpResponse response;
        try {
            response = changes.submit(call, new ConfigChange(options, Optional.empty(), parts -> {
                texts.keySet().forEach(part -> ConfigChanges.requireSettled(call, parts, part));
                if (!takesOver
                        && parts.changedSince(live.configuration().parts()).stream()
                                .anyMatch(texts::containsKey)) {
                    throw ConfigProblems.stale(config.newest().revision(), options.revision());
                }
                return (takesOver ? withoutSources(parts, texts.keySet()) : parts).with(texts);
            }));
        } catch (RuntimeException e) {
            throw withFileNames(e, reading);
        }
        if (!options.dryRun()) {
            file.wasReloaded(reading);
        }
        return response;
    }

    private static Parts withoutSources(Parts parts, Set<String> names) {
        Map<String, String> sources = new HashMap<>(parts.sources());
        sources.keySet().removeAll(names);
        return new Parts(
                parts.texts(),
                parts.pending(),
                parts.fallback(),
                parts.rollouts(),
                parts.files(),
                parts.fallbackFiles(),
                sources);
    }

    private static RuntimeException withFileNames(Throwable failure, StartFile.Reading reading) {
        Throwable cause = ConfigProblems.translate(Failures.unwrap(failure));
        if (cause instanceof AdminException problem
                && !problem.report().errors().isEmpty()) {
            return new AdminException(problem.report().inFiles(reading.files()::fileOf));
        }
        return new CompletionException(cause);
    }
}
