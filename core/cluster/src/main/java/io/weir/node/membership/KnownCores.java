package io.weir.node.membership;

import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code cores} in the data directory, by which a node finds its cluster when the seeds are gone. It has the id of the
 * cluster, and then the address of another core node on each line. The id and a seal precede that. Release 0.4.0 and older wrote
 * neither.
 */
public record KnownCores(String cluster, List<String> addresses) {
    static final KnownCores NONE = new KnownCores("", List.of());
    private static final Logger LOG = LoggerFactory.getLogger(KnownCores.class);
    private static final String FILE = "cores";
    private static final String ADDRESS = "pekko://\\w+@[\\w.:%\\[\\]-]+:\\d{1,5}";

    /** Sets a damaged file aside, and seals one of an earlier release. Blocks. */
    public static KnownCores read(Path dataDir) {
        Path file = dataDir.resolve(FILE);
        try {
            byte[] bytes = SealedFile.bytesOf(file);
            KnownCores known = decode(file, bytes);
            if (!Arrays.equals(bytes, known.encode())) {
                known.write(dataDir);
            }
            return known;
        } catch (NoSuchFileException _) {
            return NONE;
        } catch (DamagedException e) {
            new Quarantine(dataDir).setAside(file, e.getMessage() + "; the node finds its cluster only by the seeds");
            return NONE;
        } catch (IOException e) {
            LOG.warn("{} cannot be read, so only the seeds are asked: {}", file, e.toString());
            return NONE;
        }
    }

    private static KnownCores decode(Path file, byte[] bytes) throws DamagedException {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        List<String> lines = SealedFile.unseal(bytes, text.indexOf('\n') + 1)
                .map(content -> new String(content, StandardCharsets.ISO_8859_1))
                .orElse(text)
                .lines()
                .map(String::strip)
                .toList();
        // A seal that does not match is no address either.
        if (lines.size() < 2
                || !lines.getFirst().matches("[\\w-]+")
                || !lines.stream().skip(1).allMatch(line -> line.matches(ADDRESS))) {
            throw new DamagedException(file + " is damaged");
        }
        return new KnownCores(lines.getFirst(), lines.subList(1, lines.size()));
    }

    private byte[] encode() {
        String text = cluster + "\n" + String.join("\n", addresses) + "\n";
        byte[] seal = SealedFile.seal(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
        return (cluster + "\n" + new String(seal, StandardCharsets.UTF_8) + text).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether the file is intact. Blocks. */
    public static boolean verify(Path dataDir, FileCheck check) throws IOException {
        Path file = dataDir.resolve(FILE);
        return check.read(file, () -> decode(file, SealedFile.bytesOf(file)));
    }

    public boolean exists() {
        return !cluster.isEmpty();
    }

    /** Nodes that are merely missing may return, so only a new one is worth a write. */
    boolean addsTo(KnownCores stored) {
        return exists()
                && !addresses.isEmpty()
                && !(cluster.equals(stored.cluster) && stored.addresses.containsAll(addresses));
    }

    /** Blocks. Returns whether it was written. */
    boolean write(Path dataDir) {
        try {
            PrivateFiles.replace(dataDir.resolve(FILE), ByteBuffer.wrap(encode()));
            return true;
        } catch (IOException e) {
            LOG.debug("the core nodes cannot be stored", e);
            return false;
        }
    }
}
