package io.weir.node.configuration;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.DocumentMode;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.PartFiles;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.BundleService;
import io.weir.node.admin.ConfigService;
import io.weir.node.support.FilePoller;
import io.weir.node.support.FileStamp;
import io.weir.protocol.bundle.BundleFolder;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code weir.node.document}, a file or a folder of parts: what it has, and how that relates to the revisions. {@link FileFollower} and
 * {@link ReloadResource} apply it. Thread-safe.
 */
public final class StartFile {
    private static final Logger LOG = LoggerFactory.getLogger(StartFile.class);
    static final String SETTING = "weir.node.document";

    /** Begins the usual message of a reload. */
    static final String RELOAD = "reload of ";

    final Path path;
    private final String node;
    private final ConfigService config;
    private final InstantSource clock;
    final AppliedParts applied;
    private final LaterRevisions later;
    private final PartWatch watch;
    /** Guarded by itself. */
    private final FilePoller bundled = FilePoller.waitingForWriters();

    /** Set after a reload, whose revision may be replaced before the next poll sees it. */
    private final AtomicBoolean reloaded = new AtomicBoolean();

    /**
     * @param texts the {@linkplain Parts#content content} of each part; that of a part whose file has been deleted is empty
     * @param knowsHistory false if a revision that this node lacks may have had the edited texts
     * @param overtaken the differing parts that another source has applied since their files were in force, each with a clause that says so
     */
    record Reading(
            PartFiles files,
            Map<String, String> texts,
            FileComparison comparison,
            boolean knowsHistory,
            Map<String, String> overtaken) {
        /** Why the files of these parts must not replace them; empty if they may. */
        Optional<String> overtaken(Set<String> parts) {
            return parts.stream()
                    .sorted()
                    .flatMap(part -> Stream.ofNullable(overtaken.get(part)))
                    .findFirst();
        }
    }

    /** @param files those that it bundles */
    public record Initial(Configuration configuration, Collection<BundleFolder.Content> files) {}

    StartFile(NodeSettings settings, AppliedParts applied, ConfigService config, InstantSource clock) {
        path = settings.document().orElseThrow();
        node = settings.name();
        this.applied = applied;
        this.config = config;
        this.clock = clock;
        later = new LaterRevisions(config);
        watch = new PartWatch(path, settings.documentMode() == DocumentMode.ALWAYS, clock);
    }

    /**
     * The first configuration of a new cluster. Empty if the file is invalid, but the disk or other nodes may have a configuration.
     *
     * @throws InvalidConfigException if the file is invalid and the only source
     */
    public static Optional<Initial> initial(NodeSettings settings) throws IOException {
        try {
            return settings.document()
                    .map(StartFile::files)
                    .map(files -> new Initial(
                            parse(files, Parts.of(""), contents(files), ConfigReader::read),
                            files.bundle().files().values()));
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
                    Files.isDirectory(path) ? PartFiles.inFolder(path) : List.of(path), (text, _) -> text);
        } catch (IOException e) {
            InvalidConfigException invalid = new InvalidConfigException(List.of(SETTING + ": " + e.getMessage()));
            invalid.initCause(e);
            throw invalid;
        }
    }

    /** See {@link Parts#contents}. */
    private static Map<String, String> contents(PartFiles files) {
        try {
            return files.parts().contents();
        } catch (ParseResult.InvalidTextException e) {
            throw new InvalidConfigException(files.describe(e.mistakes()));
        }
    }

    /** Stores the contents that the cluster lacks. Returns why a file cannot be read. Blocks. */
    static Optional<String> upload(Collection<BundleFolder.Content> files, BundleService bundles) {
        try {
            for (BundleFolder.Content file : files) {
                if (bundles.size(file.sha256(), BundleService.Uploader.ADMIN).isEmpty()) {
                    bundles.store(file.bytes(), BundleService.Uploader.ADMIN);
                }
            }
            return Optional.empty();
        } catch (IOException | AdminException e) {
            return Optional.of(
                    e instanceof AdminException problem ? problem.report().detail() : String.valueOf(e.getMessage()));
        }
    }

    /** As {@link #upload(Collection, BundleService)}, before the files are applied. */
    Optional<String> upload(Reading reading) {
        Collection<BundleFolder.Content> files =
                reading.files().bundle().files().values();
        return files.isEmpty() ? Optional.empty() : upload(files, config.bundles());
    }

    /** @param texts replace those of {@code live}; an empty one deletes its part */
    private static Configuration parse(
            PartFiles files, Parts live, Map<String, String> texts, BiFunction<String, String, ParseResult> reader) {
        Parts parts = live.with(texts);
        BundleRules.problem(parts).ifPresent(problem -> {
            throw new InvalidConfigException(List.of(problem));
        });
        String stored = parts.stored();
        ParseResult result = reader.apply(stored, files.main().toString());
        return result.document()
                .map(document -> new Configuration(stored, document))
                .orElseThrow(() -> new InvalidConfigException(files.describe(result.mistakes())));
    }

    static Map<String, String> hashes(Map<String, String> texts) {
        return texts.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, part -> Sha256.hex(part.getValue())));
    }

    /** The file and its node, for messages. */
    String name() {
        return path + " on " + node;
    }

    /**
     * Reads the files, and notes those whose texts are live. Blocks.
     *
     * @throws InvalidConfigException if a file is empty or cannot be read
     */
    Reading read(ConfigService.Live live) throws IOException {
        PartFiles files = files(path);
        synchronized (bundled) {
            files.bundle().places().forEach(bundled::add);
        }
        Map<String, String> texts = new HashMap<>(contents(files));
        Map<String, String> known = applied.read(() -> hashes(texts));
        if (Files.isDirectory(path)) {
            known.keySet().forEach(part -> texts.putIfAbsent(part, ""));
        }
        Parts parts = live.configuration().parts();
        FileComparison comparison = FileComparison.of(texts, known, parts, live.revision());
        boolean knowsHistory = true;
        if (!known.isEmpty() && !comparison.edited().isEmpty()) {
            Map<String, String> carriedOut = new HashMap<>();
            for (Map.Entry<String, String> part : hashes(comparison.edited()).entrySet()) {
                LaterRevisions.Search search =
                        later.search(part.getKey(), part.getValue(), lastChange(files, part.getKey()));
                knowsHistory &= search.allKnown();
                if (search.found()) {
                    carriedOut.put(part.getKey(), part.getValue());
                    LOG.info(
                            "the edit of {} is not applied again, because a later revision has had its text",
                            files.fileOf(part.getKey()));
                }
            }
            if (!carriedOut.isEmpty()) {
                applied.remember(carriedOut);
                comparison = FileComparison.of(texts, applied.read(() -> carriedOut), parts, live.revision());
            }
        }
        applied.remember(comparison.inForce());
        return new Reading(
                files,
                texts,
                comparison,
                knowsHistory,
                live.revision() == 0 ? Map.of() : overtaken(comparison, applied.read(Map::of), parts));
    }

    /** An edited file may follow a text of a node's file, as after a rollback or after the edit of another node's copy. */
    private Map<String, String> overtaken(FileComparison comparison, Map<String, String> known, Parts live) {
        Map<String, String> reasons = new HashMap<>();
        for (String part : comparison.differing().keySet()) {
            String hash = Sha256.hex(live.content(part));
            if (live.sources().containsKey(part)) {
                reasons.put(
                        part,
                        "the part " + part + " comes from the source "
                                + live.sources().get(part));
            } else if (!hash.equals(known.getOrDefault(part, Sha256.hex("")))
                    && !(comparison.edited().containsKey(part) && later.cameFromFile(part, hash))) {
                reasons.put(
                        part,
                        "the part " + part
                                + " was changed in another way since its file was in force (see weir history)");
            }
        }
        return reasons;
    }

    /** An edit comes after the text that it has replaced was in force. */
    private Instant lastChange(PartFiles files, String part) {
        return Stream.concat(
                        Stream.of(watch.changedAfter(files.file(part).orElse(path)), applied.since()),
                        files.bundle().places().stream().map(FileStamp::lastChange))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Whether the files are as {@link #poll} has last reported them. A bundled file that was written in place has to rest first. */
    boolean isSettled(Reading reading) {
        synchronized (bundled) {
            return watch.isSettled() && bundled.isSettled() && !hasUnfinishedBundle(reading);
        }
    }

    private boolean hasUnfinishedBundle(Reading reading) {
        synchronized (bundled) {
            return reading.files().bundle().places().stream().anyMatch(bundled::mayBeUnfinished);
        }
    }

    /** See {@link PartWatch#unfinished}. */
    Optional<Path> unfinished(Set<String> parts) {
        return watch.unfinished(parts);
    }

    long pollsUntilFinished(Path file) {
        return watch.pollsUntilFinished(file);
    }

    /**
     * The live configuration with the edited texts. Blocks.
     *
     * @throws InvalidConfigException with the names of the files
     */
    Configuration edited(Reading reading, ConfigService.Live live) {
        return parse(
                reading.files(),
                live.configuration().parts(),
                reading.comparison().edited(),
                config::read);
    }

    /** Why the edit must wait if its file may be unfinished; empty if it is harmless. */
    Optional<String> risk(Reading reading, ConfigService.Live live, Configuration wanted) {
        return ChangeRisk.of(reading.comparison().edited(), live.configuration(), wanted.document(), clock.instant());
    }

    /** Whether the edited texts must not be applied yet. Blocks. */
    boolean mayBeUnfinished(Reading reading, ConfigService.Live live) {
        Set<String> edited = reading.comparison().edited().keySet();
        if (!edited.isEmpty() && hasUnfinishedBundle(reading)) {
            return true;
        }
        if (edited.isEmpty() || watch.isCurrent() && watch.unfinished(edited).isEmpty()) {
            return false;
        }
        try {
            return risk(reading, live, edited(reading, live)).isPresent();
        } catch (InvalidConfigException _) {
            return false; // the attempt reports the mistakes
        }
    }

    /** Blocks. */
    void wasReloaded(Reading reading) {
        applied.remember(reading.comparison().hashes());
        reloaded.set(true);
    }

    /** Whether the files have changed or have been reloaded since the last call. Call it once an interval. Blocks. */
    boolean poll() {
        boolean wasReloaded = reloaded.getAndSet(false);
        boolean hasOtherBundle;
        synchronized (bundled) {
            hasOtherBundle = !bundled.isEmpty() && !bundled.poll().isEmpty();
        }
        return watch.poll() || wasReloaded || hasOtherBundle;
    }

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
