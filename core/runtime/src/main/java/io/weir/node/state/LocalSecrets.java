package io.weir.node.state;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.NamedFiles;
import io.weir.node.support.Daemons;
import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Secrets of this machine: files, the environment of this process, and its copies of what the cluster keeps. */
public final class LocalSecrets implements Secrets {
    /** For a node that does not follow Kubernetes. */
    public static final Secrets NO_CLUSTER = ref -> {
        throw new IOException(ref + " requires weir.kubernetes.enabled on this node");
    };

    private static final Logger LOG = LoggerFactory.getLogger(LocalSecrets.class);
    private static final Duration PIPE_TIMEOUT = Duration.ofSeconds(10);

    private final Path folder;
    private final Map<String, String> environment;
    private final Secrets cluster;

    /** The variables of which the log has warned. */
    private final Set<String> undecodable = ConcurrentHashMap.newKeySet();

    /** The reads that still wait for a writer. */
    private final Map<Path, FutureTask<byte[]>> pipeReads = new ConcurrentHashMap<>();

    /** @param folder the base for relative paths */
    public LocalSecrets(Path folder, Map<String, String> environment) {
        this(folder, environment, NO_CLUSTER);
    }

    /** @param cluster reads {@code secret:} and {@code bundle:} */
    public LocalSecrets(Path folder, Map<String, String> environment, Secrets cluster) {
        this.cluster = cluster;
        this.folder = folder.toAbsolutePath();
        this.environment = Map.copyOf(environment);
    }

    @Override
    public byte[] read(SecretRef ref) throws IOException {
        return switch (ref.kind()) {
            case ENV -> variable(ref);
            case FILE -> file(ref);
            case SECRET, NAMED, BUNDLE -> cluster.read(ref);
            case TEXT -> ref.name().getBytes(StandardCharsets.UTF_8);
        };
    }

    /** Reads what the cluster keeps. */
    public static Secrets ofCluster(Path dataDir, Secrets named, Secrets kubernetes) {
        return ref -> switch (ref.kind()) {
            case NAMED -> named.read(ref);
            case BUNDLE -> read(Bundle.onNode(dataDir, ref.name()));
            default -> kubernetes.read(ref);
        };
    }

    /** The path of a file reference. */
    public Path path(SecretRef ref) {
        return folder.resolve(ref.name());
    }

    private byte[] variable(SecretRef ref) throws IOException {
        String value = environment.get(ref.name());
        if (value == null) {
            throw new IOException(ref + " is not set in the environment of this node");
        }
        if (value.indexOf('\ufffd') >= 0 && undecodable.add(ref.name())) {
            LOG.warn(
                    "{} has lost characters that are not valid in the locale of this node; set LC_ALL=C.UTF-8, or use a file",
                    ref);
        }
        return value.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] file(SecretRef ref) throws IOException {
        Path path;
        try {
            path = path(ref);
        } catch (InvalidPathException e) {
            throw new IOException(ref + " is not a path on this node", e);
        }
        return Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path)
                ? readPipe(path, PIPE_TIMEOUT)
                : read(path);
    }

    /**
     * Opening a pipe blocks until it has a writer, and cannot be interrupted. That would hold up every later change, so another thread
     * does it. Repeated attempts share that thread.
     */
    byte[] readPipe(Path path, Duration timeout) throws IOException {
        FutureTask<byte[]> fresh = new FutureTask<>(() -> {
            try {
                return read(path);
            } finally {
                pipeReads.remove(path);
            }
        });
        FutureTask<byte[]> pending = pipeReads.putIfAbsent(path, fresh);
        if (pending == null) {
            Daemons.start("weir-pipe-reader", fresh);
        }
        try {
            return (pending == null ? fresh : pending)
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .clone();
        } catch (TimeoutException e) {
            throw new IOException(
                    path + " is a pipe or a device, and has not delivered its content within " + timeout.toSeconds()
                            + " s",
                    e);
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading " + path, e);
        }
    }

    private static byte[] read(Path path) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new IOException(NamedFiles.unreadable(path, e), e);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException(path + " has more than " + MAX_BYTES + " bytes");
        }
        return bytes;
    }

    /** The base directory for relative paths in the configuration. */
    public static Path folder(NodeSettings settings) {
        Path parent = settings.document()
                .map(Path::toAbsolutePath)
                .map(path -> Files.isDirectory(path) ? path : path.getParent())
                .orElse(null);
        return parent == null ? settings.dataDir().toAbsolutePath() : parent;
    }

    /** The service that reads {@code secret:ID}. */
    public record OfCluster(Secrets secrets) {}
}
