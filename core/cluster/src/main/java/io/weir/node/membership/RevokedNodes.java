package io.weir.node.membership;

import io.weir.config.formation.InvitedSettings;
import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The certificates of invited nodes that are no longer accepted. The list only grows. A node keeps it in {@code cluster/revoked} too,
 * because it accepts connections before it has read its log.
 *
 * @param entries the lowest valid generation for {@code node/NAME}, and 1 for {@code invitation/ID}
 */
public record RevokedNodes(Map<String, Long> entries) {
    public static final RevokedNodes NONE = new RevokedNodes(Map.of());

    public RevokedNodes {
        entries = Map.copyOf(entries);
    }

    public static String ofNode(String name) {
        return "node/" + name;
    }

    public static String ofInvitation(String id) {
        return "invitation/" + id;
    }

    /** The generation of a new certificate for this name. */
    public long generation(String name) {
        return entries.getOrDefault(ofNode(name), 0L);
    }

    /** Completes "the certificate ...", if it is revoked. */
    public Optional<String> reason(X509Certificate certificate) {
        return entries.isEmpty()
                ? Optional.empty()
                : NodeIdentity.of(certificate).flatMap(this::reason);
    }

    Optional<String> reason(NodeIdentity node) {
        if (node.generation() < generation(node.name())) {
            return Optional.of("is revoked, because the node " + node.name() + " was deleted");
        }
        return entries.containsKey(ofInvitation(node.invitation()))
                ? Optional.of("is revoked, because the invitation " + node.invitation() + " was deleted")
                : Optional.empty();
    }

    /** @param texts entries of the log or lines of the file; those without a number are ignored */
    public RevokedNodes with(Map<String, String> texts) {
        Map<String, Long> all = new HashMap<>(entries);
        texts.forEach((id, text) -> {
            if (text.matches("\\d{1,18}")) {
                all.merge(id, Long.parseLong(text), Math::max);
            }
        });
        return new RevokedNodes(all);
    }

    /** The log repairs a damaged file. Blocks. */
    public static RevokedNodes read(Path dataDir) throws IOException {
        Path file = file(dataDir);
        return Files.notExists(file)
                ? NONE
                : NONE.with(Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                        .map(line -> line.split(" "))
                        .filter(words -> words.length == 2)
                        .collect(Collectors.toMap(words -> words[0], words -> words[1], (one, _) -> one)));
    }

    /** Blocks. */
    public void write(Path dataDir) throws IOException {
        PrivateFiles.createFolder(new InvitedSettings(dataDir).folder());
        String text = new TreeMap<>(entries)
                .entrySet().stream()
                        .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
                        .collect(Collectors.joining());
        PrivateFiles.replace(file(dataDir), StandardCharsets.UTF_8.encode(text));
    }

    private static Path file(Path dataDir) {
        return new InvitedSettings(dataDir).folder().resolve("revoked");
    }
}
