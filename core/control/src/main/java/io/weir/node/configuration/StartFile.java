package io.weir.node.configuration;

import io.weir.config.access.Access;
import io.weir.config.access.AccessGains;
import io.weir.config.change.ConfigDiff;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.DocumentMode;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Conflicts;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.PartFiles;
import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.support.WatchedFiles;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Follows {@code weir.node.document}, a file or a folder of parts: applies its changes, or reports them. A file that nobody has changed
 * never replaces a revision by itself. One thread at a time, unless noted.
 */
public final class StartFile {
    private static final Logger LOG = LoggerFactory.getLogger(StartFile.class);
    private static final String SETTING = "weir.node.document";
    private static final int MIN_RETRY_POLLS = 2;
    private static final int MAX_RETRY_POLLS = 60;
    private static final int MAX_NAMED = 10;
    private static final long NEVER = Long.MAX_VALUE;

    private final Path path;
    private final String node;
    private final DocumentMode mode;
    private final ConfigService config;
    private final InstantSource clock;
    private final AppliedParts applied;
    private final PartWatch watch;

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

    /** What the log has about the present contents, so that a repeated attempt does not repeat it. */
    private String logged = "";

    private volatile String warning = "";

    /** Set after a reload, whose revision may be replaced before the next poll sees it. */
    private final AtomicBoolean reloaded = new AtomicBoolean();

    /** @param texts by part; that of a part whose file has been deleted is empty */
    record Reading(PartFiles files, Map<String, String> texts, FileComparison comparison) {}

    /** @param atStart the hashes of the {@linkplain #initial first configuration}, if there was one */
    StartFile(
            NodeSettings settings,
            Map<String, String> atStart,
            AppliedParts applied,
            ConfigService config,
            InstantSource clock) {
        path = settings.document().orElseThrow();
        node = settings.name();
        mode = settings.documentMode();
        this.atStart = atStart;
        this.applied = applied;
        this.config = config;
        this.clock = clock;
        watch = new PartWatch(path, mode == DocumentMode.ALWAYS);
    }

    /**
     * The first configuration of a new cluster. Empty if the file is invalid, but the disk or other nodes may have a configuration.
     *
     * @throws InvalidConfigException if the file is invalid and the only source
     */
    public static Optional<Configuration> initial(NodeSettings settings) throws IOException {
        try {
            return settings.document()
                    .map(StartFile::files)
                    .map(files -> parse(files, Parts.of(""), files.texts(), ConfigReader::read));
        } catch (InvalidConfigException e) {
            if (isAlone(settings.cluster()) && !ConfigControl.hasStoredRevision(settings.dataDir())) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Whether the settings name no other node. */
    public static boolean isAlone(NodeSettings.Cluster cluster) {
        return cluster.discoveryService().isEmpty() && cluster.seeds().stream().allMatch(cluster.address()::equals);
    }

    private static PartFiles files(Path path) {
        try {
            return PartFiles.read(
                    Files.isDirectory(path) ? PartFiles.inFolder(path) : List.of(path), (text, file) -> text);
        } catch (IOException e) {
            InvalidConfigException invalid = new InvalidConfigException(List.of(SETTING + ": " + e.getMessage()));
            invalid.initCause(e);
            throw invalid;
        }
    }

    /** @param texts replace those of {@code live}; an empty one deletes its part */
    private static Configuration parse(
            PartFiles files, Parts live, Map<String, String> texts, BiFunction<String, String, ParseResult> reader) {
        String stored;
        try {
            stored = live.with(texts).stored();
        } catch (ParseResult.InvalidTextException e) {
            throw new InvalidConfigException(files.describe(e.mistakes()));
        }
        ParseResult result = reader.apply(stored, files.main().toString());
        return result.document()
                .map(document -> new Configuration(stored, document))
                .orElseThrow(() -> new InvalidConfigException(files.describe(result.mistakes())));
    }

    static Map<String, String> hashes(Map<String, String> texts) {
        return texts.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, part -> Sha256.hex(part.getValue())));
    }

    /** The file and its node, for messages. Any thread. */
    String name() {
        return path + " on " + node;
    }

    /** Whether one of these parts has been in force from a file of this node. Any thread; never blocks. */
    boolean hasAny(Set<String> parts) {
        return parts.stream().anyMatch(applied::hasFile);
    }

    /**
     * Reads the files, and notes those whose texts are live. Any thread; blocks.
     *
     * @throws InvalidConfigException if a file is empty or cannot be read
     */
    Reading read(ConfigService.Live live) throws IOException {
        PartFiles files = files(path);
        Map<String, String> known = applied.read(() -> hashes(files.texts()));
        Map<String, String> texts = new HashMap<>(files.texts());
        if (Files.isDirectory(path)) {
            known.keySet().forEach(part -> texts.putIfAbsent(part, ""));
        }
        FileComparison comparison =
                FileComparison.of(texts, known, live.configuration().parts(), live.revision());
        applied.remember(comparison.inForce());
        return new Reading(files, texts, comparison);
    }

    /** Any thread; blocks. */
    void wasReloaded(Reading reading) {
        applied.remember(reading.comparison().hashes());
        reloaded.set(true);
    }

    /** Blocks while a change is applied. */
    public void poll() {
        polls++;
        boolean wasReloaded = reloaded.getAndSet(false);
        if (watch.poll() || wasReloaded) {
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
        ConfigService.Live live = config.live();
        boolean isDue = polls >= nextAttemptPoll;
        if (!isDue && (awaited.isEmpty() || live.revision() == checkedRevision)
                || !config.ready()
                || Parts.pendingOf(live.configuration().text()).isPresent()) {
            return; // the rollback of a pending change could undo the file
        }
        checkedRevision = live.revision();
        if (!isDue && !hasAnyAwaitedText(live)) {
            return;
        }
        nextAttemptPoll = NEVER;
        try {
            follow(live);
        } catch (IOException | RuntimeException e) {
            notApplied(e, live.revision());
            retryLater();
        }
    }

    private boolean hasAnyAwaitedText(ConfigService.Live live) {
        Parts parts = live.configuration().parts();
        return awaited.entrySet().stream().anyMatch(part -> part.getValue().equals(parts.text(part.getKey())));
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
                && applied.read(() -> atStart).isEmpty()
                && atStart.entrySet().stream()
                        .allMatch(part -> part.getValue().equals(Sha256.hex(parts.text(part.getKey()))))) {
            applied.remember(atStart);
        }
        Reading reading = read(live);
        if (!watch.isSettled()) {
            nextAttemptPoll = polls + 1;
            return;
        }
        FileComparison comparison = reading.comparison();
        Map<String, String> present = hashes(reading.files().texts());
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
        // Saving a watched file is an instruction, whatever its past.
        if (!comparison.foreign().isEmpty() && (isUntouched || mode != DocumentMode.ALWAYS)) {
            warning = isUntouched
                    ? ""
                    : path + " has changed, but is not used: it has never been in force from this node";
            log(
                    Level.INFO,
                    path + " is not used: it has never been in force from this node, and the cluster has revision "
                            + live.revision());
            return;
        }
        Map<String, String> replaced = awaited.keySet().stream().collect(Collectors.toMap(part -> part, parts::text));
        base = Optional.of(base.orElse(replaced));
        Configuration wanted = parse(reading.files(), parts, awaited, config::read);
        boolean isAutomatic =
                live.revision() == 0 || mode == DocumentMode.ALWAYS || mode == DocumentMode.RESTART && isUntouched;
        if (isAutomatic && base.get().equals(replaced)) {
            Conflicts.requireNoNew(live.document(), wanted, path.toString());
            if (!waitsForWriter(reading, live, wanted)) {
                apply(reading, live, wanted);
            }
        } else if (wanted.document().equals(live.document())) {
            warning = "";
        } else {
            warning = path + " has changed, and is not in force. To apply it: weir reload";
            log(Level.WARN, warning);
        }
    }

    /** The beginning of a file is often valid, and lacks the last policies and routes. */
    private boolean waitsForWriter(Reading reading, ConfigService.Live live, Configuration wanted) {
        Optional<Path> unfinished = awaited.keySet().stream()
                .flatMap(part -> reading.files().file(part).stream())
                .filter(watch::mayBeUnfinished)
                .findFirst();
        Optional<String> risk = unfinished.flatMap(file -> risk(live, wanted));
        if (risk.isPresent()) {
            warning = "";
            nextAttemptPoll = polls + watch.pollsUntilFinished(unfinished.get());
            log(
                    Level.INFO,
                    unfinished.get() + " was written in place, and the change " + risk.get()
                            + ". It is applied when the file has been unchanged for " + WatchedFiles.QUIET_POLLS
                            + " s; a renamed file is applied at once");
        }
        return risk.isPresent();
    }

    private Optional<String> risk(ConfigService.Live live, Configuration wanted) {
        if (!deleted(live.document(), wanted.document()).isEmpty()) {
            return Optional.of("deletes objects");
        }
        if (!AccessGains.between(
                        new Access(live.document(), true), new Access(wanted.document(), true), clock.instant())
                .isEmpty()) {
            return Optional.of("opens access");
        }
        Parts parts = live.configuration().parts();
        return awaited.entrySet().stream()
                        .anyMatch(part ->
                                parts.text(part.getKey()).stripTrailing().length()
                                                > part.getValue().length()
                                        && parts.text(part.getKey()).startsWith(part.getValue()))
                ? Optional.of("only cuts off its end")
                : Optional.empty();
    }

    private static List<String> deleted(GatewayConfig before, GatewayConfig after) {
        return Stream.concat(
                        ConfigDiff.between(before, after).stream()
                                .filter(change -> change.what() == ConfigDiff.ResourceChange.ChangeType.REMOVED)
                                .map(change -> change.report().section() + "/" + change.name()),
                        ConfigDiff.removedKeys(before, after).stream()
                                .map(key -> "the API key " + key.key() + " of " + key.consumer()))
                .toList();
    }

    private void apply(Reading reading, ConfigService.Live live, Configuration wanted) {
        Outcome outcome = config.put(
                        wanted,
                        OptionalLong.of(live.revision()),
                        false,
                        new ConfigService.Origin(SETTING, name(), true))
                .toCompletableFuture()
                .join();
        if (outcome instanceof Outcome.Accepted) {
            applied.remember(reading.comparison().hashes());
            awaited = Map.of();
            warning = "";
            List<String> deleted = deleted(live.document(), wanted.document());
            if (!deleted.isEmpty()) {
                LOG.warn(
                        "{} is applied, which has deleted {}{}",
                        path,
                        String.join(", ", deleted.subList(0, Math.min(deleted.size(), MAX_NAMED))),
                        deleted.size() > MAX_NAMED ? " and " + (deleted.size() - MAX_NAMED) + " more" : "");
            }
        } else if (outcome instanceof Outcome.Refused refused) {
            notApplied("on " + refused.node() + ": " + refused.reason(), live.revision());
            retryLater();
        } else if (outcome instanceof Outcome.Cancelled) {
            applied.remember(reading.comparison().hashes());
            notApplied(Outcome.Cancelled.REASON + ". Change the file to apply it again", live.revision());
        } else {
            nextAttemptPoll = polls;
            wasStale = outcome instanceof Outcome.Stale;
            if (!wasStale) {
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
        if (failure.getCause() instanceof PartFiles.EmptyFileException empty) {
            warning = empty.getMessage() + "; the configuration stays as it is";
        }
    }

    private void notApplied(String reason, long revision) {
        log(
                Level.WARN,
                path + " is not applied, and the "
                        + (revision == 0 ? "cluster has no configuration" : "stored revision stays in force") + ": "
                        + reason);
        warning = path + " cannot be applied. For the reason: weir reload --dry-run";
    }

    private void log(Level level, String line) {
        if (!line.equals(logged)) {
            logged = line;
            LOG.atLevel(level).log(line);
        }
    }

    /** Any thread. */
    void close() {
        watch.close();
    }

    /** The configuration file named in the settings is missing or invalid. */
    public static final class InvalidConfigException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        public final transient List<String> lines;

        InvalidConfigException(List<String> lines) {
            super(String.join("\n", lines));
            this.lines = List.copyOf(lines);
        }
    }
}
