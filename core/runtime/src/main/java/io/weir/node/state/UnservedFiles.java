package io.weir.node.state;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.PrivateFolder;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ValueParsers;
import io.weir.node.support.RecordValues;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.text.Pem;
import io.weir.protocol.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files that no route serves, whatever its root is: data directories, the node's configuration and settings, the secrets that those
 * name, and private keys. Does nothing until it is asked. Blocks; thread-safe.
 */
public final class UnservedFiles {
    /** A link can be pointed to another file at any time. */
    private static final long VALID_NANOS = Duration.ofSeconds(1).toNanos();

    /** What editors, package managers, compression and the rotation of logs append to a name. */
    private static final Pattern COPY =
            Pattern.compile("(?:~|-\\d{8,10}|\\.(?:\\d+|bak|old|orig|save|new|tmp|gz|br|zst|dpkg-\\w+|rpm\\w+))+$");

    private static final Pattern PEM_NAME = Pattern.compile(".*\\.(?:pem|key|crt|cer)", Pattern.CASE_INSENSITIVE);

    private final Path dataDir;
    private final Path folder;
    private final List<Path> ofNode;
    private final Optional<Path> document;
    private final Supplier<GatewayConfig> live;
    private @Nullable Known known;

    /**
     * @param named as the settings and the configuration have them
     * @param resolved these without links, and the links themselves
     * @param document without links
     */
    private record Known(GatewayConfig config, List<Path> named, Set<Path> resolved, Set<Path> document, long nanos) {}

    /** @param folder where relative paths of the configuration start */
    public UnservedFiles(
            Path dataDir, Path folder, List<Path> ofNode, Optional<Path> document, Supplier<GatewayConfig> live) {
        this.dataDir = dataDir;
        this.folder = folder;
        this.ofNode = List.copyOf(ofNode);
        this.document = document;
        this.live = live;
    }

    public static UnservedFiles of(NodeSettings settings, Optional<Path> settingsFile, Supplier<GatewayConfig> live) {
        List<Path> paths = new ArrayList<>();
        settingsFile.ifPresent(paths::add);
        RecordValues.forEach(settings, value -> {
            if (value instanceof Path path && !settings.document().equals(Optional.of(path))) {
                paths.add(path);
            }
        });
        return new UnservedFiles(settings.dataDir(), LocalSecrets.folder(settings), paths, settings.document(), live);
    }

    /**
     * @param requested the path by which the file was found, which may lead through links
     * @param real the path without links
     */
    public boolean contains(Path requested, Path real) throws IOException {
        Known now = known();
        for (Path parent = real.getParent(); parent != null; parent = parent.getParent()) {
            if (now.resolved.contains(parent) || isDataDirectory(parent)) {
                return true;
            }
        }
        boolean isNamed = false;
        boolean mayBeKey = false;
        for (Path path : List.of(requested, original(requested), real, original(real))) {
            String name = String.valueOf(path.getFileName());
            if (now.document.contains(path) || now.document.contains(path.getParent()) && Bundle.isPartFile(name)) {
                return true;
            }
            isNamed |= now.resolved.contains(path);
            mayBeKey |= PEM_NAME.matcher(name).matches();
        }
        if (!isNamed && !mayBeKey || !Files.isRegularFile(real)) {
            return isNamed;
        }
        try (InputStream in = Files.newInputStream(real)) {
            String text = Pem.text(in.readNBytes(Secrets.MAX_BYTES));
            // Certificates and revocation lists are meant to be published.
            boolean isPublic = text.replace(SavedText.MARK, "").startsWith("-----BEGIN ")
                    || real.toString().endsWith(".crl");
            return text.contains("PRIVATE KEY-----") || isNamed && !isPublic;
        }
    }

    /** Also that of another node, or of an earlier name of this one. */
    private static boolean isDataDirectory(Path folder) {
        return Files.exists(folder.resolve("lock"))
                && Stream.of("admin-token", "log-synced").map(folder::resolve).anyMatch(Files::exists);
    }

    private static Path original(Path copy) {
        String uri = copy.toUri().toString();
        String shorter = COPY.matcher(uri).replaceFirst("");
        return shorter.length() == uri.length() || shorter.endsWith("/") ? copy : Path.of(URI.create(shorter));
    }

    private synchronized Known known() {
        GatewayConfig config = live.get();
        Known last = known;
        @SuppressWarnings("ReferenceEquality") // comparing the content costs as much as reading it again
        boolean isSame = last != null && last.config == config;
        long now = System.nanoTime();
        if (last == null || !isSame || now - last.nanos > VALID_NANOS) {
            List<Path> named = last != null && isSame ? last.named : named(config);
            last = new Known(
                    config, named, resolve(named), resolve(document.stream().toList()), now);
            known = last;
        }
        return last;
    }

    private List<Path> named(GatewayConfig config) {
        Set<Path> paths = new HashSet<>(ofNode);
        RecordValues.forEach(config, value -> {
            try {
                switch (value) {
                    case SecretRef secret
                    when secret.kind() == SecretRef.Kind.FILE -> paths.add(folder.resolve(secret.name()));
                    case SecretRef secret
                    when Bundle.isResolved(secret.name()) -> paths.add(folder.resolve(Bundle.path(secret.name())));
                    case Credential.Basic basic ->
                        basic.users()
                                .flatMap(ValueParsers::secretRef)
                                .ifPresent(users -> paths.add(folder.resolve(users.name())));
                    case PrivateFolder kept -> paths.add(dataDir.resolve(kept.path()));
                    default -> {}
                }
            } catch (InvalidPathException _) {
                // No file has such a name.
            }
        });
        return List.copyOf(paths);
    }

    private static Set<Path> resolve(List<Path> paths) {
        Set<Path> resolved = new HashSet<>();
        for (Path path : paths) {
            Path absolute = path.toAbsolutePath();
            Path parent = absolute.getParent();
            try {
                if (parent != null) {
                    resolved.add(parent.toRealPath().resolve(absolute.getFileName()));
                }
                resolved.add(absolute.toRealPath());
            } catch (IOException missing) {
                resolved.add(absolute.normalize());
            }
        }
        return resolved;
    }
}
