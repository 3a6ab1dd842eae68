package io.weir.node.configuration;

import io.weir.config.change.Consent;
import io.weir.config.formation.NodeSettings.DocumentMode;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.config.parse.StoredMistakes;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.configuration.StartFile.Reading;
import io.weir.node.support.FilePoller;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Applies the changes of a {@link StartFile} as {@code weir.node.document-mode} says, or reports them. A file that nobody has changed never
 * replaces a revision. One thread at a time, unless noted.
 */
final class FileFollower {
    private static final Logger LOG = LoggerFactory.getLogger(FileFollower.class);
    private static final int MIN_RETRY_POLLS = 2;
    private static final int MAX_RETRY_POLLS = 60;
    private static final int MAX_WAITS_FOR_HISTORY = 10;
    private static final int MAX_NAMED = 10;
    private static final long NEVER = Long.MAX_VALUE;

    final StartFile file;
    private final Path path;
    private final DocumentMode mode;
    private final ConfigService config;
    private final BiFunction<Configuration, Configuration, List<Consent>> consents;

    /** The hashes of the files when this node started. Empty until it has read them. */
    private Map<String, String> atStart;

    private long polls;
    private long changedAtPoll;
    private long nextAttemptPoll;

    /** Whether another node was first with a revision in the last attempt. */
    private boolean wasStale;

    /** The live texts of the changed parts when the change was noticed. A repeated attempt replaces no later text. */
    private Optional<Map<String, String>> base = Optional.empty();

    /** The texts that are not in force. A revision from elsewhere may bring them, as after {@code weir apply} of the same file. */
    private Map<String, String> awaited = Map.of();

    private long checkedRevision;

    /** After a start, the node copies the revisions that it has missed. */
    private int waitsForHistory;

    /** What the log has about the present contents, so that a repeated attempt does not repeat it. */
    private String logged = "";

    private volatile String warning = "";

    /** @param atStart the hashes of the {@linkplain StartFile#initial first configuration}, if there was one */
    FileFollower(
            StartFile file,
            DocumentMode mode,
            Map<String, String> atStart,
            ConfigService config,
            BiFunction<Configuration, Configuration, List<Consent>> consents) {
        this.consents = consents;
        this.file = file;
        path = file.path;
        this.mode = mode;
        this.atStart = atStart;
        this.config = config;
    }

    /** Blocks while a change is applied. */
    void poll() {
        polls++;
        if (file.poll()) {
            changedAtPoll = polls;
            nextAttemptPoll = polls;
            base = Optional.empty();
            logged = "";
        }
        wasStale = false;
        check();
        if (wasStale) {
            check(); // at once, while the other nodes wait for this one
        }
    }

    private void check() {
        // A node that cannot start with the stored revision is not ready, and the file may be what corrects that.
        if (!config.ready() && (config.failure().isEmpty() || config.live().revision() > 0)) {
            return;
        }
        ConfigService.Live live = config.newest();
        boolean mayBeSettled = nextAttemptPoll == NEVER && !awaited.isEmpty() && live.revision() != checkedRevision;
        if (polls < nextAttemptPoll && !mayBeSettled
                || Parts.pendingOf(live.configuration().text()).isPresent()) {
            return; // the rollback of a pending change could undo the file
        }
        checkedRevision = live.revision();
        nextAttemptPoll = NEVER;
        try {
            follow(live);
        } catch (IOException | RuntimeException e) {
            notApplied(e, live.revision());
            retryLater();
        }
    }

    /** The cause may lie elsewhere, such as in a file that is still being copied. An attempt occupies all nodes, so the pauses grow. */
    private void retryLater() {
        nextAttemptPoll = polls + Math.max(MIN_RETRY_POLLS, Math.min(MAX_RETRY_POLLS, (polls - changedAtPoll) / 4));
    }

    private void follow(ConfigService.Live live) throws IOException {
        Parts parts = live.configuration().parts();
        // The file may have been edited between the start and the first look at it.
        if (live.revision() > 0
                && !atStart.isEmpty()
                && file.applied.read(() -> atStart).isEmpty()
                && atStart.entrySet().stream()
                        .allMatch(part -> part.getValue().equals(Sha256.hex(parts.content(part.getKey()))))) {
            file.applied.remember(atStart);
        }
        Reading reading = file.read(live);
        if (!file.isSettled(reading) || !reading.knowsHistory() && waitsForHistory++ < MAX_WAITS_FOR_HISTORY) {
            nextAttemptPoll = polls + 1;
            return;
        }
        FileComparison comparison = reading.comparison();
        Map<String, String> present = StartFile.hashes(reading.files().parts().contents());
        atStart = atStart.isEmpty() ? present : atStart;
        boolean isUntouched = present.equals(atStart);
        awaited = comparison.edited();
        if (awaited.isEmpty()) {
            warning = "";
            if (!comparison.differing().isEmpty()) {
                log(
                        Level.INFO,
                        path + " has not changed since it was last in force, so the later revision " + live.revision()
                                + " stays");
            }
            return;
        }
        if (!comparison.foreign().isEmpty()) {
            warning = isUntouched
                    ? ""
                    : path + " has changed, but is not used: it has never been in force from this node";
            log(
                    Level.INFO,
                    path + " is not used: it has never been in force from this node, and the cluster has revision "
                            + live.revision());
            return;
        }
        Configuration wanted = file.edited(reading, live);
        Optional<String> overtaken = reading.overtaken(awaited.keySet());
        if (overtaken.isPresent()) {
            holdBack(overtaken.get() + ". Bring that into the file, and run: weir reload --take-over");
            return;
        }
        Map<String, String> replaced =
                awaited.keySet().stream().collect(Collectors.toMap(part -> part, parts::content));
        base = Optional.of(base.orElse(replaced));
        boolean isAutomatic =
                live.revision() == 0 || mode == DocumentMode.ALWAYS || mode == DocumentMode.RESTART && isUntouched;
        if (isAutomatic && base.get().equals(replaced)) {
            StoredMistakes.requireNoNew(live.document(), wanted, path.toString());
            if (waitsForWriter(reading, live, wanted)) {
                return;
            }
            List<Consent> needed = consents.apply(live.configuration(), wanted);
            if (needed.isEmpty()) {
                apply(reading, live, wanted);
            } else {
                holdBack(needed.getFirst().effect() + ". If that is meant: weir reload --accept "
                        + needed.getFirst().name());
            }
        } else if (wanted.document().equals(live.document())) {
            warning = "";
        } else {
            warning = path + " has changed, and is not in force. To apply it: weir reload";
            log(Level.WARN, warning);
        }
    }

    private void holdBack(String reason) {
        warning = path + " has changed, and is not in force, because " + reason;
        log(Level.WARN, warning);
    }

    private boolean waitsForWriter(Reading reading, ConfigService.Live live, Configuration wanted) {
        Optional<Path> unfinished = live.revision() == 0 ? Optional.empty() : file.unfinished(awaited.keySet());
        Optional<String> risk = unfinished.flatMap(_ -> file.risk(reading, live, wanted));
        if (risk.isPresent()) {
            warning = "";
            nextAttemptPoll = polls + file.pollsUntilFinished(unfinished.get());
            log(
                    Level.INFO,
                    unfinished.get() + (Files.exists(unfinished.get()) ? " was written in place" : " is missing")
                            + ", and the change " + risk.get()
                            + ". It is applied when the file has been unchanged for " + FilePoller.QUIET_POLLS
                            + " s; a renamed file is applied at once");
        }
        return risk.isPresent();
    }

    private void apply(Reading reading, ConfigService.Live live, Configuration wanted) {
        Optional<String> unread = file.upload(reading);
        if (unread.isPresent()) {
            notApplied(unread.get(), live.revision());
            retryLater();
            return;
        }
        Outcome outcome = config.put(
                        wanted,
                        OptionalLong.of(live.revision()),
                        false,
                        new ConfigService.Origin(StartFile.SETTING, file.name(), true))
                .toCompletableFuture()
                .join();
        switch (outcome) {
            case Outcome.Accepted _ -> {
                file.applied.remember(reading.comparison().hashes());
                awaited = Map.of();
                warning = "";
                List<String> deleted = ChangeRisk.deleted(live.document(), wanted.document());
                if (!deleted.isEmpty()) {
                    LOG.warn(
                            "{} is applied, which has deleted {}{}",
                            path,
                            String.join(", ", deleted.subList(0, Math.min(deleted.size(), MAX_NAMED))),
                            deleted.size() > MAX_NAMED ? " and " + (deleted.size() - MAX_NAMED) + " more" : "");
                }
            }
            case Outcome.Refused refused -> {
                notApplied("on " + refused.node() + ": " + refused.reason(), live.revision());
                retryLater();
            }
            case Outcome.Cancelled _ -> {
                file.applied.remember(reading.comparison().hashes());
                notApplied(Outcome.Cancelled.REASON + ". Change the file to apply it again", live.revision());
            }
            case Outcome.Stale _ -> {
                nextAttemptPoll = polls;
                wasStale = true;
            }
            case Outcome.Unavailable _, Outcome.Unknown _ -> {
                nextAttemptPoll = polls;
                wasStale = false;
                log(Level.WARN, path + ": the cluster has not confirmed the change; it is tried again");
            }
        }
    }

    /** For {@code weir status}, which viewers can read. So it quotes nothing of the file. Any thread. */
    Optional<String> warning() {
        return Optional.of(warning).filter(text -> !text.isEmpty());
    }

    private void notApplied(Exception failure, long revision) {
        notApplied(String.valueOf(failure.getMessage()), revision);
        if (failure.getCause() instanceof IOException unread) { // it has nothing of the file's text
            warning = unread.getMessage() + "; the configuration stays as it is";
        }
    }

    private void notApplied(String reason, long revision) {
        log(
                Level.WARN,
                path + " is not applied, and the "
                        + (revision == 0
                                ? "cluster has no configuration"
                                : "stored revision " + revision + " is in force")
                        + ": " + reason);
        warning = path + " cannot be applied. For the reason: weir reload --dry-run";
    }

    private void log(Level level, String line) {
        if (!line.equals(logged)) {
            logged = line;
            LOG.atLevel(level).log(line);
        }
    }
}
