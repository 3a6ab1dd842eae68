package io.weir.node.configuration;

import io.weir.config.formation.NodeSettings;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Conflicts;
import io.weir.config.parse.NamedFiles;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
import io.weir.node.support.WatchedFiles;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows {@code weir.node.document}: applies the file, or logs that the stored revision is in force. One thread at a time. */
public final class StartFile {
    private static final Logger LOG = LoggerFactory.getLogger(StartFile.class);
    private static final String SETTING = "weir.node.document";

    private final Path file;
    private final boolean always;
    private final ConfigService config;
    /** Has the hash of the text that was applied last, so that a restart does not undo later changes over the admin API. */
    private final SealedFile applied;

    /** The content of {@link #applied}; null until it has been read. */
    private @Nullable String appliedHash;

    private final WatchedFiles watch = new WatchedFiles();
    private boolean due = true;
    private boolean stale;
    /** The hash of {@code main} when the change was noticed. A repeated attempt replaces no later text. */
    private Optional<String> base = Optional.empty();

    public StartFile(Path file, NodeSettings settings, ConfigService config) {
        this.file = file;
        this.always = settings.documentMode() == NodeSettings.DocumentMode.ALWAYS;
        this.config = config;
        this.applied = applied(settings.dataDir());
        watch.add(file);
    }

    /**
     * The first configuration of a new cluster. Empty if the file is invalid, but the disk or other nodes may have a configuration.
     *
     * @throws InvalidConfigException if the file is invalid and the only source
     */
    public static Optional<Configuration> initial(NodeSettings settings) throws IOException {
        try {
            return settings.document().map(file -> parse(file, text(file), ConfigReader::read));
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

    private static String text(Path file) {
        try {
            return NamedFiles.text(SETTING, file);
        } catch (IOException e) {
            throw new InvalidConfigException(List.of(String.valueOf(e.getMessage())));
        }
    }

    private static Configuration parse(Path file, String text, BiFunction<String, String, ParseResult> reader) {
        ParseResult result = reader.apply(text, file.toString());
        return result.document()
                .map(document -> new Configuration(text, document))
                .orElseThrow(() -> new InvalidConfigException(ConfigChecker.lines(result, file.toString())));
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
        if (!watch.poll().isEmpty()) {
            due = true;
            base = Optional.empty();
        }
        if (!due || !config.ready()) {
            return;
        }
        ConfigService.Live live = config.live();
        if (Parts.pendingOf(live.configuration().text()).isPresent()) {
            return; // its rollback could undo the file
        }
        due = false;
        Parts parts = live.configuration().parts();
        String main = live.revision() == 0 ? "" : Sha256.hex(parts.text(Parts.MAIN));
        try {
            String text = text(file);
            String hash = Sha256.hex(text);
            boolean known = wasApplied(hash);
            if (hash.equals(main)) {
                if (!known) {
                    remember(hash);
                }
                return;
            }
            Configuration wanted = parse(file, parts.with(Parts.MAIN, text).stored(), config::read);
            if ((live.revision() == 0 || always && !known) && base.orElse(main).equals(main)) {
                Conflicts.requireNoNew(live.document(), wanted, file.toString());
                apply(wanted, hash, main, live.revision());
            } else if (!wanted.document().equals(live.document())) {
                LOG.warn(
                        "{} differs from the stored revision {}, which is in force. To apply the file, send it with PUT /v1/config, or {}",
                        file,
                        live.revision(),
                        always ? "change it" : "set weir.node.document-mode=always");
            }
        } catch (IOException | RuntimeException e) {
            notApplied(String.valueOf(e.getMessage()));
        }
    }

    private void apply(Configuration wanted, String hash, String main, long revision) throws IOException {
        boolean first = base.isEmpty();
        base = Optional.of(main);
        Outcome outcome = config.put(
                        wanted, OptionalLong.of(revision), false, new ConfigService.Origin(SETTING, "", true))
                .toCompletableFuture()
                .join();
        if (outcome instanceof Outcome.Accepted) {
            remember(hash);
        } else if (outcome instanceof Outcome.Refused refused) {
            notApplied("on " + refused.node() + ": " + refused.reason());
        } else if (outcome instanceof Outcome.Cancelled) {
            remember(hash);
            notApplied(Outcome.Cancelled.REASON + ". Change the file to apply it again");
        } else {
            due = true;
            stale = outcome instanceof Outcome.Stale;
            if (first && !stale) {
                LOG.warn("{}: the cluster has not confirmed the change; it is tried again", file);
            }
        }
    }

    private static SealedFile applied(Path dataDir) {
        return SealedFile.ofText(dataDir.resolve("applied-document"), text -> text.matches("\\p{XDigit}{64}"));
    }

    /** After damage the text counts as applied, because applying it again could undo later changes. */
    synchronized boolean wasApplied(String hash) throws IOException {
        if (appliedHash == null) {
            try {
                appliedHash = applied.read()
                        .map(bytes -> new String(bytes, StandardCharsets.US_ASCII))
                        .orElse("");
            } catch (DamagedException e) {
                Quarantine.beside(applied.path())
                        .setAside(
                                applied.path(),
                                e.getMessage() + "; " + file + " is applied only after its next change");
                appliedHash = hash;
            }
            if (!appliedHash.isEmpty()) {
                rewrite(appliedHash);
            }
        }
        return hash.equals(appliedHash);
    }

    /** Seals the file of an earlier release, or replaces a damaged one. */
    private void rewrite(String hash) {
        try {
            remember(hash);
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", applied.path(), e.toString());
        }
    }

    private synchronized void remember(String hash) throws IOException {
        appliedHash = hash;
        applied.write(hash.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns whether the hash of the applied text is intact. */
    static boolean verify(Path dataDir, FileCheck check) throws IOException {
        SealedFile applied = applied(dataDir);
        return check.read(applied.path(), applied::read);
    }

    /** Any thread. Writes a damaged file again. */
    synchronized void verify(FileCheck check) throws IOException {
        if (appliedHash != null && !check.read(applied.path(), applied::read)) {
            remember(appliedHash);
        }
    }

    private void notApplied(String reason) {
        long revision = config.live().revision();
        LOG.warn(
                "{} is not applied, and {}: {}",
                file,
                revision == 0 ? "the cluster has no configuration" : "the stored revision " + revision + " is in force",
                reason);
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
