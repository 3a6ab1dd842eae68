package io.weir.node.configuration;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.DocumentMode;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Conflicts;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.PartFiles;
import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.support.FileCheck;
import io.weir.node.support.WatchedFiles;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows {@code weir.node.document}, a file or a folder of parts: applies its changes, or reports them. One thread at a time, unless noted.
 */
public final class StartFile {
    private static final Logger LOG = LoggerFactory.getLogger(StartFile.class);
    private static final String SETTING = "weir.node.document";

    private final Path path;
    private final DocumentMode mode;
    private final ConfigService config;
    private final AppliedParts applied;
    private final WatchedFiles watch = new WatchedFiles();

    /** The hashes of the files when this node started. Empty until it has read them. */
    private Map<String, String> atStart;

    private boolean due = true;
    private boolean stale;
    private long checkedRevision;

    /** The live texts of the changed parts when the change was noticed. A repeated attempt replaces no later text. */
    private Optional<Map<String, String>> base = Optional.empty();

    private volatile String warning = "";

    /** @param atStart the hashes of the {@linkplain #initial first configuration}, if there was one */
    StartFile(Path path, Map<String, String> atStart, NodeSettings settings, ConfigService config) {
        this.atStart = atStart;
        this.path = path;
        this.mode = settings.documentMode();
        this.config = config;
        applied = new AppliedParts(settings.dataDir());
        watch.add(path);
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
            throw new InvalidConfigException(List.of(SETTING + ": " + e.getMessage()));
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

    /**
     * The texts that the files have now, by part. That of a part whose file has been deleted is empty. Any thread; blocks.
     *
     * @throws InvalidConfigException if a file cannot be read
     */
    Map<String, String> texts() throws IOException {
        return texts(files(path));
    }

    private Map<String, String> texts(PartFiles files) throws IOException {
        Map<String, String> texts = new HashMap<>(files.texts());
        if (Files.isDirectory(path)) {
            applied.read(hashes(files.texts())).keySet().forEach(part -> texts.putIfAbsent(part, ""));
        }
        return texts;
    }

    static Map<String, String> hashes(Map<String, String> texts) {
        return texts.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, part -> Sha256.hex(part.getValue())));
    }

    /** Blocks while a change is applied. */
    public void poll() {
        stale = false;
        check();
        if (stale) {
            check(); // at once, while the other nodes wait for this one
        }
    }

    private void check() {
        if (hasChanged()) {
            due = true;
            base = Optional.empty();
        }
        ConfigService.Live live = config.live();
        // A new revision may have the text of the file, as after weir reload.
        boolean mayBeSettled = !warning.isEmpty() && live.revision() != checkedRevision;
        if (!due && !mayBeSettled
                || !config.ready()
                || Parts.pendingOf(live.configuration().text()).isPresent()) {
            return; // the rollback of a pending change could undo the file
        }
        boolean mayApply = due;
        due = false;
        checkedRevision = live.revision();
        try {
            follow(files(path), live, mayApply);
        } catch (IOException | RuntimeException e) {
            if (mayApply) {
                notApplied(String.valueOf(e.getMessage()));
            }
        }
    }

    private boolean hasChanged() {
        try {
            if (Files.isDirectory(path)) {
                PartFiles.inFolder(path).forEach(watch::add);
            }
        } catch (IOException e) {
            // The folder is watched too, and reading its files reports the cause.
        }
        return !watch.poll().isEmpty();
    }

    private void follow(PartFiles files, ConfigService.Live live, boolean mayApply) throws IOException {
        Map<String, String> hashes = hashes(files.texts());
        atStart = atStart.isEmpty() ? hashes : atStart;
        Parts parts = live.configuration().parts();
        Map<String, String> texts = texts(files);
        Map<String, String> known = new HashMap<>(applied.read(hashes));
        // The file may have been edited between the start and the first look at it.
        atStart.forEach((part, hash) -> {
            if (live.revision() > 0 && hash.equals(Sha256.hex(parts.text(part)))) {
                known.putIfAbsent(part, hash);
            }
        });
        Map<String, String> changed = new HashMap<>();
        texts.forEach((part, text) -> {
            if (live.revision() > 0 && text.equals(parts.text(part))) {
                known.put(part, Sha256.hex(text));
            } else if (live.revision() == 0 || !Sha256.hex(text).equals(known.get(part))) {
                changed.put(part, text);
            }
        });
        applied.remember(known);
        if (changed.isEmpty()) {
            warning = "";
            if (mayApply && !parts.with(texts).equals(parts)) {
                logDifference(live);
            }
            return;
        }
        Configuration wanted = parse(files, parts, changed, config::read);
        Map<String, String> replaced = changed.keySet().stream().collect(Collectors.toMap(part -> part, parts::text));
        // A file that has never been in force here may be an old copy, on a node that was added later.
        boolean edited = !known.isEmpty() || !hashes.equals(atStart);
        boolean applies = live.revision() == 0
                || mode == DocumentMode.ALWAYS
                || mode == DocumentMode.RESTART && !known.isEmpty() && hashes.equals(atStart);
        if (applies && mayApply && base.orElse(replaced).equals(replaced)) {
            Conflicts.requireNoNew(live.document(), wanted, path.toString());
            boolean first = base.isEmpty();
            base = Optional.of(replaced);
            apply(wanted, hashes(texts), live.revision(), first);
        } else if (wanted.document().equals(live.document())) {
            warning = "";
        } else {
            warning = edited ? path + " has changed, and is not in force. To apply it: weir reload" : "";
            if (mayApply) {
                logDifference(live);
            }
        }
    }

    private void logDifference(ConfigService.Live live) {
        LOG.warn(
                "{} differs from the stored revision {}, which is in force. To apply it: weir reload",
                path,
                live.revision());
    }

    private void apply(Configuration wanted, Map<String, String> hashes, long revision, boolean first) {
        Outcome outcome = config.put(
                        wanted, OptionalLong.of(revision), false, new ConfigService.Origin(SETTING, "", true))
                .toCompletableFuture()
                .join();
        if (outcome instanceof Outcome.Accepted) {
            applied.remember(hashes);
            warning = "";
        } else if (outcome instanceof Outcome.Refused refused) {
            notApplied("on " + refused.node() + ": " + refused.reason());
        } else if (outcome instanceof Outcome.Cancelled) {
            applied.remember(hashes);
            notApplied(Outcome.Cancelled.REASON + ". Change the file to apply it again");
        } else {
            due = true;
            stale = outcome instanceof Outcome.Stale;
            if (first && !stale) {
                LOG.warn("{}: the cluster has not confirmed the change; it is tried again", path);
            }
        }
    }

    /** For {@code weir status}, which viewers can read. So it quotes nothing of the file. Any thread. */
    Optional<String> warning() {
        return Optional.of(warning).filter(text -> !text.isEmpty());
    }

    /** Any thread. Writes a damaged file again. */
    void verify(FileCheck check) throws IOException {
        applied.verify(check);
    }

    private void notApplied(String reason) {
        long revision = config.live().revision();
        LOG.warn(
                "{} is not applied, and {}: {}",
                path,
                revision == 0 ? "the cluster has no configuration" : "the stored revision " + revision + " is in force",
                reason);
        warning = path + " cannot be applied. For the reason: weir reload --dry-run";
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
