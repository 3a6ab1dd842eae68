package io.weir.node.membership;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code cores} in the data directory, by which a node finds its cluster when the seeds are gone. It has the id of the
 * cluster, and then the address of another core node on each line.
 */
record KnownCores(String cluster, List<String> addresses) {
    static final KnownCores NONE = new KnownCores("", List.of());
    private static final Logger LOG = LoggerFactory.getLogger(KnownCores.class);
    private static final String FILE = "cores";

    /** Blocks. */
    static KnownCores read(Path dataDir) {
        try {
            List<String> lines = Files.readAllLines(dataDir.resolve(FILE), StandardCharsets.ISO_8859_1).stream()
                    .map(String::strip)
                    .toList();
            return lines.isEmpty()
                    ? NONE
                    : new KnownCores(
                            lines.get(0),
                            lines.stream()
                                    .filter(line -> line.matches("pekko://\\w+@[\\w.:\\[\\]-]+:\\d{1,5}"))
                                    .toList());
        } catch (NoSuchFileException e) {
            return NONE;
        } catch (IOException e) {
            LOG.warn("{} cannot be read, so only the seeds are asked: {}", dataDir.resolve(FILE), e.toString());
            return NONE;
        }
    }

    boolean exists() {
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
        String text = cluster + "\n" + String.join("\n", addresses) + "\n";
        try {
            PrivateFiles.replace(dataDir.resolve(FILE), ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            return true;
        } catch (IOException e) {
            LOG.debug("the core nodes cannot be stored", e);
            return false;
        }
    }
}
