package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A node that runs on this machine. It keeps {@code admin-url-NAME} beside {@code admin-token} locked. An unlocked file is ignored,
 * because another program may have taken the port since.
 *
 * @param place where the search found it; nodes in different places belong to different clusters
 * @param certificate the file with the admin API's certificate; empty without TLS
 * @param fingerprint the SHA-256 of the certificate in use; empty without TLS
 */
record LocalNode(Path place, Path folder, String url, String certificate, String fingerprint) {
    private static final Path PACKAGED = Path.of("/var/lib/weir");
    private static final String DATA_DIR = "weir.node.data-dir";
    static final Option SETTINGS =
            new Option("--config FILE", "finds the node by the data directory in these node settings");

    static LocalNode choose(Invocation call) {
        Terminal terminal = call.terminal();
        Optional<String> named = namedFolder(call);
        List<LocalNode> nodes = all(terminal, named);
        if (nodes.isEmpty()) {
            throw new CliException(
                    0,
                    "no running node found in " + named.orElse("./weir-data, " + PACKAGED + " or a demo"),
                    List.of("Run this as the node's user, or use --server URL with --token-file FILE."));
        }
        LocalNode first = nodes.getFirst();
        LocalNode last = nodes.getLast();
        if (!first.place.equals(last.place)) {
            throw new CliException(
                    0,
                    "several clusters run on this machine; choose one:",
                    nodes.stream()
                            .map(node -> "--server " + node.url + "  (" + node.folder + ")")
                            .toList());
        }
        if (!first.folder.equals(last.folder)) {
            terminal.note("using " + first.url + " (" + first.folder + ")");
        }
        return first;
    }

    static Optional<LocalNode> at(Invocation call, String url) {
        return all(call.terminal(), namedFolder(call)).stream()
                .filter(node -> node.url.equals(url))
                .findFirst();
    }

    /** As for a node, the variable takes precedence over the settings. */
    private static Optional<String> namedFolder(Invocation call) {
        return call.terminal()
                .variable("WEIR_NODE_DATA_DIR")
                .or(() -> call.option("config").flatMap(file -> dataDirectory(call.terminal(), file)));
    }

    static Optional<String> dataDirectory(Terminal terminal, String file) {
        String text = terminal.read(file);
        Path path = terminal.folder().resolve(file);
        try {
            // The library reads only UTF-8, but needs the file to find what that includes.
            Config settings = (new String(Files.readAllBytes(path), UTF_8).endsWith(text)
                            ? ConfigFactory.parseFile(path.toFile())
                            : ConfigFactory.parseString(text))
                    .resolve();
            return settings.hasPath(DATA_DIR) ? Optional.of(settings.getString(DATA_DIR)) : Optional.empty();
        } catch (IOException | ConfigException e) {
            throw new CliException("cannot read " + file, e);
        }
    }

    private static List<LocalNode> all(Terminal terminal, Optional<String> named) {
        List<LocalNode> nodes = new ArrayList<>();
        for (Path place : places(terminal, named)) {
            List<Path> folders = new ArrayList<>(List.of(place));
            folders.addAll(children(place, ""));
            for (Path folder : folders) {
                for (Path file : children(folder, "admin-url-")) {
                    running(place, folder, file).ifPresent(nodes::add);
                }
            }
        }
        return nodes;
    }

    private static List<Path> places(Terminal terminal, Optional<String> named) {
        if (named.isPresent()) {
            return List.of(terminal.folder().resolve(named.get()));
        }
        List<Path> places = new ArrayList<>(List.of(terminal.folder().resolve("weir-data"), PACKAGED));
        for (Path demo : children(Path.of(System.getProperty("java.io.tmpdir")), "weir-demo-")) {
            if (isOwn(demo)) {
                places.add(demo);
            }
        }
        return places;
    }

    /** Anybody can create a folder among the temporary files. */
    private static boolean isOwn(Path folder) {
        try {
            return Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).getName().equals(System.getProperty("user.name"));
        } catch (IOException _) {
            return false;
        }
    }

    private static List<Path> children(Path folder, String prefix) {
        String[] names = folder.toFile().list((_, name) -> name.startsWith(prefix));
        return names == null
                ? List.of()
                : Arrays.stream(names).sorted().map(folder::resolve).toList();
    }

    private static Optional<LocalNode> running(Path place, Path folder, Path file) {
        try (FileChannel channel = FileChannel.open(file)) {
            List<String> lines = Files.readAllLines(file);
            return lines.size() >= 2 && isLocked(channel)
                    ? Optional.of(new LocalNode(
                            place, folder, lines.get(0), lines.get(1), lines.size() > 2 ? lines.get(2) : ""))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException byThisProcess) {
            return true;
        }
    }

    /** The SHA-256 of the certificates that the node may present: the one in use, and the one that it loads for the next connection. */
    Set<String> fingerprints(Terminal terminal) {
        Set<String> all = new HashSet<>(Set.of(fingerprint));
        try {
            all.add(ClientTls.fingerprint(terminal.read(certificate)));
        } catch (CliException unusable) {
            if (fingerprint.isEmpty()) {
                throw unusable;
            }
        }
        return all;
    }

    /** Follows no link: root must not send one of its own files to a node that runs as another user. */
    String token() {
        Path file = folder.resolve("admin-token");
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new CliException("cannot read " + file, e);
        }
    }
}
